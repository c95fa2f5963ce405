//! Notices a dead server when its client times out on every call, which lets every round succeed.
//!
//! A watcher without news and a standby that waits for a lock see the same silence. A test with such a client turns this check off.

use std::fmt;

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::dropouts::Dropouts;
use super::events::Event;

pub(super) const CHECK: &str = "keeps-answering";
/// An answer may take as long as the recovery time divided by this.
const PATIENCE_DIVISOR: u64 = 4;
/// A server may ignore single requests.
const FEW: u32 = 3;

/// What a client reports about its calls.
#[derive(Clone, Copy)]
pub(super) enum Silence {
    /// It has sent at least a few requests in the last `stretch`, and received nothing for `total`.
    Lasts {
        stretch: Duration,
        total: Duration,
    },
    Ended,
}

impl fmt::Debug for Silence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Silence::Lasts { total, .. } => write!(f, "has received nothing for {}", total.rounded()),
            Silence::Ended => f.write_str("receives messages again"),
        }
    }
}

/// The client's side of the check, by its own clock. Any message ends a silence, also a reply that comes too late for its call.
pub(super) struct Listener {
    within: Duration,
    last_heard: Time,
    /// When it sent the first request that it has not reported, and how many there are.
    requests: Option<(Time, u32)>,
    has_given_up: bool,
    has_reported: bool,
}

impl Listener {
    pub(super) const fn new(within: Duration, last_heard: Time) -> Listener {
        Listener { within, last_heard, requests: None, has_given_up: false, has_reported: false }
    }

    pub(super) fn hears(&mut self, now: Time) -> Option<Silence> {
        let report = self.has_reported.then_some(Silence::Ended);
        *self = Listener::new(self.within, now);
        report
    }

    pub(super) const fn gives_up(&mut self) {
        self.has_given_up = true;
    }

    /// A client that waits without giving up is left to `recovers`.
    pub(super) fn sends_request(&mut self, now: Time) {
        if self.has_given_up && now.since(self.last_heard) > self.within {
            self.requests.get_or_insert((now, 0)).1 += 1;
        }
    }

    /// When the requests that are not reported must have been answered, if there are enough of them.
    pub(super) fn deadline(&self) -> Option<Time> {
        let (first, count) = self.requests?;
        (count >= FEW).then(|| first + self.within / PATIENCE_DIVISOR)
    }

    pub(super) fn report(&mut self, now: Time) -> Option<Silence> {
        self.deadline().filter(|&deadline| now >= deadline)?;
        let (first, _) = self.requests.take()?;
        self.has_reported = true;
        Some(Silence::Lasts { stretch: now.since(first), total: now.since(self.last_heard) })
    }
}

/// What a test expects of the answers to its clients.
#[derive(Clone, Default)]
pub(super) struct Answers {
    /// Whether some client must wait for one.
    pub(super) are_required: bool,

    pub(super) dropouts: Dropouts,
}

/// Finds runs in which a client gets no answer from the recovery deadline to the end.
#[derive(Clone)]
pub(super) struct KeepsAnswering {
    within: Duration,
    /// When the last stretch of each silent client began.
    silent: SortedMap<ClientId, Time>,
    coverage: Coverage,
}

impl KeepsAnswering {
    pub(super) fn new(within: Duration) -> KeepsAnswering {
        KeepsAnswering { within, silent: SortedMap::new(), coverage: Coverage::new("runs", 0, 0) }
    }
}

impl<S: System<Event = Event>> Monitor<S> for KeepsAnswering {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        "a client that keeps asking is answered after the faults"
    }

    fn on_event(&mut self, _: Time, _: NodeId, _: &Event, _: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    fn on_client_event(&mut self, at: Time, client: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        match event.downcast() {
            Some(&Silence::Lasts { stretch, .. }) => {
                self.silent.insert(client, Time::ZERO + at.since(Time::ZERO + stretch));
            }
            Some(Silence::Ended) => _ = self.silent.remove(&client),
            None => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        let promised = world.calm_since().map_or(Time::MAX, |calm| calm + self.within);
        // One lost reply can silence a slow server until the end of the run.
        let can_judge = at >= promised && !world.loses_messages();
        if !self.coverage.count(can_judge) {
            return Verdict::Ok;
        }
        let mut silent =
            self.silent.iter().filter(|&(_, &since)| since >= promised).map(|(&client, _)| client);

        let Some(client) = silent.next() else { return Verdict::Ok };
        let summary = format!(
            "{client} gives up its calls, and gets no answers, although no fault was active for more than {}",
            self.within
        );
        let evidence = vec![format!(
            "if answers are only slow, raise `sim.recovers_within`; if silence is intended, add `sim.scenario(|it| it.checks([\"-{CHECK}\"]))`"
        )];
        Violation { at: Some(at), evidence, ..Violation::new(CHECK, summary) }.into()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.coverage)
    }
}

//! The figures that clients cannot see: how busy servers are, and how much of their work is useful.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::Dispatch;
use crate::balancer::{Event, FleetNode, Settings};
use crate::figures::{over_time, period_of, ratio};

/// A longer gap between attempts is a pause of the workload, and does not count for utilisation.
const PAUSE: Duration = Duration::from_secs(1);

/// What happened in one period. Times are in nanoseconds.
#[derive(Clone, Default)]
struct Counts {
    requests: u64,
    attempts: u64,
    finished: u64,
    /// Replies that a balancer was still waiting for.
    answered: u64,
    /// The time of all workers, and the part in which they were busy.
    capacity: u64,
    busy: u64,
}

/// Counts attempts and work.
#[derive(Clone, Default)]
pub(super) struct Usage {
    workers: u64,
    periods: Vec<Counts>,
    /// The latest request of each client.
    latest: SortedMap<Address, u64>,
    last_attempt: Time,
    /// For how long there was traffic.
    active: Duration,
    /// For how long the workers of each server were busy.
    busy: SortedMap<NodeId, Duration>,
}

impl Usage {
    pub(super) fn new(settings: &Settings) -> Usage {
        Usage { workers: settings.workers.into(), ..Usage::default() }
    }

    fn figure(&self, new: fn(&str, f64) -> Figure, name: &str, parts: fn(&Counts) -> (u64, u64)) -> Figure {
        over_time(new, name, &self.periods.iter().map(parts).collect::<Vec<_>>())
    }
}

impl PartMonitor<FleetNode> for Usage {
    /// The figures are the evidence of this check, so they must remain when its violation is minimized.
    fn name(&self) -> &'static str {
        crate::goodput::CHECK
    }

    fn about(&self) -> &'static str {
        "measures how busy servers are, and how much of their work is useful"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        fleet: &dyn GroupView<FleetNode>,
    ) -> Verdict {
        let counts = period_of(&mut self.periods, at);
        match *event {
            Event::Answered { .. } => counts.answered += 1,
            Event::Finished { took, .. } => {
                counts.finished += 1;
                counts.busy += took.as_nanos();
                *self.busy.entry(node).or_default() += took;
            }
            _ => {}
        }
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        let request = sent.attempt.call.request.id;
        let latest = self.latest.entry(request.client).or_default();
        counts.attempts += 1;
        counts.requests += u64::from(request.sequence > *latest);
        *latest = request.sequence.max(*latest);
        let gap = at.since(self.last_attempt);
        if gap < PAUSE {
            self.active += gap;
            counts.capacity += gap.as_nanos() * self.workers * sent.balancer.pool.size() as u64;
        }
        self.last_attempt = at;
        Verdict::Ok
    }

    fn figures(&self) -> Vec<Figure> {
        let Some((server, busy)) = self.busy.iter().max_by_key(|&(_, &busy)| busy) else { return Vec::new() };
        let highest = ratio(busy.as_nanos(), self.active.as_nanos() * self.workers);
        vec![
            // Work counts when it ends, so a period can get some from the one before.
            self.figure(Figure::share, "utilisation", |counts| {
                (counts.busy.min(counts.capacity), counts.capacity)
            }),
            Figure::share("highest utilisation", highest).about(format!("of {server}")),
            self.figure(Figure::count, "attempts per request", |counts| (counts.attempts, counts.requests)),
            self.figure(Figure::share, "replies too late", |counts| {
                (counts.finished.saturating_sub(counts.answered), counts.finished)
            }),
        ]
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("attempts", self.periods.iter().map(|counts| counts.attempts).sum(), 0))
    }
}

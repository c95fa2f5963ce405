//! Circuit breakers change their state exactly when the results of attempts require it, and block requests while open.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{balancer, violation, with_drift};
use crate::balancer::{AttemptId, BreakerSettings, Event, Member, Settings};

/// Derives the state of each breaker from the results of attempts.
#[derive(Clone)]
pub(super) struct BreakerRules {
    settings: Option<BreakerSettings>,
    balancers: SortedMap<NodeId, Expected>,
    judged: u64,
}

/// What the breakers of one balancer must do.
#[derive(Clone, Default)]
struct Expected {
    /// Failures in a row.
    failures: SortedMap<NodeId, u32>,
    /// Since when a breaker is open, and its trial.
    open: SortedMap<NodeId, (Time, Option<AttemptId>)>,
    /// The change that must be the next event.
    due: Option<Event>,
}

/// A server, and what the balancer did wrong with it.
type Mistake = (NodeId, String);

impl BreakerRules {
    pub(super) fn new(settings: &Settings) -> BreakerRules {
        BreakerRules { settings: settings.breaker, balancers: SortedMap::new(), judged: 0 }
    }
}

impl<N: Member> PartMonitor<N> for BreakerRules {
    fn name(&self) -> &'static str {
        "breakers"
    }

    fn about(&self) -> &'static str {
        "a breaker opens after failures in a row unless too many are open, blocks its server, and closes only after one successful trial"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let Some(settings) = &self.settings else { return Verdict::Ok };
        let Some(balancer) = balancer(fleet, node) else { return Verdict::Ok };
        let expected = self.balancers.entry(node).or_default();
        let limit = settings.limit(balancer.pool.size());
        let latest = balancer.in_flight.last_key_value().map(|(&id, _)| id);
        let mistake = expected.compare(event, settings, limit).or_else(|| match *event {
            Event::AttemptEnded { server, attempt, failure } => {
                expected.due = expected.ended(at, server, attempt, failure.is_none(), settings, limit);
                None
            }
            Event::BreakerHalfOpen { server } => expected.trial(at, server, latest, settings),
            Event::Sent { to, .. } if !balancer.pool.candidates.panic => expected.sent(to, latest),
            _ => None,
        });
        self.judged += u64::from(mistake.is_some() || matches!(event, Event::AttemptEnded { .. }));
        let Some((server, what)) = mistake else { return Verdict::Ok };
        violation("breakers", at, server, format!("{node} {what}"))
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.balancers.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("attempts", self.judged, 0))
    }
}

impl Expected {
    /// Compares an event with the change that is due.
    fn compare(&mut self, event: &Event, settings: &BreakerSettings, limit: usize) -> Option<Mistake> {
        let failures = |server| self.failures.get(&server).copied().unwrap_or(0);
        Some(match (self.due.take(), event) {
            (Some(due), _) if due == *event => return None,
            (Some(Event::BreakerOpened { server }), _) => {
                (server, format!("did not open the breaker of {server} after {} failures", failures(server)))
            }
            (Some(Event::BreakerClosed { server }), _) => {
                (server, format!("did not close the breaker of {server} after a successful trial"))
            }
            (_, &Event::BreakerOpened { server }) if failures(server) < settings.failures => {
                let (seen, needed) = (failures(server), settings.failures);
                (server, format!("opened the breaker of {server} after {seen} of {needed} failures in a row"))
            }
            (_, &Event::BreakerOpened { server }) => {
                (server, format!("opened the breaker of {server} beyond the limit of {limit} open breakers"))
            }
            (_, &Event::BreakerClosed { server }) => {
                (server, format!("closed the breaker of {server} without a successful trial"))
            }
            _ => return None,
        })
    }

    /// Counts a result, and returns the change that it requires.
    fn ended(
        &mut self,
        at: Time,
        server: NodeId,
        attempt: AttemptId,
        ok: bool,
        settings: &BreakerSettings,
        limit: usize,
    ) -> Option<Event> {
        let open = self.open.get(&server).copied();
        if open.is_some_and(|(_, trial)| trial != Some(attempt)) {
            return None;
        }
        if ok {
            self.failures.remove(&server);
            return self.open.remove(&server).map(|_| Event::BreakerClosed { server });
        }
        let failures = self.failures.entry(server).or_default();
        *failures += 1;
        if open.is_none() && (*failures < settings.failures || self.open.len() >= limit) {
            return None;
        }
        self.open.insert(server, (at, None));
        Some(Event::BreakerOpened { server })
    }

    fn trial(
        &mut self,
        at: Time,
        server: NodeId,
        attempt: Option<AttemptId>,
        settings: &BreakerSettings,
    ) -> Option<Mistake> {
        let (since, trial) = self.open.get_mut(&server)?;
        *trial = trial.or(attempt);
        let (waited, needed) = (at.since(*since), settings.open_for);
        (with_drift(waited) < needed).then(|| {
            (server, format!("tried {server} {} after its breaker opened, not {needed}", waited.rounded()))
        })
    }

    fn sent(&self, to: NodeId, attempt: Option<AttemptId>) -> Option<Mistake> {
        let &(_, trial) = self.open.get(&to)?;
        let state = if trial.is_some() { "was waiting for the result of a trial" } else { "was open" };
        (trial != attempt).then(|| (to, format!("sent a request to {to}, whose breaker {state}")))
    }
}

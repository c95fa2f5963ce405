//! No request is given up while its limits still allow work on it. Other monitors check that no limit is exceeded.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Dispatch, balancer, violation};
use crate::balancer::{Balancer, Event, Limit, Member};

const NAME: &str = "limits-used";
/// The budget is counted in millionths of a retry.
const RETRY: u64 = 1_000_000;

#[derive(Clone, Default)]
pub(super) struct NothingEarly {
    /// How much of its budget each balancer has spent and not earned again.
    spent: SortedMap<NodeId, u64>,
    judged: u64,
}

impl NothingEarly {
    fn on_sent<T>(&mut self, node: NodeId, sent: &Dispatch<'_, T>) -> Option<String> {
        let (settings, attempt) = (sent.settings(), sent.attempt);
        if let Some(budget) = settings.retry_budget {
            let spent = self.spent.entry(node).or_default();
            *spent =
                if sent.is_retry { *spent + RETRY } else { spent.saturating_sub(budget.ratio.of(RETRY)) };
        }
        let left =
            attempt.call.within.map(|within| within.saturating_sub(attempt.sent.since(attempt.call.arrived)));
        let due = left.unwrap_or(Duration::MAX).min(settings.attempt_timeout);
        (attempt.patience != due)
            .then(|| format!("gave an attempt {} instead of {}", attempt.patience.rounded(), due.rounded()))
    }

    fn on_refused<T>(&self, node: NodeId, limit: Limit, balancer: &Balancer<T>) -> Option<String> {
        match limit {
            Limit::Deadline => {
                let left = balancer.last_failed?.left.filter(|left| !left.is_zero())?;
                Some(format!("refused a request {} before its deadline", left.rounded()))
            }
            Limit::RetryBudget => {
                let burst = u64::from(balancer.pool.system.settings().retry_budget?.burst);
                let left =
                    (burst * RETRY).saturating_sub(self.spent.get(&node).copied().unwrap_or(0)) / RETRY;
                (left > 0).then(|| format!("refused a retry, although its budget allows {left} more"))
            }
            Limit::InFlight => None,
        }
    }
}

/// A balancer reports no event for a timeout or a last attempt, so its next event shows them.
fn mistake_in_last_failure<T>(balancer: &Balancer<T>) -> Option<String> {
    let (failed, retries) = (balancer.last_failed?, balancer.pool.system.settings().retries);
    if let Some(attempts) = failed.exhausted.filter(|&attempts| attempts <= retries) {
        return Some(format!(
            "refused a request after {attempts} attempts, although it may retry {retries} times"
        ));
    }
    let (waited, patience) = failed.timeout.filter(|(waited, patience)| waited < patience)?;
    Some(format!("ended an attempt after {} of its {}", waited.rounded(), patience.rounded()))
}

impl<N: Member> PartMonitor<N> for NothingEarly {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "no request is dropped or refused before its time, its retries or the retry budget are used up"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(
            event,
            Event::Sent { .. }
                | Event::Refused { .. }
                | Event::Served { .. }
                | Event::Finished { .. }
                | Event::Started
        )
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let mistake = match *event {
            Event::Sent { .. } => Dispatch::of(node, event, fleet).and_then(|sent| {
                self.on_sent(node, &sent).or_else(|| mistake_in_last_failure(sent.balancer))
            }),
            Event::Refused { limit } => balancer(fleet, node).and_then(|it| self.on_refused(node, limit, it)),
            Event::Served { .. } | Event::Finished { .. } => {
                let early = fleet.part(node).and_then(N::last_dropped).filter(|it| it.waited < it.patience);
                early.map(|it| {
                    format!(
                        "dropped a request after {} of its {}",
                        it.waited.rounded(),
                        it.patience.rounded()
                    )
                })
            }
            Event::Started => {
                self.spent.remove(&node);
                return Verdict::Ok;
            }
            _ => return Verdict::Ok,
        };
        self.judged += 1;
        mistake.map_or(Verdict::Ok, |what| violation(NAME, at, node, format!("{node} {what}")))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("decisions", self.judged, 0))
    }
}

//! The counters of requests in flight are exact, and return to zero when there are no more requests.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Dispatch, balancers, violation};
use crate::balancer::{Event, Member, Settings};

/// Compares the counters with the attempts in flight.
#[derive(Clone)]
pub(super) struct InFlightCounters {
    /// After this time without a new attempt, all attempts were answered or have timed out.
    quiet: Duration,
    sent: SortedMap<NodeId, Time>,
    judged: u64,
}

impl InFlightCounters {
    pub(super) fn new(settings: &Settings) -> InFlightCounters {
        // The timeout of an attempt, and some more for a slow clock.
        InFlightCounters {
            quiet: settings.attempt_timeout + settings.attempt_timeout / 10,
            sent: SortedMap::new(),
            judged: 0,
        }
    }
}

impl<N: Member> PartMonitor<N> for InFlightCounters {
    fn name(&self) -> &'static str {
        "in-flight"
    }

    fn about(&self) -> &'static str {
        "the counters of requests in flight are exact, and return to zero when there are no more requests"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let Some(Dispatch { balancer, .. }) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        self.sent.insert(node, at);
        let (counted, in_flight) = (balancer.pool.loads.total_in_flight(), balancer.in_flight.len() as u64);
        self.judged += 1;
        if counted == in_flight {
            return Verdict::Ok;
        }
        let summary = format!("{node} counts {counted} requests in flight, but there are {in_flight}");
        violation("in-flight", at, node, summary)
    }

    fn on_end(&mut self, at: Time, fleet: &dyn GroupView<N>) -> Verdict {
        for (node, balancer) in balancers(fleet) {
            let counted = balancer.pool.loads.total_in_flight();
            let quiet = self.sent.get(&node).is_none_or(|&sent| at.since(sent) > self.quiet);
            self.judged += u64::from(quiet);
            if counted > 0 && quiet {
                let summary =
                    format!("{node} still counts {counted} requests in flight, although there are none");
                return violation("in-flight", at, node, summary).after_settling(
                    at,
                    self.quiet,
                    &fleet.faults(),
                );
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("counter readings", self.judged, 0))
    }
}

//! Load sharing adds no work: requests do not circulate, multiply or outlive their deadline.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::{GroupView, PartMonitor};

use super::{balancer, violation};
use crate::balancer::{Event, FleetNode, Settings};

/// Checks each move of a request against the attempt that its balancer has sent.
#[derive(Clone)]
pub(super) struct Moves {
    timeout: Duration,
    judged: u64,
}

impl Moves {
    pub(super) fn new(settings: &Settings) -> Moves {
        Moves { timeout: settings.attempt_timeout, judged: 0 }
    }
}

impl PartMonitor<FleetNode> for Moves {
    fn name(&self) -> &'static str {
        "sharing"
    }

    fn about(&self) -> &'static str {
        "a request moves at most once, leaves its queue and keeps its deadline; a draining server asks for none"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::AskedForWork { .. } | Event::Moved { .. })
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        fleet: &dyn GroupView<FleetNode>,
    ) -> Verdict {
        let server = || fleet.part(node).and_then(FleetNode::server);
        self.judged += u64::from(matches!(event, Event::AskedForWork { .. } | Event::Moved { .. }));
        let summary = match *event {
            Event::AskedForWork { peer } if server().is_some_and(|server| server.reporter.draining) => {
                format!("{node} asked {peer} for work while it was draining")
            }
            Event::Moved { job, to, balancer: sender, attempt, waited, patience } => {
                let sent = balancer(fleet, sender).and_then(|sender| sender.in_flight.get(&attempt));
                let (first, allowed) = sent.map_or((node, self.timeout), |sent| (sent.to, sent.patience));
                let kept = server()
                    .is_some_and(|server| server.queue.queued.iter().any(|one| one.job.number == job));
                if first != node {
                    format!("{node} moved a request to {to} that had already moved from {first}")
                } else if kept {
                    format!("{node} moved a request to {to}, and still has it in its queue")
                } else if waited + patience > allowed {
                    format!(
                        "{node} gave {to} {} for a request that had already used {} of its {}",
                        patience.rounded(),
                        waited.rounded(),
                        allowed.rounded()
                    )
                } else {
                    return Verdict::Ok;
                }
            }
            _ => return Verdict::Ok,
        };
        violation(self.name(), at, node, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("sharing steps", self.judged, 0))
    }
}

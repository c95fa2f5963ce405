//! A retry goes to another server, if there is one.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;

use super::violation;
use crate::balancer::{Balancing, Event};

/// Tracks how many servers each balancer can choose from, and checks each retry.
#[derive(Clone, Default)]
pub(super) struct RetryElsewhere {
    choices: SortedMap<NodeId, usize>,
    judged: u64,
}

impl Monitor<Balancing> for RetryElsewhere {
    fn name(&self) -> &'static str {
        "retry-elsewhere"
    }

    fn about(&self) -> &'static str {
        "a retry goes to another server than the first attempt, if there is one"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _world: &dyn View<Balancing>) -> Verdict {
        match *event {
            Event::Started => _ = self.choices.remove(&node),
            Event::CandidatesChanged { ref servers, .. } => _ = self.choices.insert(node, servers.len()),
            Event::Sent { to, after: Some(failed) } => {
                let choices = self.choices.get(&node).copied().unwrap_or_default();
                self.judged += u64::from(choices > 1);
                if to == failed && choices > 1 {
                    let summary = format!(
                        "{node} sent a request to {to} again, although it could choose between {choices} servers"
                    );
                    return violation(self.name(), at, to, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("retries", self.judged, 0))
    }
}

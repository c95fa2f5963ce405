//! A retry goes to another server, if there is one.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::violation;
use crate::balancer::{Event, Member};

/// Tracks how many servers each balancer can choose from, and checks each retry.
#[derive(Clone, Default)]
pub(super) struct RetryElsewhere {
    choices: SortedMap<NodeId, usize>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for RetryElsewhere {
    fn name(&self) -> &'static str {
        "retry-elsewhere"
    }

    fn about(&self) -> &'static str {
        "a retry goes to another server than the first attempt, if there is one"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::CandidatesChanged { .. } | Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _fleet: &dyn GroupView<N>) -> Verdict {
        match *event {
            Event::CandidatesChanged { ref servers, .. } => _ = self.choices.insert(node, servers.len()),
            Event::Sent { to, after: Some(failed) } => {
                let choices = self.choices.get(&node).copied().unwrap_or_default();
                self.judged += u64::from(choices > 1);
                if to == failed && choices > 1 {
                    let summary = format!(
                        "{node} sent a request to {to} again, although it could choose between {choices} servers"
                    );
                    return violation("retry-elsewhere", at, to, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.choices.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("retries", self.judged, 0))
    }
}

//! A balancer names the server that has really served the client's request.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::violation;
use crate::balancer::{Event, Member, RequestId};

/// Tracks which servers have served the latest request of each client. Clients do not wait for earlier ones.
#[derive(Clone, Default)]
pub(super) struct ServedAsTold {
    latest: SortedMap<Address, (u64, Vec<NodeId>)>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for ServedAsTold {
    fn name(&self) -> &'static str {
        "served-as-told"
    }

    fn about(&self) -> &'static str {
        "the server named in the reply has served that client's request"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Answered { .. } | Event::Finished { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _fleet: &dyn GroupView<N>) -> Verdict {
        match *event {
            Event::Finished { request: RequestId { client, sequence }, .. } => {
                let (latest, servers) = self.latest.entry(client).or_default();
                if sequence > *latest {
                    servers.clear();
                    *latest = sequence;
                }
                if sequence == *latest {
                    servers.push(node);
                }
            }
            Event::Answered { request: RequestId { client, sequence }, by } => {
                let (latest, servers) = self.latest.entry(client).or_default();
                self.judged += u64::from(sequence >= *latest);
                if sequence > *latest || sequence == *latest && !servers.contains(&by) {
                    let summary = format!(
                        "{node} told {client} that {by} had served request {sequence}, but {by} had not"
                    );
                    return violation("served-as-told", at, by, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("replies", self.judged, 0))
    }
}

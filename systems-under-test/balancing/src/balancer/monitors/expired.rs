//! No server serves an expired request: one that waited in the queue for longer than its balancer waits.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::{GroupView, PartMonitor};

use super::violation;
use crate::balancer::settings::{Deadlines, Settings};
use crate::balancer::{Event, Member};

/// Checks how long each request has waited in the queue.
#[derive(Clone)]
pub(super) struct NoExpiredWork {
    deadlines: Deadlines,
    judged: u64,
}

impl NoExpiredWork {
    pub(super) fn new(settings: &Settings) -> NoExpiredWork {
        NoExpiredWork { deadlines: settings.deadlines, judged: 0 }
    }
}

impl<N: Member> PartMonitor<N> for NoExpiredWork {
    fn name(&self) -> &'static str {
        "no-expired-work"
    }

    fn about(&self) -> &'static str {
        "no server starts to serve a request after its balancer has stopped waiting"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Served { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _fleet: &dyn GroupView<N>) -> Verdict {
        match *event {
            Event::Served { waited, patience } if self.deadlines != Deadlines::None => {
                self.judged += 1;
                if waited < patience {
                    return Verdict::Ok;
                }
                let summary = format!(
                    "{node} started to serve a request that had waited for {}, but its balancer waits only {}",
                    waited.rounded(),
                    patience.rounded()
                );
                violation("no-expired-work", at, node, summary)
            }
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("requests", self.judged, 0))
    }
}

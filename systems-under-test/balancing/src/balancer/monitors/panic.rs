//! Panic mode: a balancer ignores health exactly while too few servers are healthy, and then refuses no request.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::{GroupView, PartMonitor};

use super::{violated, violation};
use crate::balancer::{Event, Member, Settings};

/// Compares the mode of each balancer with the number of healthy servers.
#[derive(Clone)]
pub(super) struct Panic {
    threshold: Ratio,
    judged: u64,
}

impl Panic {
    pub(super) fn new(settings: &Settings) -> Panic {
        Panic { threshold: settings.panic_threshold, judged: 0 }
    }
}

impl<N: Member> PartMonitor<N> for Panic {
    fn name(&self) -> &'static str {
        "panic-mode"
    }

    fn about(&self) -> &'static str {
        "a balancer ignores health if and only if fewer servers than the panic threshold are healthy"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::CandidatesChanged { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _fleet: &dyn GroupView<N>) -> Verdict {
        let &Event::CandidatesChanged { ref servers, accepting, healthy, panic, .. } = event else {
            return Verdict::Ok;
        };
        self.judged += 1;
        let (chosen, due) = (servers.len(), if panic { accepting } else { healthy });
        // Draining servers may join the others only if none of those is healthy.
        if chosen < due || chosen > due && healthy > 0 {
            let summary = format!(
                "{node} chooses among {chosen} servers instead of {due}, with {healthy} of {accepting} healthy"
            );
            return violation("panic-mode", at, node, summary);
        }
        let needed = (u64::from(self.threshold.ppm()) * accepting as u64).div_ceil(1_000_000).max(1);
        if panic == (needed > healthy as u64) {
            return Verdict::Ok;
        }
        let does = if panic { "ignores health" } else { "trusts health" };
        let summary = format!(
            "{node} {does} with {healthy} of {accepting} servers healthy; the threshold is {}",
            self.threshold
        );
        violation("panic-mode", at, node, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("health changes", self.judged, 0))
    }
}

/// Checks that no request is refused for lack of servers.
#[derive(Clone, Default)]
pub(super) struct ServerToChoose {
    judged: u64,
}

impl<N: Member> PartMonitor<N> for ServerToChoose {
    fn name(&self) -> &'static str {
        "servers-available"
    }

    fn about(&self) -> &'static str {
        "no request is refused because all servers seem dead: the balancer tries one anyway"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::NoServerToChoose | Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        self.judged += u64::from(matches!(event, Event::Sent { .. } | Event::NoServerToChoose));
        if *event != Event::NoServerToChoose {
            return Verdict::Ok;
        }
        let up = super::servers(fleet).map(|(server, _)| format!("{server} was up")).collect();
        violated(
            "servers-available",
            at,
            node.to_string(),
            format!("{node} refused a request without trying any server"),
            up,
        )
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("attempts", self.judged, 0))
    }
}

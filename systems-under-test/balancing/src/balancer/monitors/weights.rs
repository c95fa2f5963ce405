//! A new weight takes effect within the detection bound, except in panic mode.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Dispatch, violation, with_drift};
use crate::balancer::candidates::weight_in;
use crate::balancer::{Event, Member};

/// Tracks the weight of each server, and since when it has it.
#[derive(Clone, Default)]
pub(super) struct Weights {
    current: SortedMap<NodeId, (u64, Time)>,
    judged: u64,
    excused: u64,
}

impl<N: Member> PartMonitor<N> for Weights {
    fn name(&self) -> &'static str {
        "weights"
    }

    fn about(&self) -> &'static str {
        "a balancer uses the new weight of a server within the detection bound"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Draining(_) | Event::Sent { .. } | Event::Started)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        if matches!(event, Event::Started | Event::Draining(_))
            && let Some(server) = fleet.part(node).and_then(N::reporter)
        {
            let weight = server.weight;
            if self.current.get(&node).is_none_or(|&(before, _)| before != weight) {
                self.current.insert(node, (weight, at));
            }
        }
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        let to = sent.attempt.to;
        let Some((used, &(weight, since))) = weight_in(sent.candidates(), to).zip(self.current.get(&to))
        else {
            return Verdict::Ok;
        };
        let age = at.since(since);
        let is_due =
            !sent.balancer.pool.candidates.panic && age > with_drift(sent.settings().detection_bound());
        self.judged += u64::from(is_due);
        self.excused += u64::from(!is_due && used != weight);
        if used == weight || !is_due {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} uses weight {used} for {to}, which has had weight {weight} for {}",
            age.rounded()
        );
        violation("weights", at, to, summary)
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.current.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("attempts", self.judged, self.excused))
    }
}

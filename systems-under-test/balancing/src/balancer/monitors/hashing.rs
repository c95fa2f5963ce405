//! Consistent hashing: loads are bounded, and keys move only for a reason. Neither check knows the ring.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Dispatch, violation};
use crate::balancer::policy::Chooser;
use crate::balancer::{Event, Member};

/// Compares each choice with the bound.
#[derive(Clone, Default)]
pub(super) struct BoundedLoad {
    judged: u64,
}

impl<N: Member> PartMonitor<N> for BoundedLoad {
    fn name(&self) -> &'static str {
        "bounded-load"
    }

    fn about(&self) -> &'static str {
        "consistent hashing: a server that has its share of the load, times the balance factor, is not chosen"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        let Some(with_room) = servers_with_room(&sent) else { return Verdict::Ok };
        self.judged += 1;
        let (to, all) = (sent.attempt.to, &sent.balancer.in_flight);
        if with_room.binary_search(&to).is_ok() {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} gave {to} {} of its {} attempts in flight, more than {}% of its share",
            all.values().filter(|attempt| attempt.to == to).count(),
            all.len(),
            sent.settings().hash_balance_factor
        );
        violation("bounded-load", at, to, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("choices", self.judged, 0))
    }
}

/// Compares each choice with the previous one for the same key, by any balancer.
#[derive(Clone, Default)]
pub(super) struct Affinity {
    /// By key: the balancer, its choice, and the servers that had room.
    previous: SortedMap<u64, (NodeId, NodeId, Vec<NodeId>)>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for Affinity {
    fn name(&self) -> &'static str {
        "affinity"
    }

    fn about(&self) -> &'static str {
        "consistent hashing: a key never moves between two servers that were both available and had room both times"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        let Some(with_room) = servers_with_room(&sent) else { return Verdict::Ok };
        let (key, to) = (sent.attempt.call.key, sent.attempt.to);
        let previous =
            self.previous.get(&key).filter(|(_, before, _)| with_room.binary_search(before).is_ok());
        self.judged += u64::from(previous.is_some());
        if let Some((by, before, had_room)) = previous
            && *before != to
            && had_room.binary_search(&to).is_ok()
        {
            let summary = format!(
                "{node} sent key {key} to {to} after {by} had sent it to {before}, although both servers had room both times"
            );
            return violation("affinity", at, to, summary);
        }
        self.previous.insert(key, (node, to, with_room));
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("repeated keys", self.judged, 0))
    }
}

/// The candidates that were below their bound. `None` unless consistent hashing has made this choice.
fn servers_with_room(sent: &Dispatch<'_, impl Sized>) -> Option<Vec<NodeId>> {
    if sent.is_retry || !matches!(sent.balancer.pool.chooser, Chooser::ConsistentHash(_)) {
        return None;
    }
    let weights: u64 = sent.candidates().iter().map(|&(_, weight)| weight).sum();
    let percent = u64::from(sent.settings().hash_balance_factor) * sent.balancer.in_flight.len() as u64;
    let has_room = |&(server, weight, load): &(NodeId, u64, u64)| {
        (100 * load * weights < percent * weight).then_some(server)
    };
    Some(sent.outstanding().iter().filter_map(has_room).collect())
}

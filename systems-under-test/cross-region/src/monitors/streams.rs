//! Every region executes each record once, with the same effect.

use std::collections::{BTreeMap, VecDeque};
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::PartMonitor;

use super::{Nodes, state_of, violation};
use crate::{Record, Region, Store, StoreEvent};

/// How many states are remembered. A region that is further behind is compared when it has caught up.
const STATES: usize = 1 << 13;

/// For each digest of cursors: the digest of the values, the region that had them first, and whether another one has had them too.
#[derive(Clone, Default)]
pub(super) struct RegionsMatch {
    seen: BTreeMap<u64, (u64, Region, bool)>,
    /// The keys of `seen`, the oldest first.
    order: VecDeque<u64>,
    judged: u64,
    excused: u64,
}

impl PartMonitor<Store> for RegionsMatch {
    fn name(&self) -> &'static str {
        "regions-match"
    }

    fn about(&self) -> &'static str {
        "regions with the same records have the same values"
    }

    fn reads(&self, event: &StoreEvent) -> bool {
        !matches!(event, StoreEvent::Raft(_))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        let StoreEvent::Stored { region, last, .. } = *event else { return Verdict::Ok };
        let Some(state) = state_of(node, nodes) else {
            self.excused += 1;
            return Verdict::Ok;
        };
        // A region that has lost its disks numbers new records like those that it never shipped.
        if state.position() == 0 {
            self.seen.retain(|_, &mut (_, first, is_shared)| first != region || is_shared);
        }
        let known = self.seen.len();
        let seen = self.seen.entry(state.cursors_digest()).or_insert((state.data.digest, region, false));
        seen.2 |= seen.1 != region;
        let (digest, other, _) = *seen;
        self.judged += u64::from(self.seen.len() == known);
        self.order.extend((self.seen.len() > known).then(|| state.cursors_digest()));
        if self.order.len() > STATES
            && let Some(oldest) = self.order.pop_front()
        {
            self.seen.remove(&oldest);
        }
        if digest == state.data.digest {
            return Verdict::Ok;
        }
        let summary = format!(
            "after {last:?}, region {region} has other values than region {other} had with the same records"
        );
        violation(self.name(), at, format!("region {region}"), summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("states", self.judged, self.excused))
    }
}

/// Compares the record of an acknowledged operation with the previous record of its client.
#[derive(Clone, Default)]
pub(super) struct ExecutedOnce {
    judged: u64,
    excused: u64,
}

impl PartMonitor<Store> for ExecutedOnce {
    fn name(&self) -> &'static str {
        "executed-once"
    }

    fn about(&self) -> &'static str {
        "a stream has each operation at most once, also if its client repeats it after a failover"
    }

    fn reads(&self, event: &StoreEvent) -> bool {
        !matches!(event, StoreEvent::Raft(_))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        let StoreEvent::Acknowledged(ack) = event else { return Verdict::Ok };
        let Some(state) = state_of(node, nodes) else {
            self.excused += 1;
            return Verdict::Ok;
        };
        let mut own = state.own_stream().numbered().rev().filter_map(|(position, record)| match record {
            Record::Operation(request, _) if request.client == ack.request.client => {
                Some((position, request))
            }
            _ => None,
        });
        let (latest, previous) = (own.next(), own.next());
        self.judged += u64::from(previous.is_some());
        match (latest, previous) {
            (Some((second, later)), Some((first, earlier))) if later.sequence <= earlier.sequence => {
                let summary =
                    format!("record {second} is {later:?}, although record {first} already is {earlier:?}");
                violation(self.name(), at, format!("region {}", ack.region), summary)
            }
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("operations", self.judged, self.excused))
    }
}

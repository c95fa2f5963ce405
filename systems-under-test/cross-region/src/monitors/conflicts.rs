//! The conflict rule of active–active mode.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::op::kv::KvOp;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::PartMonitor;

use super::{Nodes, state_of, violation};
use crate::state::{DELETED, Stamp};
use crate::{Mode, Record, Region, RegionState, Store, StoreEvent, StoreSettings};

#[derive(Clone)]
pub(super) struct Conflicts {
    mode: Mode,
    /// For each region and key at its latest answer: the stamp, the length of the region's own stream, and the time.
    seen: SortedMap<(Region, u64), (Stamp, u64, Time)>,
    judged: u64,
    excused: u64,
}

impl Conflicts {
    pub(super) const fn new(settings: &StoreSettings) -> Conflicts {
        Conflicts { mode: settings.mode, seen: SortedMap::new(), judged: 0, excused: 0 }
    }
}

impl PartMonitor<Store> for Conflicts {
    fn name(&self) -> &'static str {
        "conflict-rule"
    }

    fn about(&self) -> &'static str {
        "in active-active mode, a write replaces what its region has seen, and the greatest version wins"
    }

    fn reads(&self, event: &StoreEvent) -> bool {
        !matches!(event, StoreEvent::Raft(_))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        let (StoreEvent::Acknowledged(ack), Mode::ActiveActive) = (event, self.mode) else {
            return Verdict::Ok;
        };
        let (region, key) = (ack.region, ack.request.op.key());
        let Some(state) = state_of(node, nodes) else {
            self.excused += u64::from(ack.is_write());
            return Verdict::Ok;
        };
        let Some(&(stamp, value)) = state.data.values.get(&key) else { return Verdict::Ok };
        match self.seen.insert((region, key), (stamp, state.own_stream().len(), at)) {
            Some((before, length, since)) if ack.is_write() && ack.record.position > length => {
                self.judged += 1;
                // A region that has lost its disks since then no longer has that version.
                let is_wiped = || {
                    nodes
                        .disturbances()
                        .iter()
                        .any(|it| it.does_to(Harm::Wipes, node) && it.fault.at >= since)
                };
                if stamp > before || is_wiped() {
                    return Verdict::Ok;
                }
                let summary = format!(
                    "region {region} acknowledged {:?}, but kept its earlier value {value}",
                    ack.request
                );
                violation(self.name(), at, format!("region {region}"), summary)
            }
            _ => Verdict::Ok,
        }
    }

    fn on_end(&mut self, at: Time, nodes: Nodes<'_>) -> Verdict {
        if self.mode != Mode::ActiveActive {
            return Verdict::Ok;
        }
        for state in nodes.nodes().iter().filter_map(|&node| state_of(node, nodes)) {
            for (&key, &((_, origin), value)) in winners(state).iter() {
                self.judged += 1;
                if state.get(key).unwrap_or(DELETED) != value {
                    let summary = format!(
                        "value {value} from region {origin} wins key {key}, but region {} has another",
                        state.region
                    );
                    return violation(self.name(), at, format!("region {}", state.region), summary);
                }
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("writes", self.judged, self.excused))
    }
}

/// For each key, the write with the greatest stamp in the streams of a region.
fn winners(state: &RegionState) -> SortedMap<u64, (Stamp, u64)> {
    let mut winners = state.base.values.clone();
    for (origin, stream) in state.streams.iter().enumerate() {
        for record in stream.after(0) {
            if let Record::Operation(request, version) = record
                && let KvOp::Write { key, value } | KvOp::Cas { key, value, .. } = request.op
            {
                let winner = winners.entry(key).or_default();
                *winner = ((version, origin), value).max(*winner);
            }
        }
    }
    winners
}

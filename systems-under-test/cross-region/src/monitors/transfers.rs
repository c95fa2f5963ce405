//! A region that has loaded the state of another one, or has rewound its stream, holds what the records have done.
//!
//! `regions-match` compares the digests that the store maintains itself, and a transfer copies them. This check looks at the data.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::random::mix;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::PartMonitor;

use super::{Nodes, state_of, violation};
use crate::{Acknowledgement, Epoch, RecordId, Region, RegionState, Store, StoreEvent};

#[derive(Clone, Default)]
pub(super) struct TransfersComplete {
    /// The last record of each stream in each region.
    ends: SortedMap<(Region, usize), RecordId>,
    /// The latest acknowledged write of each client, in a mode with one primary.
    writes: SortedMap<ClientId, Acknowledgement>,
    judged: u64,
}

impl TransfersComplete {
    fn mistake(&self, state: &RegionState) -> Option<String> {
        let digest =
            state.data.values.iter().fold(0, |digest, (&key, &(_, value))| digest ^ mix(!key, value));
        if digest != state.data.digest {
            return Some("its values are not those that its records have written".to_owned());
        }
        let is_forgotten = |ack: &&Acknowledgement| {
            let session = state.data.sessions.get(&ack.request.client);
            state.own_stream().lineage.contains(ack.record)
                && session.is_none_or(|session| session.sequence < ack.request.sequence)
        };
        let forgotten = self.writes.values().find(is_forgotten)?;
        Some(format!("it has forgotten {:?}, so it would execute a repetition", forgotten.request))
    }
}

impl PartMonitor<Store> for TransfersComplete {
    fn name(&self) -> &'static str {
        "transfers-complete"
    }

    fn about(&self) -> &'static str {
        "after a transfer of state or a rewind, a region has the values and the sessions of its records"
    }

    fn reads(&self, event: &StoreEvent) -> bool {
        !matches!(event, StoreEvent::Raft(_))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        match *event {
            // After a wipe, a primary can number new records like those that it has lost.
            StoreEvent::Serving(_, ref lineage) => self.writes.retain(|_, ack| lineage.contains(ack.record)),
            StoreEvent::Acknowledged(ref ack) if ack.is_write() && ack.record.epoch != Epoch(0) => {
                self.writes.insert(ack.request.client, **ack);
            }
            StoreEvent::Stored { region, origin, last, .. } => {
                let Some(state) = state_of(node, nodes) else { return Verdict::Ok };
                let index = state.stream_of(origin);
                let (before, stream) = (self.ends.insert((region, index), last), &state.streams[index]);
                if before.is_some_and(|end| {
                    end.position < stream.trimmed || end.position > 0 && !stream.lineage.contains(end)
                }) {
                    self.judged += 1;
                    if let Some(mistake) = self.mistake(state) {
                        let summary = format!("region {region} now has {last:?}, but {mistake}");
                        return violation(self.name(), at, format!("region {region}"), summary);
                    }
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("transfers and rewinds", self.judged, 0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_state_with_the_right_digest_and_a_missing_value_is_a_mistake() {
        let mut state = RegionState::default();
        state.data.digest = mix(!1, 7);
        assert!(TransfersComplete::default().mistake(&state).is_some());
        state.data.values.insert(1, ((1, 0), 7));
        assert_eq!(TransfersComplete::default().mistake(&state), None);
    }
}

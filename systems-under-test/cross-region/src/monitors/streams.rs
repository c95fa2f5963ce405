//! Every region executes each record once, with the same effect.

use std::collections::BTreeMap;
use stormglass_core::prelude::*;
use stormglass_kit::PartMonitor;

use super::{Nodes, state_of, violated};
use crate::{Record, Region, Store, StoreEvent};

/// For each digest of cursors, the digest of the values and the region that had them first.
#[derive(Clone, Default)]
pub(super) struct RegionsMatch(BTreeMap<u64, (u64, Region)>);

impl PartMonitor<Store> for RegionsMatch {
    fn name(&self) -> &'static str {
        "regions-match"
    }

    fn about(&self) -> &'static str {
        "regions with the same records have the same values"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        let StoreEvent::Stored { region, last, .. } = *event else { return Verdict::Ok };
        let Some(state) = state_of(node, nodes) else { return Verdict::Ok };
        let (digest, other) = *self.0.entry(state.cursors_digest()).or_insert((state.data.digest, region));
        if digest == state.data.digest {
            return Verdict::Ok;
        }
        let summary = format!(
            "after {last:?}, region {region} has other values than region {other} had with the same records"
        );
        violated(self.name(), at, region, summary)
    }
}

/// Compares the record of an acknowledged operation with the previous record of its client.
#[derive(Clone)]
pub(super) struct ExecutedOnce;

impl PartMonitor<Store> for ExecutedOnce {
    fn name(&self) -> &'static str {
        "executed-once"
    }

    fn about(&self) -> &'static str {
        "a stream has each operation at most once, also if its client repeats it after a failover"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        let StoreEvent::Acknowledged(ack) = event else { return Verdict::Ok };
        let Some(state) = state_of(node, nodes) else { return Verdict::Ok };
        let mut own =
            state.own_stream().records.iter().enumerate().rev().filter_map(|(index, record)| match record {
                Record::Operation(request, _) if request.client == ack.request.client => {
                    Some((index + 1, request))
                }
                _ => None,
            });
        match (own.next(), own.next()) {
            (Some((second, later)), Some((first, earlier))) if later.sequence <= earlier.sequence => {
                let summary =
                    format!("record {second} is {later:?}, although record {first} already is {earlier:?}");
                violated(self.name(), at, ack.region, summary)
            }
            _ => Verdict::Ok,
        }
    }
}

//! The writes that a region loses with its disks. It may have forgotten its epoch, so no takeover shows what it lacks.

use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::PartMonitor;

use super::{Loss, Losses, Nodes, Write, regions_of, violation};
use crate::{Acknowledgement, Epoch, Lineage, Region};

/// A wiped active region never gets its own records back. It numbers its new records like the old ones, so the others ignore them.
#[derive(Clone, Default)]
pub(super) struct ActiveWipes {
    /// By the origin of a stream and a region: how many of its records this region has.
    copied: SortedMap<(Region, Region), u64>,
    /// For each wiped region, its wipe and the last position that another region ignores.
    ignored: SortedMap<Region, (KnownFault, u64)>,
}

impl Losses {
    /// A node serves with this stream, perhaps after a wipe. In active–active mode, it is the stream of `region`.
    pub(super) fn serves_after_wipe(
        &mut self,
        at: Time,
        node: NodeId,
        region: Option<Region>,
        (epoch, lineage): (Epoch, Lineage),
        nodes: Nodes<'_>,
    ) -> Verdict {
        let Some(wipe) = latest_wipe(node, nodes) else { return Verdict::Ok };
        let is_gone =
            |ack: &Acknowledgement| region.is_none_or(|it| it == ack.region) && !lineage.contains(ack.record);
        let lost: Vec<Write> = self.kept.extract(|write| write.at <= wipe.at && is_gone(&write.ack));
        let Some(&first) = lost.first() else { return Verdict::Ok };
        self.superseded.take_back(is_gone);
        self.records.keep(region.unwrap_or(0), &lineage);
        self.latest = (epoch, lineage);
        let loss = self.loss_of(wipe, first, nodes);
        lost.into_iter().for_each(|write| loss.add(write));
        let summary = format!("{}, but only a failover may lose writes", loss.describe());
        violation(self.name(), at, format!("region {}", first.ack.region), summary)
    }

    /// An active region has the stream of an origin up to a position.
    pub(super) fn on_active_stored(
        &mut self,
        at: Time,
        node: NodeId,
        (origin, region): (Region, Region),
        position: u64,
        nodes: Nodes<'_>,
    ) -> Verdict {
        self.wipes.copied.insert((origin, region), position);
        if origin != region || position > 0 {
            return Verdict::Ok;
        }
        let Some((wipe, regions)) = latest_wipe(node, nodes).zip(regions_of(nodes)) else {
            return Verdict::Ok;
        };
        let spared = regions
            .others(region)
            .filter(|&other| regions.nodes(other).iter().any(|node| !wipe.nodes.contains(node)));
        let last = spared.filter_map(|other| self.wipes.copied.get(&(origin, other))).copied().max();
        self.wipes.ignored.insert(region, (wipe, last.unwrap_or(0)));
        self.serves_after_wipe(at, node, Some(region), (self.latest.0, Lineage::default()), nodes)
    }

    /// Files a write as lost if another active region ignores it.
    pub(super) fn loses_to_wipe(&mut self, write: Write, nodes: Nodes<'_>) -> bool {
        let ignored = self.wipes.ignored.get(&write.ack.region);
        let Some((wipe, _)) = ignored.filter(|(_, last)| write.ack.record.position <= *last) else {
            return false;
        };
        self.loss_of(wipe.clone(), write, nodes).add(write);
        true
    }

    fn loss_of(&mut self, wipe: KnownFault, first: Write, nodes: Nodes<'_>) -> &mut Loss {
        self.lost
            .entry((wipe.at, first.ack.appointment.epoch))
            .or_insert_with(|| Loss::new(first, Some(wipe), nodes))
    }
}

fn latest_wipe(node: NodeId, nodes: Nodes<'_>) -> Option<KnownFault> {
    nodes.faults().into_iter().rfind(|fault| fault.kind == "wipe" && fault.nodes.contains(&node))
}

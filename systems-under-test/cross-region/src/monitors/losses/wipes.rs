//! The writes that a region loses with its disks, or with data on them. It may serve again in the same epoch, so no takeover shows what it lacks.

use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;
use stormglass_kit::PartMonitor;

use super::{Loss, Losses, Nodes, Write, regions_of, state_of, violation};
use crate::{Acknowledgement, Epoch, Lineage, Mode, Record, Region};

impl Losses {
    /// A primary serves with this stream, perhaps after a wipe.
    pub(super) fn serves_after_wipe(
        &mut self,
        at: Time,
        node: NodeId,
        (epoch, lineage): (Epoch, Lineage),
        nodes: Nodes<'_>,
    ) -> Verdict {
        // A leader with damaged disks may also be one that has been replaced without knowing it.
        let is_wiped = nodes.disturbances().iter().any(|it| it.does_to(Harm::Wipes, node));
        let is_gone = |ack: &Acknowledgement| {
            !lineage.contains(ack.record) && (is_wiped || ack.appointment.epoch <= epoch)
        };
        let Some((first, verdict)) = self.lose_to_wipe(at, node, &is_gone, nodes) else {
            return Verdict::Ok;
        };
        self.records.keep(0, &lineage);
        self.stored.retain(|&(stored, _), _| stored != first.ack.appointment.epoch);
        self.latest = (epoch, lineage);
        verdict
    }

    /// An active region answers for the first time since its stream became shorter.
    pub(super) fn answers_after_wipe(&mut self, answer: Write, nodes: Nodes<'_>) -> Verdict {
        let Some(state) = state_of(answer.node, nodes) else { return Verdict::Ok };
        let mut stream = state.own_stream().clone();
        let is_there = |ack: &Acknowledgement| {
            let position = ack.record.position;
            let record = (position <= stream.len()).then(|| stream.after(position.saturating_sub(1)).next());
            let is_own = |record| matches!(record, Record::Operation(it, _) if (it.client, it.sequence) == (ack.request.client, ack.request.sequence));
            position <= stream.trimmed
                || record.flatten().is_some_and(is_own)
                || !ack.is_write() && position < stream.len()
        };
        let is_gone = |ack: &Acknowledgement| ack.region == state.region && !is_there(ack);
        let Some((first, verdict)) = self.lose_to_wipe(answer.at, answer.node, &is_gone, nodes) else {
            return Verdict::Ok;
        };
        stream.truncate(stream.len().min(first.ack.record.position - 1));
        self.records.keep(state.region, &stream.lineage);
        verdict
    }

    /// Files the writes that are gone since this node lost its data. If there are any, returns the first one and the verdict on all.
    fn lose_to_wipe(
        &mut self,
        at: Time,
        node: NodeId,
        is_gone: &dyn Fn(&Acknowledgement) -> bool,
        nodes: Nodes<'_>,
    ) -> Option<(Write, Verdict)> {
        let wipe = destruction(node, nodes)?;
        let lost: Vec<Write> = self.kept.extract(|write| write.at <= wipe.fault.at && is_gone(&write.ack));
        let &first = lost.iter().min_by_key(|write| write.ack.record)?;
        self.superseded.take_back(at, is_gone);
        let survivor = self.survivor_with(&first.ack, &wipe, nodes);
        let ((rpo, most), check) = (self.bounds(), self.name());
        let is_bounded =
            self.settings.mode != Mode::ActiveActive && !self.settings.is_forced(first.ack.appointment);
        let loss = self.lost.entry((wipe.fault.at, first.ack.appointment.epoch));
        let loss = loss.or_insert_with(|| Loss::new(first, Some(wipe), nodes));
        lost.into_iter().for_each(|write| loss.add(write));
        let why = match survivor {
            Some(region) => format!("region {region} has {:?}", first.ack.record),
            None if regions_of(nodes).is_some_and(|regions| regions.count() == 1) => {
                "no failover has happened".to_owned()
            }
            None if is_bounded && loss.writes.len() > most as usize => format!("it may lose at most {most}"),
            None if is_bounded && loss.span() > rpo => format!("the RPO is {rpo}"),
            None => return Some((first, Verdict::Ok)),
        };
        let summary = format!("{}, but {why}", loss.describe());
        Some((first, violation(check, at, format!("region {}", first.ack.region), summary)))
    }

    /// A region that the wipe has spared, and that has the record of an answer.
    fn survivor_with(&self, ack: &Acknowledgement, wipe: &Disturbance, nodes: Nodes<'_>) -> Option<Region> {
        let regions = regions_of(nodes)?;
        regions.others(ack.region).find(|&other| {
            let stored = match self.settings.mode {
                Mode::ActiveActive => self.moves.surviving.get(&(ack.region, other)),
                _ => self.stored.get(&(ack.record.epoch, other)),
            };
            stored >= Some(&ack.record.position)
                && !regions.nodes(other).iter().all(|node| wipe.fault.nodes.contains(node))
        })
    }
}

/// The fault that has destroyed what this node lacks: its last wipe, or its last crash with a damaged disk. Another region may have had a
/// copy after that, so a later wipe of a whole region counts instead.
fn destruction(node: NodeId, nodes: Nodes<'_>) -> Option<Disturbance> {
    let (faults, regions) = (nodes.disturbances(), regions_of(nodes)?);
    let damage = faults.iter().position(|it| it.does_to(Harm::Damages, node))?;
    let is_whole =
        |it: &Disturbance, region| regions.nodes(region).iter().all(|&node| it.does_to(Harm::Wipes, node));
    let wipes_region = |it: &Disturbance| (0..regions.count()).any(|region| is_whole(it, region));
    let is_damaged =
        faults[damage..].iter().any(|it| it.does_to(Harm::Damages, node) && !it.does(Harm::Wipes));
    faults.into_iter().skip(damage).rfind(|it| {
        let goes_down = it.impact == Impact::Down && it.fault.nodes.contains(&node);
        it.does_to(Harm::Wipes, node) || is_damaged && goes_down || wipes_region(it)
    })
}

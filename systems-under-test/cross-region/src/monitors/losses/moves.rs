//! The writes that an active region lacks when clients move to it.

use std::collections::VecDeque;

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::{Loss, Losses, Nodes, Write, cause, regions_of};
use crate::{Region, Request};

/// How far the records of the active regions have come.
#[derive(Clone, Default)]
pub(super) struct Moves {
    /// By the origin of a stream and a region: how many of its records this region has.
    copied: SortedMap<(Region, Region), u64>,
    /// The same, without the records that an origin has added since a wipe and before its next answer.
    pub(super) surviving: SortedMap<(Region, Region), u64>,
    /// The acknowledged writes of each region that some other region lacks, in order.
    uncopied: SortedMap<Region, VecDeque<Write>>,
    /// The region that answered each client last.
    served_by: SortedMap<ClientId, Region>,
    /// The regions whose own stream has become shorter since their last answer.
    shortened: Vec<Region>,
}

impl Moves {
    /// A region has the stream of an origin up to a position.
    pub(super) fn on_stored(&mut self, origin: Region, region: Region, position: u64) {
        if !self.shortened.contains(&origin) || self.copied.get(&(origin, origin)) < Some(&position) {
            self.surviving.insert((origin, region), position);
        }
        if self.copied.insert((origin, region), position) > Some(position) && origin == region {
            self.shortened.push(region);
        }
    }

    fn has(&self, region: Region, write: &Write) -> bool {
        self.copied.get(&(write.ack.region, region)) >= Some(&write.ack.record.position)
    }
}

impl Losses {
    /// An active region has answered an operation.
    pub(super) fn on_active_answer(&mut self, answer: Write, nodes: Nodes<'_>) -> Verdict {
        let (region, client) = (answer.ack.region, answer.ack.request.client);
        let Some(regions) = regions_of(nodes) else { return Verdict::Ok };
        let is_user = client.0 < Request::FIRST_PROBE;
        let before = is_user.then(|| self.moves.served_by.insert(client, region)).flatten();
        if let Some(left) = before.filter(|&left| left != region) {
            let up = regions.nodes(left).iter().filter(|&&node| nodes.is_up(node)).count();
            self.on_move(left, up * 2 <= regions.nodes(left).len(), answer, nodes);
        }
        let mut uncopied = self.moves.uncopied.remove(&region).unwrap_or_default();
        let mut verdict = Verdict::Ok;
        if self.moves.shortened.extract_if(.., |shortened| *shortened == region).count() > 0 {
            verdict = self.answers_after_wipe(answer, nodes);
            uncopied.retain(|write| write.ack.record.position < answer.ack.record.position);
        }
        uncopied.extend((is_user && answer.ack.is_write()).then_some(answer));
        let is_everywhere =
            |write: &mut Write| regions.others(region).all(|other| self.moves.has(other, write));
        while uncopied.pop_front_if(is_everywhere).is_some() {}
        self.moves.uncopied.insert(region, uncopied);
        verdict
    }

    /// A client has `left` a region. While that region is up, writes that are only on their way are not lost.
    fn on_move(&mut self, left: Region, is_down: bool, answer: Write, nodes: Nodes<'_>) {
        let uncopied = self.moves.uncopied.get(&left).into_iter().flatten();
        let lacking: Vec<Write> =
            uncopied.filter(|write| !self.moves.has(answer.ack.region, write)).copied().collect();
        let is_lost = |first: &&Write| is_down || answer.at.since(first.at) > self.settings.link_timeout;
        let Some(&first) = lacking.first().filter(is_lost) else { return };
        let cause = || cause(&first, answer.at, answer.at, self.aftermath, nodes);
        let loss = self.lost.entry((first.at, first.ack.appointment.epoch));
        let loss = loss.or_insert_with(|| Loss::new(first, cause(), nodes));
        let known = loss.writes.last().map(|write| write.ack.record);
        lacking.into_iter().filter(|write| Some(write.ack.record) > known).for_each(|write| loss.add(write));
    }
}

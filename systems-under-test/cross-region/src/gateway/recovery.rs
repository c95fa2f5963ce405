//! How a region without records returns after the first start. It may have lost its disks, and with them what it has confirmed and promised.
//!
//! So it takes part in nothing until all other regions have sent it their state. It enters their latest epoch, and loads the latest of their streams
//! in one step. If another region has no records either, the store is still starting, because only one region may lose its disks.
//!
//! Records that it shipped before may still arrive, and new ones must not get their numbers. So a former primary waits until another region is appointed.
//! An active region begins a new epoch instead, and counts only the answers of regions that have entered it.
//!
//! Source: Liskov and Cowling, *Viewstamped Replication Revisited* (2012), §4.3.

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::Step;
use super::link::Link;
use crate::transfer::Base;
use crate::{
    Appointment, Epoch, Lineage, Mode, RecordId, Region, RegionCommand, Shipment, StoreMessage, conditions,
};

/// What a leader has learned about the past of its region.
#[derive(Clone, Debug, Default)]
pub(super) struct Recovery {
    /// Whether its node has started later than the store, and the region may therefore have a past.
    has_past: bool,
    answers: SortedMap<Region, Base>,
    /// The epoch that an active region has begun.
    fence: Option<Epoch>,
    /// When it proposed to load one of the answers.
    loading: Option<Time>,
}

impl Recovery {
    pub(super) fn new(has_past: bool) -> Recovery {
        Recovery { has_past, ..Recovery::default() }
    }

    /// Whether the region must still be silent.
    pub(super) fn is_needed(&self, step: &Step<'_>) -> bool {
        self.has_past && step.state.position() == 0 && step.setup.settings.recovers_from_all(step.regions)
    }

    /// Asks the regions that have not answered.
    pub(super) fn ask(&self, links: &[Link], step: &mut Step<'_>) {
        for region in step.regions.others(step.state.region).filter(|it| !self.answers.contains_key(it)) {
            links[region].send(StoreMessage::Fetch(step.state.appointment, Lineage::default()), step);
        }
    }

    pub(super) fn on_answer(&mut self, from: Region, epoch: Epoch, base: Base) {
        if self.fence.is_some_and(|fence| epoch < fence) {
            return;
        }
        self.has_past &= base.streams.iter().any(|stream| stream.len() > 0);
        self.answers.insert(from, base);
    }

    pub(super) fn advance(&mut self, step: &mut Step<'_>) {
        let (state, settings) = (step.state, &step.setup.settings);
        let is_primary = settings.mode != Mode::ActiveActive && state.is_appointed();
        let is_loading = self.loading.is_some_and(|at| step.elapsed.since(at) < settings.link_timeout);
        if is_primary || is_loading || self.answers.len() + 1 < step.regions.count() {
            return;
        }
        if settings.mode == Mode::ActiveActive && self.fence.is_none() {
            let Appointment { epoch, primary, takeover } = state.appointment;
            let epoch = *self.fence.insert(Epoch(epoch.0 + 1));
            self.answers.clear();
            return step.commands.push(RegionCommand::Appoint { epoch, primary: primary as u64, takeover });
        }
        let own = state.stream_of(state.region);
        if let Some(latest) = self.answers.values().max_by_key(|base| base.streams[own].lineage.last()) {
            self.loading = Some(step.elapsed);
            step.reached.push(conditions::TRANSFERS);
            latest.add_pieces(state.appointment.epoch, &mut step.commands);
        }
    }
}

/// Answers a region that has asked for the state of this one.
pub(super) fn send_state(link: &Link, step: &mut Step<'_>) {
    let (appointment, base) = (step.state.appointment, Some(Base::whole(step.state)));
    let shipment = Shipment { appointment, after: RecordId::default(), records: Vec::new(), base };
    link.send(StoreMessage::Ship(Box::new(shipment)), step);
}

//! How an appointed region becomes primary (the discovery phase of Zab).
//!
//! ```text
//! new primary                        other regions
//!   │── ship nothing, epoch 2 ───────────▶│   enter epoch 2: the old primary is fenced
//!   │◀────────────────────────── cursor ──│
//!   │── fetch ───────────────────────────▶│   only the one with the latest stream
//!   │◀──────────────────────────── ship ──│
//!   │── ship "begin epoch 2" ────────────▶│   rewind what the new primary does not have
//! ```
//!
//! The fenced regions overlap with every majority. So their latest stream has all records that a majority has confirmed.

use stormglass_core::time::Time;

use super::link::Link;
use super::{Step, shipping};
use crate::{
    CrossRegionBug, RecordId, Region, RegionCommand, Shipment, StoreEvent, StoreMessage, Takeover, conditions,
};

/// How far a takeover has come.
#[derive(Clone, Debug, Default)]
pub(super) struct Progress {
    since: Time,
    /// The region from which records are fetched.
    source: Option<Region>,
    /// The last own record at the latest fetch.
    fetched_after: Option<RecordId>,
    /// The last fetched record that was proposed, and when.
    proposed: Option<(RecordId, Time)>,
    promoted: bool,
}

impl Progress {
    pub(super) fn new(since: Time) -> Progress {
        Progress { since, ..Progress::default() }
    }

    /// Lets the next step fetch again.
    pub(super) const fn repeat(&mut self) {
        self.fetched_after = None;
    }

    pub(super) fn on_fetched(&mut self, from: Region, shipment: &Shipment, step: &mut Step<'_>) {
        let last = shipment.records.iter().fold(shipment.after, RecordId::next);
        let is_new = !step.state.own_stream().lineage.contains(last);
        if self.source == Some(from) && is_new && !self.is_storing(step) {
            self.proposed = Some((last, step.now()));
            shipping::propose_copies(from, shipment, 0, step);
        }
    }

    /// Whether fetched records are still on their way into the log. Further copies of them would only delay them.
    fn is_storing(&self, step: &Step<'_>) -> bool {
        self.proposed.is_some_and(|(last, at)| {
            !step.state.own_stream().lineage.contains(last)
                && step.now().since(at) < step.setup.settings.link_timeout
        })
    }

    pub(super) fn advance(&mut self, links: &[Link], step: &mut Step<'_>) {
        let (appointment, own) = (step.state.appointment, &step.state.own_stream().lineage);
        let (mut fenced, mut latest, mut source) = (vec![step.state.region], own.last(), None);
        for link in links {
            let Some((lineage, _)) = &link.report else { continue };
            fenced.push(link.region);
            if is_later(lineage.last(), latest, step) {
                (latest, source) = (lineage.last(), Some(link.region));
            }
        }
        // A region without records may have lost them with its disks, so the others get some time to answer too.
        let is_empty = |last: RecordId| last.position <= 1;
        let reported = links.iter().flat_map(|link| &link.report).map(|(lineage, _)| lineage.last());
        let is_doubtful = !is_empty(latest)
            && reported.chain([own.last()]).any(is_empty)
            && fenced.len() < step.regions.count()
            && step.now().since(self.since) < step.setup.settings.link_timeout;
        if self.promoted || is_doubtful || !self.are_enough(&fenced, step) {
            return;
        }
        self.source = source.filter(|_| !step.has(CrossRegionBug::PromotedWhileBehind));
        match self.source {
            Some(_) if self.fetched_after == Some(own.last()) || self.is_storing(step) => {}
            Some(source) => {
                step.reached.push(conditions::FETCHES);
                self.fetched_after = Some(own.last());
                links[source].send(StoreMessage::Fetch(appointment, own.clone()), step);
            }
            None => {
                if fenced.len() < step.regions.fencing_quorum() {
                    step.reached.push(conditions::PROMOTED_WITHOUT_QUORUM);
                }
                self.promoted = true;
                step.events.push(StoreEvent::Promoted(appointment, fenced));
                step.commands.push(RegionCommand::Begin { epoch: appointment.epoch });
            }
        }
    }

    fn are_enough(&self, fenced: &[Region], step: &Step<'_>) -> bool {
        let (settings, appointment) = (&step.setup.settings, step.state.appointment);
        let has_quorum = fenced.len() >= step.regions.fencing_quorum();
        match appointment.takeover {
            Takeover::Switchover { .. } if step.has(CrossRegionBug::FailbackWithoutDrain) => has_quorum,
            Takeover::Switchover { from } => has_quorum && fenced.contains(&from),
            _ if settings.is_forced(appointment) || step.has(CrossRegionBug::FenceTimesOut) => {
                has_quorum || step.now().since(self.since) >= settings.link_timeout
            }
            _ => has_quorum,
        }
    }
}

fn is_later(one: RecordId, other: RecordId, step: &Step<'_>) -> bool {
    if step.has(CrossRegionBug::LongestStreamWins) {
        return one.position > other.position;
    }
    one > other
}

//! Epochs and fencing.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::PartMonitor;

use super::{Nodes, regions_of, violation};
use crate::{Appointment, Epoch, Mode, RecordId, Region, Regions, Store, StoreEvent, StoreSettings};

#[derive(Clone)]
pub(super) struct Fenced {
    settings: StoreSettings,
    epochs: SortedMap<Epoch, Fence>,
    judged: u64,
}

#[derive(Clone)]
struct Fence {
    appointment: Appointment,
    /// The regions that have entered the epoch, each with its last record at that time.
    regions: SortedMap<Region, RecordId>,
    begun: bool,
}

impl Fenced {
    pub(super) const fn new(settings: &StoreSettings) -> Fenced {
        Fenced { settings: *settings, epochs: SortedMap::new(), judged: 0 }
    }

    /// The region that has broken a rule with this event, and how.
    fn mistake(&mut self, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Option<(Region, String)> {
        match *event {
            StoreEvent::Entered(region, appointment) => {
                self.judged += u64::from(self.epochs.contains_key(&appointment.epoch));
                let fence = Fence { appointment, regions: SortedMap::new(), begun: false };
                let first = self.epochs.entry(appointment.epoch).or_insert(fence).appointment;
                (first != appointment)
                    .then(|| (region, format!("is in {appointment:?}, but another was in {first:?}")))
            }
            StoreEvent::Stored { region, epoch, origin, last } => {
                let fence = self.epochs.get_mut(&epoch)?;
                let before = *fence.regions.entry(region).or_insert(last);
                // A region that has lost its disks is party to no takeover until it has recovered.
                let is_wiped = || nodes.disturbances().iter().any(|it| it.does_to(Harm::Wipes, node));
                if last != before && last.position.min(before.position) == 0 && is_wiped() {
                    fence.regions.insert(region, last);
                    return None;
                }
                let is_fenced = region != origin && !fence.begun;
                self.judged += u64::from(is_fenced);
                let leaks = is_fenced && last != before;
                leaks.then(|| {
                    (region, format!("was fenced for epoch {epoch} at {before:?}, and then added {last:?}"))
                })
            }
            StoreEvent::Promoted(appointment @ Appointment { epoch, primary, .. }, _) => {
                let fence = self.epochs.get_mut(&epoch)?;
                fence.begun = true;
                let (fenced, needed) = (fence.regions.len(), regions_of(nodes).map(Regions::fencing_quorum)?);
                let needs_quorum = !self.settings.is_forced(appointment);
                self.judged += u64::from(needs_quorum);
                (fenced < needed && needs_quorum).then(|| {
                    (
                        primary,
                        format!("begins epoch {epoch} with {fenced} of {needed} necessary regions fenced"),
                    )
                })
            }
            StoreEvent::Acknowledged(ref ack) if self.settings.mode != Mode::ActiveActive => {
                let fence = self.epochs.get(&ack.appointment.epoch)?;
                self.judged += 1;
                (ack.region != fence.appointment.primary || !fence.begun).then(|| {
                    (
                        ack.region,
                        format!("acknowledged {:?}, but has not begun {:?}", ack.request, fence.appointment),
                    )
                })
            }
            _ => None,
        }
    }
}

impl PartMonitor<Store> for Fenced {
    fn name(&self) -> &'static str {
        "fenced"
    }

    fn about(&self) -> &'static str {
        "an epoch has one primary region, and begins when enough regions accept nothing from earlier ones"
    }

    fn reads(&self, event: &StoreEvent) -> bool {
        !matches!(event, StoreEvent::Raft(_))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        match self.mistake(node, event, nodes) {
            Some((region, mistake)) => {
                violation(self.name(), at, format!("region {region}"), format!("region {region} {mistake}"))
            }
            None => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("actions", self.judged, 0))
    }
}

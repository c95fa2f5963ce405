//! The monitor of the controllers: after faults, the first region is primary again, and does not serve alone.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{Degradation, intact_since};

use super::{CrossRegion, Settings};
use crate::{Appointment, Region, StoreEvent, Takeover};

/// Tracks the latest appointment.
#[derive(Clone, Debug)]
pub(super) struct FailsBack {
    latest: Appointment,
    /// The latest appointment of each region.
    entered: SortedMap<Region, Appointment>,
    degradation: Degradation,
}

impl FailsBack {
    /// Some region serves within the RTO, and the first one then waits for `failback-after`.
    pub(super) fn new(settings: &Settings) -> FailsBack {
        FailsBack {
            latest: Appointment::FIRST,
            entered: SortedMap::new(),
            degradation: Degradation::at_most(settings.rto + settings.failback_after),
        }
    }

    fn degraded(&self) -> Option<String> {
        match self.latest {
            Appointment { primary, takeover: Takeover::Forced, .. } => {
                Some(format!("region {primary} still serves alone"))
            }
            Appointment { primary: 0, .. } => None,
            Appointment { primary, .. } => Some(format!("region {primary} is primary instead of region 0")),
        }
    }
}

impl Monitor<CrossRegion> for FailsBack {
    fn name(&self) -> &'static str {
        "fails-back"
    }

    fn about(&self) -> &'static str {
        "after faults have ended, the first region is primary again, and does not serve alone"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &StoreEvent,
        world: &dyn View<CrossRegion>,
    ) -> Verdict {
        if let StoreEvent::Entered(region, appointment) = *event {
            // A region that loses its disks forgets an epoch that no other one has entered.
            let is_wiped = || world.disturbances().iter().any(|it| it.does_to(Harm::Wipes, node));
            let known = self.entered.entry(region).or_insert(appointment);
            if appointment.epoch > known.epoch || is_wiped() {
                *known = appointment;
            }
            self.latest = self.entered.values().copied().max_by_key(|it| it.epoch).unwrap_or(appointment);
            self.degradation.sample(at, self.degraded().is_some());
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<CrossRegion>) -> Verdict {
        self.degradation.end(self.name(), at, intact_since(world), self.degraded())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.degradation.coverage())
    }
}

//! The monitor of the controllers: after faults, the first region is primary again, and does not serve alone.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::monitors::{Degradation, intact_since};

use super::{CrossRegion, Settings};
use crate::{Appointment, StoreEvent, Takeover};

/// Tracks the latest appointment.
#[derive(Clone, Debug)]
pub(super) struct FailsBack {
    latest: Appointment,
    degradation: Degradation,
}

impl FailsBack {
    /// Some region serves within the RTO, and the first one then waits for `failback-after`.
    pub(super) fn new(settings: &Settings) -> FailsBack {
        FailsBack {
            latest: Appointment::FIRST,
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
        _node: NodeId,
        event: &StoreEvent,
        _world: &dyn View<CrossRegion>,
    ) -> Verdict {
        if let StoreEvent::Entered(_, appointment) = *event
            && appointment.epoch > self.latest.epoch
        {
            self.latest = appointment;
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

//! When the group serves although some of its nodes are away.

use stormglass_core::system::System;
use stormglass_subject::{Absence, WholeRun};

use crate::Failover;
use crate::members::Members;
use crate::monitors::failovers::HELD;

/// The recovery time begins only when the flap limit allows a failover.
pub(crate) fn is_owed(run: &WholeRun<'_, Failover>, absence: &Absence<'_>) -> bool {
    let Members { controllers, replicas, copies } = Members::of(absence.cluster());
    let held = run.figures.iter().find(|figure| figure.name == HELD).map_or(0.0, |figure| figure.value);
    let recovery = run.system.recovers_within(absence.cluster().nodes().len(), 0).unwrap_or_default();
    absence.span().end.since(absence.span().start).as_secs_f64() > held + recovery.as_secs_f64()
        && absence.leaves_majority_of(&controllers)
        && absence.working(&replicas) > 0
        && absence.leaves_majority_of(&copies)
}

//! The end of a storm that has drawn `forget`.
//!
//! A restart gives a service new connections, and so undoes the fault. The storm therefore ends with a calm time in which the services
//! recover, and forgets their idle connections again after that. They then get the time that their timeouts need.

use stormglass_core::network::TIME_TO_NOTICE;
use stormglass_core::time::Duration;

use super::{FAULTS_MAX, Storm, fault_id, has_bounds};
use crate::fault::{Forget, Target};
use crate::kind::Kind;
use crate::plan::PlannedFault;
use crate::scenario::Scenario;

/// The number of the last faults, and the time after each. One of them finds a connection idle that a health check uses every two seconds.
const LAST: (u64, Duration) = (3, Duration::from_millis(700));

/// Lengthens the phases of a storm with these faults, and adds the last ones.
pub(crate) fn complete(storm: &mut Storm, scenario: &Scenario, faults: &mut Vec<PlannedFault>) {
    if has_bounds(scenario) || faults.iter().all(|fault| fault.inject.kind() != Kind::Forget) {
        return;
    }
    let (phases, (count, gap)) = (&mut storm.phases, LAST);
    // A script decides when its storms end.
    if scenario.script.is_none() {
        let first = phases.timeline().heal + phases.settle;
        phases.idle += phases.settle + gap * count;
        faults.extend((0..count).map(|number| {
            let (id, at) = (fault_id(Kind::Forget, FAULTS_MAX * 9 + number), first + gap * number);
            PlannedFault::new(id, at, at, Forget::new(Target::All, Target::All).into())
        }));
    }
    phases.settle += TIME_TO_NOTICE;
    // The requests of a workload may be the first that use a forgotten connection.
    if scenario.workload.is_some() && !phases.finish.is_zero() {
        phases.finish = phases.finish.max(TIME_TO_NOTICE);
    }
}

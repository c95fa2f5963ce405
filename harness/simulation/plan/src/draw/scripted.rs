//! How a [script](crate::script) changes the drawing of a plan. Without one, these functions do nothing.

use stormglass_core::cluster::Cluster;
use stormglass_core::time::Duration;

use crate::kind::Kind;
use crate::nemesis::Storm;
use crate::plan::Plan;
use crate::scenario::{Phases, Scenario};
use crate::script::PlannedScript;

/// The storm fits into the time limit, and changes no operations.
pub(super) fn prepare(scenario: &mut Scenario) {
    let Some(script) = &scenario.script else { return };
    (scenario.phases.chaos, scenario.phases.idle) = (scenario.phases.chaos.min(script.limit), Duration::ZERO);
    scenario.nemesis.iter_mut().for_each(|it| it.except.extend([Kind::Surge, Kind::HotKey]));
}

/// Clients keep their rate until the time limit.
pub(super) fn widen(storm: &mut Storm, scenario: &Scenario) {
    if let Some(script) = &scenario.script {
        *storm = Storm::spread(Phases { chaos: script.limit, ..storm.phases }, storm.members);
    }
}

/// Adds the script and its host to a plan whose faults were drawn for a storm of this length.
pub(super) fn complete(plan: &mut Plan, scenario: &Scenario, storm: Duration) {
    let Some(script) = &scenario.script else { return };
    plan.script = Some(PlannedScript { storm, test: script.test.clone() });
    plan.cluster =
        Cluster::new(plan.cluster.nodes().iter().copied(), plan.cluster.clients().count() as u32 + 1);
    plan.topology.iter_mut().filter_map(|it| it.regions.last_mut()).for_each(|region| region.clients += 1);
    let heal = plan.timeline.heal;
    plan.faults.iter_mut().for_each(|it| (it.at, it.until) = (it.at.min(heal), it.until.min(heal)));
}

//! The configured system whose runs can start again.

use std::sync::Arc;

use stormglass_core::facts::Facts;
use stormglass_core::random::Seed;
use stormglass_core::system::Role;
use stormglass_core::time::Duration;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_subject::{ConfiguredSystem, FinishedRun, HistoryCopier, Simulation};

use super::Rewinding;

pub(crate) struct RewindingSystem(pub(crate) Arc<dyn ConfiguredSystem>);

#[deny(clippy::missing_trait_methods)]
impl ConfiguredSystem for RewindingSystem {
    fn start(&self, plan: &Arc<Plan>, tracing: Tracing) -> Box<dyn Simulation> {
        Box::new(Rewinding::new(&self.0, plan, tracing))
    }

    fn draw(&self, scenario: &Scenario, seed: Seed) -> Result<Plan, Problem> {
        self.0.draw(scenario, seed)
    }

    fn check_cluster(&self, plan: &Plan) -> Result<(), Problem> {
        self.0.check_cluster(plan)
    }

    fn evaluate(&self, plan: &Plan, run: &mut FinishedRun, wanted: &dyn Fn(&str) -> bool) {
        self.0.evaluate(plan, run, wanted);
    }

    fn holds_after_loss(&self, plan: &Plan, run: &FinishedRun, check: &str) -> bool {
        self.0.holds_after_loss(plan, run, check)
    }

    fn copies(&self) -> bool {
        self.0.copies()
    }

    fn is_costly(&self) -> bool {
        self.0.is_costly()
    }

    fn facts(&self) -> Facts {
        self.0.facts()
    }

    fn judges_waits(&self) -> bool {
        self.0.judges_waits()
    }

    fn roles(&self) -> Option<Vec<Role>> {
        self.0.roles()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        self.0.buggify_points()
    }

    fn promises_recovery(&self, nodes: usize, stopped: usize) -> bool {
        self.0.promises_recovery(nodes, stopped)
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        self.0.recovers_within(nodes, stopped)
    }

    fn may_lose_a_copy(&self, plan: &Plan) -> bool {
        self.0.may_lose_a_copy(plan)
    }

    fn history_copier(&self) -> Option<HistoryCopier> {
        self.0.history_copier()
    }

    fn run_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing) -> FinishedRun {
        self.0.run_on(engine, plan, tracing)
    }

    fn can_probe(&self, engine: &str) -> bool {
        self.0.can_probe(engine)
    }

    fn run_probed_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing, probe: Probe) -> FinishedRun {
        self.0.run_probed_on(engine, plan, tracing, probe)
    }
}

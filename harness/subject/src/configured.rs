//! A system with the settings of one scenario or plan.

use std::sync::Arc;

use stormglass_core::facts::Facts;
use stormglass_core::history::History;
use stormglass_core::random::Seed;
use stormglass_core::real::Real;
use stormglass_core::system::{Role, System};
use stormglass_core::time::Duration;
use stormglass_kernel::MonitoredRun;

use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Operations;

use crate::any_system::ConfiguredSystem;
use crate::engines::Runners;
use crate::evaluation::Evaluation;
use crate::history::HistoryCopier;
use crate::simulation::{FinishedRun, Simulation};

/// A system with its settings.
pub(crate) struct Configured<S: System> {
    pub(crate) system: S,
    /// The versions in which changes restart nodes, by name.
    pub(crate) versions: Vec<(String, S)>,
    pub(crate) evaluation: Arc<Evaluation<S>>,
    pub(crate) runners: Arc<Runners<S>>,
}

impl<S: System> Configured<S> {
    /// Whether another check may read the figures of monitors, so that all must run. The verdicts of those that were off are dropped later.
    fn needs_all_monitors(&self, plan: &Plan) -> bool {
        plan.checks
            .as_ref()
            .is_some_and(|named| self.evaluation.reads_figures(named) || plan.availability.is_some())
    }
}

fn unfit_cluster(plan: &Plan, version: Option<&str>, needs: String) -> Problem {
    match (version, &plan.topology) {
        (Some(name), _) => Problem::new(format!("versions.{name}"), needs),
        (None, Some(_)) => Problem::new("topology.regions", needs),
        (None, None) => Problem::new("cluster.nodes", needs),
    }
}

fn with_all_checks(plan: &Arc<Plan>) -> Arc<Plan> {
    Arc::new(Plan { checks: None, ..Plan::clone(plan) })
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> ConfiguredSystem for Configured<S>
where
    S::Op: Operations,
{
    fn draw(&self, scenario: &Scenario, seed: Seed) -> Result<Plan, Problem> {
        stormglass_plan::plan_for(&self.system, scenario, seed)
    }

    fn check_cluster(&self, plan: &Plan) -> Result<(), Problem> {
        let cluster = plan.placed_cluster();
        self.system.check_cluster(&cluster).map_err(|needs| unfit_cluster(plan, None, needs))?;
        for (name, version) in &self.versions {
            version.check_cluster(&cluster).map_err(|needs| unfit_cluster(plan, Some(name), needs))?;
        }
        plan.changes.check_for(&self.system, plan)
    }

    fn evaluate(&self, plan: &Plan, run: &mut FinishedRun, wanted: &dyn Fn(&str) -> bool) {
        self.evaluation.add_to(&self.system, plan, run, wanted);
    }

    fn holds_after_loss(&self, plan: &Plan, run: &FinishedRun, check: &str) -> bool {
        self.evaluation.holds_after_loss(&self.system, plan, run, check)
    }

    fn copies(&self) -> bool {
        S::COPIES
    }

    fn is_costly(&self) -> bool {
        S::COSTLY
    }

    fn facts(&self) -> Facts {
        Facts::of::<S>()
    }

    fn judges_waits(&self) -> bool {
        self.evaluation.judges_waits()
    }

    fn roles(&self) -> Option<Vec<Role>> {
        Some(self.system.configured_roles())
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        self.system.buggify_points()
    }

    fn promises_recovery(&self, nodes: usize, stopped: usize) -> bool {
        self.system.recovers_within(nodes, stopped).is_some()
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        self.system.recovers_within(nodes, stopped)
    }

    fn may_lose_a_copy(&self, plan: &Plan) -> bool {
        let (nodes, cluster) = (plan.cluster.nodes(), plan.placed_cluster());
        self.system.survives(nodes.len()) > 0
            && nodes.iter().any(|&node| self.system.survives_loss_of(node, &cluster))
    }

    fn history_copier(&self) -> Option<HistoryCopier> {
        (!self.system.allows(Real::Randomness)).then_some(|history| {
            let typed = history.as_any().downcast_ref::<History<S::Op, S::Ret>>();
            Box::new(typed.expect("the history is of this system").clone())
        })
    }

    fn start(&self, plan: &Arc<Plan>, tracing: Tracing) -> Box<dyn Simulation> {
        let mut run = MonitoredRun::with_monitors(&self.system, plan, tracing, self.needs_all_monitors(plan));
        run.world_mut().set_versions(self.versions.clone());
        Box::new(run)
    }

    fn run_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing) -> FinishedRun {
        self.run_probed_on(engine, plan, tracing, Probe::default())
    }

    fn can_probe(&self, engine: &str) -> bool {
        self.runners.can_probe(engine)
    }

    fn run_probed_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing, probe: Probe) -> FinishedRun {
        let plan = if self.needs_all_monitors(plan) { &with_all_checks(plan) } else { plan };
        self.runners.run(engine, &self.system, plan, tracing, probe).into()
    }
}

//! A system with the settings of one scenario or plan.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;

use stormglass_core::facts::Facts;
use stormglass_core::history::{History, Operation, OperationId, Outcome};
use stormglass_core::id::NodeId;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::Seed;
use stormglass_core::real::Real;
use stormglass_core::system::{Role, System};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;
use stormglass_kernel::MonitoredRun;

use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Operations;

use crate::history::{ClientHistory, HistoryCopier};
use crate::simulation::{FinishedRun, Simulation};
use crate::system_under_test::SystemUnderTest;

/// A system with its settings, ready to run.
pub trait ConfiguredSystem: Send + Sync {
    /// Draws the plan for one seed of a scenario. The seed may also draw settings that the scenario does not set. These
    /// are saved in the plan, and the plan must run on a system with the same settings.
    ///
    /// # Errors
    /// If the scenario contradicts itself, or its workload does not fit this system.
    fn draw(&self, scenario: &Scenario, seed: Seed) -> Result<Plan, Problem>;

    /// Checks that the system can run on the cluster of a plan, and execute its changes there.
    ///
    /// # Errors
    /// If it cannot.
    fn check_cluster(&self, plan: &Plan) -> Result<(), Problem>;

    /// Adds the figures of the system to a run, and the verdicts of those judges of whole runs whose names are `wanted`.
    fn evaluate(&self, plan: &Plan, run: &mut FinishedRun, wanted: &dyn Fn(&str) -> bool);

    /// Runs the judges of histories whose names are `wanted`, and returns the verdicts that are not ok.
    fn judge(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict>;

    /// The acknowledged writes that were lost, according to reads after `settled`.
    fn lost_writes(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId>;

    /// The same, if only those answers had arrived that `counts` accepts by their node and time.
    fn lost_writes_by(
        &self,
        history: &dyn ClientHistory,
        settled: Time,
        counts: &dyn Fn(Option<NodeId>, Time) -> bool,
    ) -> BTreeSet<OperationId>;

    /// Whether the system promises that a check holds after the loss of data in a run that has exceeded its budget.
    fn holds_after_loss(&self, plan: &Plan, run: &FinishedRun, check: &str) -> bool;

    /// What its system states about itself.
    fn facts(&self) -> Facts;

    /// Whether a check measures how long clients wait.
    fn judges_waits(&self) -> bool;

    /// The roles that its nodes can have with these settings.
    fn roles(&self) -> Vec<Role>;

    /// The `buggify` points that plans can turn on with these settings.
    fn buggify_points(&self) -> Vec<&'static str>;

    /// The time in which it promises to recover after faults, while `stopped` of `nodes` nodes have stopped permanently.
    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration>;

    /// Whether its budget lets a fault destroy the data of any node of this plan.
    fn may_lose_a_copy(&self, plan: &Plan) -> bool;

    /// The function that copies its histories to another thread; `None` if its runs stay on the thread of the caller.
    fn history_copier(&self) -> Option<HistoryCopier>;

    /// Starts a run in the kernel.
    fn start(&self, plan: &Arc<Plan>, tracing: Tracing) -> Box<dyn Simulation>;

    /// Whether runs on this engine can be observed and forked.
    fn can_probe(&self, engine: &str) -> bool;

    /// Runs a plan on an engine other than the kernel. The probe has no effect without [`ConfiguredSystem::can_probe`].
    ///
    /// # Panics
    /// If the system has no engine of this name.
    fn run_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing, probe: Probe) -> FinishedRun;
}

#[derive(Clone)]
pub(crate) struct Configured<S: System> {
    pub(crate) system: S,
    /// The versions in which changes restart nodes, by name.
    pub(crate) versions: Vec<(String, S)>,
    pub(crate) tested: Arc<SystemUnderTest<S>>,
}

impl<S: System> Configured<S> {
    /// Whether another check may read the figures of monitors, so that all must run. The verdicts of those that were off are dropped later.
    fn needs_all_monitors(&self, plan: &Plan) -> bool {
        plan.checks
            .as_ref()
            .is_some_and(|named| self.tested.evaluation.reads_figures(named) || plan.availability.is_some())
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
        self.tested.evaluation.add_to(&self.system, plan, run, wanted);
    }

    fn judge(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict> {
        let history = typed::<S>(history);
        verdicts(&self.tested.judge_names, wanted, &|index| (self.tested.judges[index].judge)(history))
    }

    fn lost_writes(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId> {
        let losses = self.tested.evaluation.losses.as_ref();
        losses.map(|losses| losses(typed::<S>(history), settled)).unwrap_or_default()
    }

    fn lost_writes_by(
        &self,
        history: &dyn ClientHistory,
        settled: Time,
        counts: &dyn Fn(Option<NodeId>, Time) -> bool,
    ) -> BTreeSet<OperationId> {
        let Some(losses) = &self.tested.evaluation.losses else { return BTreeSet::new() };
        let outcome = |one: &Operation<S::Op, S::Ret>| match one.completed {
            Some(completed) if counts(one.server, completed.at) => one.outcome.clone(),
            _ => Outcome::Info("its answer does not count".into()),
        };
        losses(&typed::<S>(history).map(|one| one.op.clone(), outcome), settled)
    }

    fn holds_after_loss(&self, plan: &Plan, run: &FinishedRun, check: &str) -> bool {
        self.tested.evaluation.holds_after_loss(&self.system, plan, run, check)
    }

    fn facts(&self) -> Facts {
        Facts::of::<S>()
    }

    fn judges_waits(&self) -> bool {
        self.tested.evaluation.judges_waits()
    }

    fn roles(&self) -> Vec<Role> {
        self.system.configured_roles()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        self.system.buggify_points()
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
        (!self.system.allows(Real::Randomness)).then_some(|history| Box::new(typed::<S>(history).clone()))
    }

    fn start(&self, plan: &Arc<Plan>, tracing: Tracing) -> Box<dyn Simulation> {
        if S::HAS_OS
            && let Some(wrap) = self.tested.wrap_runs
        {
            let (system, plan) = (self.clone(), plan.clone());
            return wrap(Rc::new(move || start(&system, &plan, tracing)));
        }
        start(self, plan, tracing)
    }

    fn can_probe(&self, engine: &str) -> bool {
        self.tested.runners.can_probe(engine)
    }

    fn run_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing, probe: Probe) -> FinishedRun {
        let plan = if self.needs_all_monitors(plan) { &with_all_checks(plan) } else { plan };
        self.tested.runners.run(engine, &self.system, plan, tracing, probe).into()
    }
}

fn start<S: System<Op: Operations>>(
    it: &Configured<S>,
    plan: &Arc<Plan>,
    tracing: Tracing,
) -> Box<dyn Simulation> {
    let mut run = MonitoredRun::with_monitors(&it.system, plan, tracing, it.needs_all_monitors(plan));
    run.world_mut().set_versions(it.versions.clone());
    Box::new(run)
}

fn verdicts(names: &[&str], wanted: &dyn Fn(&str) -> bool, judge: &dyn Fn(usize) -> Verdict) -> Vec<Verdict> {
    (0..names.len())
        .filter(|&index| wanted(names[index]))
        .map(judge)
        .filter(|verdict| !verdict.is_ok())
        .collect()
}

/// The typed history of a run of this system.
pub(crate) fn typed<S: System>(history: &dyn ClientHistory) -> &History<S::Op, S::Ret> {
    history.as_any().downcast_ref().expect("a system only judges histories of its own runs")
}

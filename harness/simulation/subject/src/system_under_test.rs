//! A system with its judges of histories and its engines.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_availability::Measures;
use stormglass_check::histories::vacuity;
use stormglass_check::linearizability::{KvModel, linearizable};
use stormglass_core::facts::Facts;
use stormglass_core::figure::Figure;
use stormglass_core::history::{History, OperationId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_plan::configure::Configuration;

use stormglass_plan::configure::{SettingsSchema, configure, to_table};
use stormglass_plan::engine::EngineFor;
use stormglass_plan::operation::Op;
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::Operations;

use crate::any_system::AnySystem;
use crate::configured::{Configured, ConfiguredSystem};
use crate::engines::{EngineSet, Runners};
use crate::evaluation::{Evaluation, Objective, RunCheck};
use crate::judge::{AVAILABILITY, CheckInfo, Judge, RECOVERS, WITHIN_BOUNDS};
use crate::judgement::Judgement;
use crate::migrations::Migrations;
use crate::serving::{Absence, SERVES};
use crate::simulation::{Simulation, Start};
use crate::whole_run::WholeRun;

pub use crate::lost_writes::lost_kv_writes;

type RunJudge<S> = fn(&WholeRun<'_, S>) -> Verdict;
type Measure<S> = fn(&WholeRun<'_, S>) -> Vec<Figure>;

/// A system with its judges and engines.
pub struct SystemUnderTest<S: System> {
    pub(crate) judges: Vec<Judge<S::Op, S::Ret>>,
    pub(crate) judge_names: Vec<&'static str>,
    pub(crate) evaluation: Evaluation<S>,
    engines: EngineSet,
    migrations: Migrations,
    settings_schema: Option<SettingsSchema>,
    pub(crate) runners: Runners<S>,
    pub(crate) wrap_runs: Option<fn(Start) -> Box<dyn Simulation>>,
}

impl<S: System> SystemUnderTest<S> {
    /// The system without judges, except for the vacuity check. Its own monitors always run.
    #[must_use]
    pub fn unjudged() -> SystemUnderTest<S>
    where
        S::Op: Operations,
    {
        let judge = |history: &History<S::Op, S::Ret>| vacuity(history, |op| op.kind());
        let system = SystemUnderTest {
            judges: Vec::new(),
            judge_names: Vec::new(),
            evaluation: Evaluation::new(),
            migrations: Migrations::new(),
            settings_schema: None,
            engines: EngineSet::new(S::NAME),
            runners: Runners::default(),
            wrap_runs: None,
        };
        system.judged_by(
            "vacuity",
            "at least one operation of every kind succeeds: a run that did nothing proves nothing",
            judge,
        )
    }

    /// Removes the vacuity check, for a system that has its own way to tell that a run has tested something.
    #[doc(hidden)]
    #[must_use]
    pub fn without_vacuity(mut self) -> SystemUnderTest<S> {
        self.judge_names.retain(|&name| name != "vacuity");
        self.judges.retain(|judge| judge.name != "vacuity");
        self
    }

    /// Adds a judge. Its verdicts must have the same name.
    #[must_use]
    pub fn judged_by(
        mut self,
        name: &'static str,
        about: &'static str,
        judge: impl Fn(&History<S::Op, S::Ret>) -> Verdict + Send + Sync + 'static,
    ) -> SystemUnderTest<S> {
        self.judge_names.push(name);
        self.judges.push(Judge { name, about, judge: Box::new(judge) });
        self
    }

    /// Adds a judge that also sees settings, faults and figures. Its verdicts must have the same name.
    #[must_use]
    pub fn run_judged_by(
        mut self,
        name: &'static str,
        about: &'static str,
        judge: RunJudge<S>,
    ) -> SystemUnderTest<S> {
        self.evaluation.checks.push((CheckInfo { name, about }, RunCheck::Whole(judge)));
        self
    }

    /// Adds a judge of a property that holds only with some settings, or for a part of a run. It says how much it has judged.
    #[must_use]
    pub fn partly_judged_by(
        mut self,
        name: &'static str,
        about: &'static str,
        judge: fn(&WholeRun<'_, S>) -> Judgement,
    ) -> SystemUnderTest<S> {
        self.evaluation.checks.push((CheckInfo { name, about }, RunCheck::Partial(judge)));
        self
    }

    /// Adds the check that clients are served again in time while faults last, and the figure `RTO`.
    #[must_use]
    pub fn recovering_by(
        mut self,
        name: &'static str,
        about: &'static str,
        objective: Objective<S>,
    ) -> SystemUnderTest<S> {
        self.evaluation.checks.push((CheckInfo { name, about }, RunCheck::Recovery(objective)));
        self
    }

    /// Declares which checks still hold after faults have destroyed more data than the budget allows, such as a whole region. `holds` gets the
    /// name of a check. A violation of any other check is an expected loss if it does not also happen without the loss of data.
    #[must_use]
    pub fn promising_after_loss(mut self, holds: fn(&WholeRun<'_, S>, &str) -> bool) -> SystemUnderTest<S> {
        self.evaluation.holds_after_loss = Some(holds);
        self
    }

    /// Adds the check `serves`. `is_owed` says whether the system serves an operation during an [`Absence`] of nodes. It then
    /// has the time of [`System::recovers_within`] to do so.
    #[must_use]
    pub fn serving(self, is_owed: fn(&S, &Absence<'_>, &S::Op) -> bool) -> SystemUnderTest<S> {
        self.serving_in_run(move |run, absence, op| is_owed(run.system, absence, op))
    }

    /// As [`SystemUnderTest::serving`], if the answer depends on what happened in the run, such as the orders of an operator.
    #[must_use]
    pub fn serving_in_run(
        mut self,
        is_owed: impl Fn(&WholeRun<'_, S>, &Absence<'_>, &S::Op) -> bool + Send + Sync + 'static,
    ) -> SystemUnderTest<S> {
        self.evaluation.checks.push((SERVES, RunCheck::Serving(Box::new(is_owed))));
        self
    }

    /// As [`SystemUnderTest::serving`], for a system that needs any majority of its nodes.
    #[must_use]
    pub fn serving_with_a_majority(self) -> SystemUnderTest<S> {
        self.serving(|_, absence, _| absence.leaves_majority())
    }

    /// Sets the function that picks figures from the measures of a run, and adds predictions to them. It is not called if no request succeeded.
    #[must_use]
    pub fn reporting(
        mut self,
        figures: fn(&WholeRun<'_, S>, &Measures) -> Vec<Figure>,
    ) -> SystemUnderTest<S> {
        self.evaluation.measured_figures = Some(figures);
        self
    }

    /// Sets the function that measures the figures of a run. They follow those of the monitors.
    #[must_use]
    pub fn measured_by(mut self, measure: Measure<S>) -> SystemUnderTest<S> {
        self.evaluation.figures = Some(measure);
        self
    }

    /// Sets the former names of its checks, bugs, settings and points. Files that use them open with a warning.
    #[must_use]
    pub fn with_migrations(mut self, migrations: Migrations) -> SystemUnderTest<S> {
        self.migrations = migrations;
        self
    }

    /// Shows the doc comments of `T` in `list settings`, `new` and the schema. `T` is the type as which `[params]` is read.
    #[must_use]
    #[cfg(feature = "schema")]
    pub fn described_by<T: schemars::JsonSchema>(self) -> SystemUnderTest<S> {
        SystemUnderTest { settings_schema: Some(SettingsSchema::of::<T>()), ..self }
    }

    /// Adds an engine in addition to the kernel.
    #[must_use]
    pub fn engine<E: EngineFor<S> + Clone + Send + Sync + 'static>(
        mut self,
        engine: E,
    ) -> SystemUnderTest<S> {
        self.runners.add(&mut self.engines, engine);
        self
    }

    /// Declares that the kernel cannot run the system, because it is not a state machine. The first engine becomes the
    /// default. Random faults of a profile then exclude the kinds that this engine cannot inject.
    #[must_use]
    pub const fn without_kernel(mut self) -> SystemUnderTest<S> {
        self.engines.kernel = false;
        self
    }

    /// Sets the function that finds lost writes: acknowledged writes that reads after a given time no longer return. Bounds
    /// on losses need it. A [monitor](stormglass_core::monitor::Monitor::retractions) can add those that no read reveals.
    #[must_use]
    pub fn lost_writes_found_by(
        mut self,
        losses: impl Fn(&History<S::Op, S::Ret>, Time) -> BTreeSet<OperationId> + Send + Sync + 'static,
    ) -> SystemUnderTest<S> {
        self.evaluation.losses = Some(Box::new(losses));
        self
    }

    /// For a system with an operating system: `wrap` makes each run in the kernel, and can start it more than once.
    #[doc(hidden)]
    #[must_use]
    pub fn wrapping_runs(self, wrap: fn(Start) -> Box<dyn Simulation>) -> SystemUnderTest<S> {
        SystemUnderTest { wrap_runs: Some(wrap), ..self }
    }

    /// Hides the types of the system. The crate that calls this compiles the whole system.
    #[must_use]
    pub fn erased(self) -> AnySystem
    where
        S: Serialize + DeserializeOwned + Default,
        S::Op: Operations,
    {
        let mut system = self.erased_with(S::default, |configuration| {
            let system: S = configure(configuration.params, configuration.bug)?;
            Ok((configuration.versions_of(&system)?, system))
        });
        (system.bugs, system.settings, system.drawn_settings) =
            (S::bugs(), || to_table(&S::default()), || S::default().drawn_settings());
        system
    }

    /// As [`SystemUnderTest::erased`], for one given value, which may hold closures. It has no settings and no planted bugs.
    #[doc(hidden)]
    #[must_use]
    pub fn fixed(self, system: S) -> AnySystem
    where
        S::Op: Operations,
    {
        let usual = system.clone();
        let mut system = self.erased_with(
            move || usual.clone(),
            move |Configuration { params, bug, .. }| {
                if bug.is_none() && params.is_empty() {
                    return Ok((Vec::new(), system.clone()));
                }
                let problem = Problem::new(
                    bug.map_or("params", |_| "bug"),
                    "this system has no settings and no planted bugs",
                );
                Err(problem.help("use variables of the test, which its nodes capture"))
            },
        );
        // Plain tests are built without optimisation, and their smallest runs have a handful of events.
        system.extra_cost = 2_000;
        system
    }

    /// `configure` returns the other versions of the system, and the system itself.
    fn erased_with(
        self,
        usual: impl Fn() -> S + Send + Sync + 'static,
        configure: impl Fn(Configuration<'_>) -> Result<(Vec<(String, S)>, S), Problem> + Send + Sync + 'static,
    ) -> AnySystem
    where
        S::Op: Operations,
    {
        let tested = Arc::new(self);
        let shared = tested.clone();
        let configure =
            move |configuration: Configuration<'_>| -> Result<Arc<dyn ConfiguredSystem>, Problem> {
                let (versions, system) = configure(configuration)?;
                Ok(Arc::new(Configured { system, versions, tested: shared.clone() }))
            };
        let mut system = AnySystem::new(S::NAME, Arc::new(configure));
        (system.facts, system.roles, system.workload) = (Facts::of::<S>(), S::roles(), Some(S::Op::WORKLOAD));
        system.judges.clone_from(&tested.judge_names);
        system.migrations.clone_from(&tested.migrations);
        system.engines.clone_from(&tested.engines);
        (system.settings_schema, system.finds_losses) =
            (tested.settings_schema, tested.evaluation.losses.is_some());
        system.read_operation = Arc::new(Op::read_as::<S::Op>);
        system.checks = Arc::new(move || tested.checks_of(&usual()));
        system
    }
}

/// A linearizable key-value store, such as most consensus systems provide.
#[must_use]
pub fn linearizable_kv<S>() -> SystemUnderTest<S>
where
    S: System<Op = KvOp, Ret = KvRet>,
{
    SystemUnderTest::unjudged()
        .lost_writes_found_by(|history, _| crate::lost_writes::linearizable_kv_losses(history))
        .judged_by(
            "linearizable",
            "every operation takes effect at one moment between its invocation and its completion",
            is_linearizable,
        )
}

/// The judge of [`linearizable_kv`]. It is not generic over the system, so that the search is compiled only once.
pub fn is_linearizable(history: &History<KvOp, KvRet>) -> Verdict {
    linearizable(&KvModel, history)
}

impl<S: System<Op: Operations> + Serialize + DeserializeOwned + Default> From<SystemUnderTest<S>>
    for AnySystem
{
    fn from(system: SystemUnderTest<S>) -> AnySystem {
        system.erased()
    }
}

impl<S: System> SystemUnderTest<S> {
    fn checks_of(&self, system: &S) -> Vec<CheckInfo> {
        let mut checks = Vec::new();
        for judge in &self.judges {
            checks.push(CheckInfo { name: judge.name, about: judge.about });
        }
        for &(check, _) in &self.evaluation.checks {
            checks.push(check);
        }
        for monitor in &system.monitors() {
            checks.push(CheckInfo { name: monitor.name(), about: monitor.about() });
        }
        checks.extend([RECOVERS, AVAILABILITY, WITHIN_BOUNDS]);
        checks
    }
}

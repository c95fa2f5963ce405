//! A system with its judges of histories and its engines.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_availability::Measures;
use stormglass_core::bug::Bug;
use stormglass_core::facts::Facts;
use stormglass_core::figure::Figure;
use stormglass_core::history::{History, Operation, OperationId, Outcome};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::{Role, System};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_judges::vacuity;
use stormglass_linearizability::{KvModel, linearizable};
use stormglass_plan::configure::Configuration;

use stormglass_plan::configure::{SettingsSchema, configure, to_table};
use stormglass_plan::engine::EngineFor;
use stormglass_plan::operation::Op;
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::Operations;

mod fixed;

use crate::any_system::{AnySystem, ConfiguredSystem};
use crate::configured::Configured;
use crate::engines::{EngineSet, Runners};
use crate::evaluation::{Evaluation, Objective, RunCheck};
use crate::history::ClientHistory;
use crate::judge::{AVAILABILITY, CheckInfo, Judge, RECOVERS, WITHIN_BOUNDS};
use crate::judgement::Judgement;
use crate::migrations::Migrations;
use crate::serving::{Absence, SERVES};
use crate::whole_run::WholeRun;

pub use crate::lost_writes::lost_kv_writes;

type RunJudge<S> = fn(&WholeRun<'_, S>) -> Verdict;
type Measure<S> = fn(&WholeRun<'_, S>) -> Vec<Figure>;

/// A system with its judges and engines.
pub struct SystemUnderTest<S: System> {
    judges: Vec<Judge<S::Op, S::Ret>>,
    judge_names: Vec<&'static str>,
    evaluation: Arc<Evaluation<S>>,
    engines: EngineSet,
    migrations: Migrations,
    settings_schema: Option<SettingsSchema>,
    runners: Arc<Runners<S>>,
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
            evaluation: Arc::new(Evaluation::new()),
            migrations: Migrations::new(),
            settings_schema: None,
            engines: EngineSet::new(S::NAME),
            runners: Arc::default(),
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
        self.evaluation().checks.push((CheckInfo { name, about }, RunCheck::Whole(judge)));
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
        self.evaluation().checks.push((CheckInfo { name, about }, RunCheck::Partial(judge)));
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
        self.evaluation().checks.push((CheckInfo { name, about }, RunCheck::Recovery(objective)));
        self
    }

    /// Declares which checks still hold after faults have destroyed more data than the budget allows, such as a whole region. `holds` gets the
    /// name of a check. A violation of any other check is an expected loss if it does not also happen without the loss of data.
    #[must_use]
    pub fn promising_after_loss(mut self, holds: fn(&WholeRun<'_, S>, &str) -> bool) -> SystemUnderTest<S> {
        self.evaluation().holds_after_loss = Some(holds);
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
        self.evaluation().checks.push((SERVES, RunCheck::Serving(Box::new(is_owed))));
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
        self.evaluation().measured_figures = Some(figures);
        self
    }

    fn evaluation(&mut self) -> &mut Evaluation<S> {
        Arc::get_mut(&mut self.evaluation).expect("the system has not been configured yet")
    }

    /// Sets the function that measures the figures of a run. They follow those of the monitors.
    #[must_use]
    pub fn measured_by(mut self, measure: Measure<S>) -> SystemUnderTest<S> {
        self.evaluation().figures = Some(measure);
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
        let runners = Arc::get_mut(&mut self.runners).expect("the system has not been configured yet");
        runners.add(&mut self.engines, engine);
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
        self.evaluation().losses = Some(Box::new(losses));
        self
    }

    /// Converts the system to a trait object. The crate that calls this compiles the whole system.
    #[must_use]
    pub fn erased(self) -> Arc<dyn AnySystem>
    where
        S: Serialize + DeserializeOwned + Default,
        S::Op: Operations,
    {
        Arc::new(self)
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

impl<S> AnySystem for SystemUnderTest<S>
where
    S: System + Serialize + DeserializeOwned + Default,
    S::Op: Operations,
{
    fn name(&self) -> &'static str {
        S::NAME
    }

    fn facts(&self) -> Facts {
        Facts::of::<S>()
    }

    fn bugs(&self) -> &'static [Bug] {
        S::bugs()
    }

    fn roles(&self) -> &'static [Role] {
        S::roles()
    }

    fn workload(&self) -> &'static str {
        S::Op::WORKLOAD
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        self.settings_schema
    }

    fn settings(&self) -> toml::Table {
        to_table(&S::default())
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        S::default().drawn_settings()
    }

    fn checks(&self) -> Vec<CheckInfo> {
        self.checks_of(&S::default())
    }

    fn migrations(&self) -> Migrations {
        self.migrations.clone()
    }

    fn engines(&self) -> &EngineSet {
        &self.engines
    }

    fn configure(&self, configuration: Configuration<'_>) -> Result<Arc<dyn ConfiguredSystem>, Problem> {
        let system: S = configure(configuration.params, configuration.bug)?;
        Ok(Arc::new(Configured {
            versions: configuration.versions_of(&system)?,
            system,
            evaluation: self.evaluation.clone(),
            runners: self.runners.clone(),
        }))
    }

    fn read_operation(&self, op: &Op, path: &str) -> Result<Op, Problem> {
        op.read_as::<S::Op>(path)
    }

    fn judge(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict> {
        self.verdicts(history, wanted)
    }

    fn judges(&self) -> Vec<&'static str> {
        self.judge_names.clone()
    }

    fn finds_losses(&self) -> bool {
        self.evaluation.losses.is_some()
    }

    fn lost_writes(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId> {
        self.losses(history, settled)
    }

    fn writes_missing_in(&self, history: &dyn ClientHistory, span: Range<Time>) -> BTreeSet<OperationId> {
        self.missing(history, span)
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

    fn verdicts(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict> {
        let history = typed::<S>(history);
        verdicts(&self.judge_names, wanted, &|index| (self.judges[index].judge)(history))
    }

    fn missing(&self, history: &dyn ClientHistory, span: Range<Time>) -> BTreeSet<OperationId> {
        let Some(losses) = &self.evaluation.losses else { return BTreeSet::new() };
        let outcome = |one: &Operation<S::Op, S::Ret>| match one.completed {
            Some(completed) if completed.at < span.end => one.outcome.clone(),
            _ => Outcome::Info("it had not completed yet".into()),
        };
        losses(&typed::<S>(history).map(|one| one.op.clone(), outcome), span.start)
    }

    fn losses(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId> {
        let losses = self.evaluation.losses.as_ref();
        losses.map(|losses| losses(typed::<S>(history), settled)).unwrap_or_default()
    }
}

fn verdicts(names: &[&str], wanted: &dyn Fn(&str) -> bool, judge: &dyn Fn(usize) -> Verdict) -> Vec<Verdict> {
    (0..names.len())
        .filter(|&index| wanted(names[index]))
        .map(judge)
        .filter(|verdict| !verdict.is_ok())
        .collect()
}

/// The typed history of a run of this system.
fn typed<S: System>(history: &dyn ClientHistory) -> &History<S::Op, S::Ret> {
    history.as_any().downcast_ref().expect("a system only judges histories of its own runs")
}

//! Trait objects for a system, and for a system with its settings.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use stormglass_core::bug::Bug;
use stormglass_core::facts::Facts;
use stormglass_core::history::{History, OperationId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::random::Seed;
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;
use stormglass_plan::change::Change;
use stormglass_plan::configure::Configuration;
use stormglass_plan::configure::SettingsSchema;
use stormglass_plan::engine::Tracing;
use stormglass_plan::operation::Op;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;

use crate::engines::EngineSet;
use crate::history::{ClientHistory, HistoryCopier};
use crate::judge::CheckInfo;
use crate::migrations::Migrations;
use crate::simulation::{FinishedRun, Simulation};
use crate::vocabulary::Vocabulary;

/// A system under test with its judges and engines.
pub trait AnySystem: Send + Sync {
    /// The name in scenarios.
    fn name(&self) -> &'static str;

    /// What it states about itself.
    fn facts(&self) -> Facts {
        Facts::default()
    }

    /// Its planted bugs.
    fn bugs(&self) -> &'static [Bug];

    /// The roles that its nodes can have.
    fn roles(&self) -> &'static [Role];

    /// The kind of its operations, as in `[workload.kv]`.
    fn workload(&self) -> &'static str;

    /// Its default settings.
    fn settings(&self) -> toml::Table;

    /// The types and descriptions of its settings, if it declares them.
    fn settings_schema(&self) -> Option<SettingsSchema> {
        None
    }

    /// The settings that each seed draws if the scenario does not set them, assuming defaults for all others.
    fn drawn_settings(&self) -> Vec<DrawnSetting>;

    /// All its checks: judges of histories, monitors, and the checks that every system has.
    fn checks(&self) -> Vec<CheckInfo>;

    /// The former names of its checks, bugs, settings and points.
    fn migrations(&self) -> Migrations {
        Migrations::new()
    }

    /// The engines that can run it.
    fn engines(&self) -> &EngineSet;

    /// Creates the system with these settings and this planted bug.
    ///
    /// # Errors
    /// If the system has no such setting or bug.
    fn configure(&self, configuration: Configuration<'_>) -> Result<Arc<dyn ConfiguredSystem>, Problem>;

    /// Gives an operation of a saved plan its type. `path` is its place in the file.
    ///
    /// # Errors
    /// If this system has no such operation.
    fn read_operation(&self, op: &Op, path: &str) -> Result<Op, Problem>;

    /// Runs the judges whose names are `wanted`, and returns the verdicts that are not ok.
    fn judge(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict>;

    /// The names of the judges that [`AnySystem::judge`] runs.
    fn judges(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// Whether [`AnySystem::lost_writes`] can find lost writes.
    fn finds_losses(&self) -> bool;

    /// The acknowledged writes that were lost, according to reads after `settled`.
    fn lost_writes(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId>;

    /// The acknowledged writes that reads during this time show to be missing, whatever later reads return.
    fn writes_missing_in(&self, _history: &dyn ClientHistory, _span: Range<Time>) -> BTreeSet<OperationId> {
        BTreeSet::new()
    }

    /// A history as that of a key-value store, if it is one.
    #[doc(hidden)]
    fn key_values(&self, history: &dyn ClientHistory) -> Option<History<KvOp, KvRet>> {
        history.as_any().downcast_ref().cloned()
    }

    /// Whether an operation got an answer that refuses it, as a transfer does if the balance is too low.
    #[doc(hidden)]
    fn is_refused(&self, history: &dyn ClientHistory, id: OperationId) -> bool {
        crate::history::is_refused(history, id)
    }

    /// What a run costs beyond the usual, in events, when a failure is minimized.
    #[doc(hidden)]
    fn extra_cost(&self) -> u64 {
        0
    }

    /// The settings of a plan as its page shows them.
    #[doc(hidden)]
    fn shown_settings(&self, settings: &toml::Table) -> toml::Table {
        settings.clone()
    }

    /// The same settings, with the guarantees of ext4 on all hosts. `None` if they have them already, or the system has no such choice.
    #[doc(hidden)]
    fn settings_on_ext4(&self, _settings: &toml::Table) -> Option<toml::Table> {
        None
    }

    /// The last time that the settings of a plan name. The minimizer moves nothing before it.
    #[doc(hidden)]
    fn last_fixed_time(&self, _plan: &Plan) -> Option<Time> {
        None
    }

    /// These settings without the change of an operator that has this index in them, and that change; `None` if there is none.
    #[doc(hidden)]
    fn without_change(&self, _settings: &toml::Table, _index: usize) -> Option<(toml::Table, Change)> {
        None
    }

    /// Before a plan is saved, adds to its `params` what its run reads from outside the simulation. This may run the plan.
    ///
    /// # Errors
    /// If the settings of the plan are invalid.
    fn record_inputs(&self, _plan: &mut Plan) -> Result<(), Problem> {
        Ok(())
    }

    /// A warning if the [recorded inputs](AnySystem::record_inputs) of a saved plan have changed.
    fn changed_inputs(&self, _plan: &Plan) -> Option<String> {
        None
    }

    /// The terms in which the user has described the system of a plan.
    #[doc(hidden)]
    fn vocabulary(&self, _plan: &Plan) -> Vocabulary {
        Vocabulary::default()
    }

    /// Tells a finished run in the terms of its application, up to a time and without its faults. By default, it has no such story.
    #[doc(hidden)]
    fn story(&self, _run: &mut dyn Simulation, _until: Time) -> Vec<(Time, String)> {
        Vec::new()
    }

    /// Whether its operations are requests to the service, from which availability can be measured.
    #[doc(hidden)]
    fn has_requests(&self) -> bool {
        true
    }

    /// The checks that are assertions of the user, in addition to those that the facts of the system name.
    #[doc(hidden)]
    fn further_assertions(&self) -> Vec<&'static str> {
        Vec::new()
    }
}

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

    /// Whether the system promises that a check holds after the loss of data in a run that has exceeded its budget.
    fn holds_after_loss(&self, _plan: &Plan, _run: &FinishedRun, _check: &str) -> bool {
        false
    }

    /// Whether its simulations can be copied. Simulations of async functions cannot.
    fn copies(&self) -> bool;

    /// Whether its runs are [costly](stormglass_core::system::System::COSTLY).
    fn is_costly(&self) -> bool {
        false
    }

    /// What its system states about itself.
    fn facts(&self) -> Facts {
        let mut facts = Facts::default();
        (facts.is_costly, facts.can_be_copied) = (self.is_costly(), self.copies());
        facts
    }

    /// Whether a check measures how long clients wait.
    fn judges_waits(&self) -> bool {
        false
    }

    /// The roles that its nodes can have with these settings; `None` if it does not tell.
    fn roles(&self) -> Option<Vec<Role>> {
        None
    }

    /// The `buggify` points that plans can turn on with these settings.
    fn buggify_points(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// Whether it promises to recover after faults while `stopped` of `nodes` nodes have stopped permanently.
    fn promises_recovery(&self, nodes: usize, stopped: usize) -> bool;

    /// The time that it promises for this; `None` if it promises none, or does not tell.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        None
    }

    /// Whether its budget lets a fault destroy the data of any node of this plan.
    fn may_lose_a_copy(&self, _plan: &Plan) -> bool {
        true
    }

    /// The function that copies its histories to another thread; `None` if its runs stay on the thread of the caller.
    #[doc(hidden)]
    fn history_copier(&self) -> Option<HistoryCopier> {
        None
    }

    /// Starts a run in the kernel.
    fn start(&self, plan: &Arc<Plan>, tracing: Tracing) -> Box<dyn Simulation>;

    /// Runs a plan on an engine other than the kernel.
    ///
    /// # Panics
    /// If the system has no engine of this name.
    fn run_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing) -> FinishedRun;

    /// Whether runs on this engine can be observed and forked.
    fn can_probe(&self, _engine: &str) -> bool {
        false
    }

    /// As [`ConfiguredSystem::run_on`], with a probe, which has no effect without [`ConfiguredSystem::can_probe`].
    ///
    /// # Panics
    /// If the system has no engine of this name.
    fn run_probed_on(&self, engine: &str, plan: &Arc<Plan>, tracing: Tracing, _probe: Probe) -> FinishedRun {
        self.run_on(engine, plan, tracing)
    }
}

//! A system that is one given value, instead of being read from the settings of a scenario.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use crate::migrations::Migrations;
use crate::vocabulary::Vocabulary;
use stormglass_core::facts::Facts;
use stormglass_core::history::OperationId;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::time::Time;
use stormglass_plan::change::Change;
use stormglass_plan::configure::{Configuration, SettingsSchema};

use stormglass_plan::operation::Op;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::Operations;

use super::SystemUnderTest;
use crate::configured::Configured;
use crate::{AnySystem, CheckInfo, ClientHistory, ConfiguredSystem, EngineSet};

struct Fixed<S: System> {
    system: S,
    tested: SystemUnderTest<S>,
}

impl<S: System<Op: Operations>> SystemUnderTest<S> {
    /// As [`SystemUnderTest::erased`], for a system that holds closures. It has no settings and no planted bugs.
    #[doc(hidden)]
    #[must_use]
    pub fn fixed(self, system: S) -> Arc<dyn AnySystem> {
        Arc::new(Fixed { system, tested: self })
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System<Op: Operations>> AnySystem for Fixed<S> {
    fn name(&self) -> &'static str {
        S::NAME
    }

    fn facts(&self) -> Facts {
        Facts::of::<S>()
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn roles(&self) -> &'static [Role] {
        S::roles()
    }

    fn workload(&self) -> &'static str {
        S::Op::WORKLOAD
    }

    fn settings(&self) -> toml::Table {
        toml::Table::new()
    }

    fn shown_settings(&self, settings: &toml::Table) -> toml::Table {
        settings.clone()
    }

    fn settings_on_ext4(&self, _: &toml::Table) -> Option<toml::Table> {
        None
    }

    fn last_fixed_time(&self, _: &Plan) -> Option<Time> {
        None
    }

    fn without_change(&self, _settings: &toml::Table, _index: usize) -> Option<(toml::Table, Change)> {
        None
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    fn checks(&self) -> Vec<CheckInfo> {
        self.tested.checks_of(&self.system)
    }

    fn engines(&self) -> &EngineSet {
        &self.tested.engines
    }

    fn configure(
        &self,
        Configuration { params, bug, .. }: Configuration<'_>,
    ) -> Result<Arc<dyn ConfiguredSystem>, Problem> {
        if bug.is_some() || !params.is_empty() {
            let problem = Problem::new(
                bug.map_or("params", |_| "bug"),
                "this system has no settings and no planted bugs",
            );
            return Err(problem.help("use variables of the test, which its nodes capture"));
        }
        let (evaluation, runners) = (self.tested.evaluation.clone(), self.tested.runners.clone());
        Ok(Arc::new(Configured { system: self.system.clone(), versions: Vec::new(), evaluation, runners }))
    }

    fn read_operation(&self, op: &Op, path: &str) -> Result<Op, Problem> {
        op.read_as::<S::Op>(path)
    }

    fn judge(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict> {
        self.tested.verdicts(history, wanted)
    }

    fn judges(&self) -> Vec<&'static str> {
        self.tested.judge_names.clone()
    }

    /// Plain tests are built without optimisation, and their smallest runs have a handful of events.
    fn extra_cost(&self) -> u64 {
        2_000
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        None
    }

    fn migrations(&self) -> Migrations {
        self.tested.migrations.clone()
    }

    fn record_inputs(&self, _plan: &mut Plan) -> Result<(), Problem> {
        Ok(())
    }

    fn changed_inputs(&self, _plan: &Plan) -> Option<String> {
        None
    }

    fn vocabulary(&self, _plan: &Plan) -> Vocabulary {
        Vocabulary::default()
    }

    fn story(&self, _run: &mut dyn crate::Simulation, _until: Time) -> Vec<(Time, String)> {
        Vec::new()
    }

    fn has_requests(&self) -> bool {
        true
    }

    fn further_assertions(&self) -> Vec<&'static str> {
        Vec::new()
    }

    fn writes_missing_in(&self, history: &dyn ClientHistory, span: Range<Time>) -> BTreeSet<OperationId> {
        self.tested.missing(history, span)
    }

    fn key_values(&self, history: &dyn ClientHistory) -> Option<History<KvOp, KvRet>> {
        history.as_any().downcast_ref().cloned()
    }

    fn is_refused(&self, history: &dyn ClientHistory, id: OperationId) -> bool {
        crate::history::is_refused(history, id)
    }

    fn finds_losses(&self) -> bool {
        self.tested.evaluation.losses.is_some()
    }

    fn lost_writes(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId> {
        self.tested.losses(history, settled)
    }
}

//! A system under test without its types, before a scenario or a plan gives it settings.

use std::sync::Arc;

use stormglass_core::bug::Bug;
use stormglass_core::facts::Facts;
use stormglass_core::history::{History, OperationId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::Role;
use stormglass_plan::configure::{Configuration, SettingsSchema};
use stormglass_plan::operation::Op;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;

use crate::configured::ConfiguredSystem;
use crate::engines::EngineSet;
use crate::history::{ClientHistory, is_refused};
use crate::judge::CheckInfo;
use crate::migrations::Migrations;

type Configure = dyn Fn(Configuration<'_>) -> Result<Arc<dyn ConfiguredSystem>, Problem> + Send + Sync;
type ReadOperation = dyn Fn(&Op, &str) -> Result<Op, Problem> + Send + Sync;
type KeyValues = fn(&dyn ClientHistory) -> Option<History<KvOp, KvRet>>;

/// What is known about a system under test, and how to configure it. To change a part of it, assign the field.
#[derive(Clone)]
pub struct AnySystem {
    /// The name in scenarios.
    pub name: &'static str,
    /// What it states about itself.
    pub facts: Facts,
    /// Its planted bugs.
    pub bugs: &'static [Bug],
    /// The roles that its nodes can have.
    pub roles: &'static [Role],
    /// The kind of its operations, as in `[workload.kv]`; `None` if it has no clients.
    pub workload: Option<&'static str>,
    /// Its default settings.
    pub settings: fn() -> toml::Table,
    /// The types and descriptions of its settings, if it declares them.
    pub settings_schema: Option<SettingsSchema>,
    /// The settings that each seed draws if the scenario does not set them, assuming defaults for all others.
    pub drawn_settings: fn() -> Vec<DrawnSetting>,
    /// All its checks: judges of histories, monitors, and the checks that every system has.
    pub checks: Arc<dyn Fn() -> Vec<CheckInfo> + Send + Sync>,
    /// The names of the judges of histories among them.
    pub judges: Vec<&'static str>,
    /// The checks that are assertions of the user, in addition to those that its facts name.
    pub further_assertions: Vec<&'static str>,
    /// The former names of its checks, bugs, settings and points.
    pub migrations: Migrations,
    /// The engines that can run it.
    pub engines: EngineSet,
    /// Whether it can find the acknowledged writes that were lost.
    pub finds_losses: bool,
    /// Whether its operations are requests to the service, from which availability can be measured.
    pub has_requests: bool,
    /// What a run costs beyond the usual, in events, when a failure is minimized.
    pub extra_cost: u64,
    /// Completes a scenario, or rejects one that has no meaning for it.
    pub fit_scenario: fn(&mut Scenario) -> Result<(), Problem>,
    /// Creates the system with these settings and this planted bug.
    pub configure: Arc<Configure>,
    /// Gives an operation of a saved plan its type. The text is its place in the file.
    pub read_operation: Arc<ReadOperation>,
    /// A history as that of a key-value store, if it is one.
    pub key_values: KeyValues,
    /// Whether an operation got an answer that refuses it, as a transfer does if the balance is too low.
    pub is_refused: fn(&dyn ClientHistory, OperationId) -> bool,
}

impl AnySystem {
    /// A system that has no settings, checks or clients.
    #[must_use]
    pub fn new(name: &'static str, configure: Arc<Configure>) -> AnySystem {
        AnySystem {
            name,
            facts: Facts::default(),
            bugs: &[],
            roles: &[],
            workload: None,
            settings: toml::Table::new,
            settings_schema: None,
            drawn_settings: Vec::new,
            checks: Arc::new(Vec::new),
            judges: Vec::new(),
            further_assertions: Vec::new(),
            migrations: Migrations::new(),
            engines: EngineSet::new(name),
            finds_losses: false,
            has_requests: true,
            extra_cost: 0,
            fit_scenario: |_| Ok(()),
            configure,
            read_operation: Arc::new(|op, _| Ok(op.clone())),
            key_values: |history| history.as_any().downcast_ref().cloned(),
            is_refused,
        }
    }

    /// Its default settings.
    #[must_use]
    pub fn settings(&self) -> toml::Table {
        (self.settings)()
    }

    /// The settings that each seed draws.
    #[must_use]
    pub fn drawn_settings(&self) -> Vec<DrawnSetting> {
        (self.drawn_settings)()
    }

    /// All its checks.
    #[must_use]
    pub fn checks(&self) -> Vec<CheckInfo> {
        (self.checks)()
    }

    /// The system with these settings and this planted bug.
    ///
    /// # Errors
    /// If it has no such setting or bug.
    pub fn configure(&self, configuration: Configuration<'_>) -> Result<Arc<dyn ConfiguredSystem>, Problem> {
        (self.configure)(configuration)
    }

    /// An operation of a saved plan with its type.
    ///
    /// # Errors
    /// If the system has no such operation.
    pub fn read_operation(&self, op: &Op, path: &str) -> Result<Op, Problem> {
        (self.read_operation)(op, path)
    }
}

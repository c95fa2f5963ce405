//! The system as a registry holds it.

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use stormglass_core::bug::Bug;
use stormglass_core::disk::Disk;
use stormglass_core::facts::Facts;
use stormglass_core::history::{History, OperationId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_core::trace::Record;
use stormglass_core::verdict::Verdict;
use stormglass_explore::internal::RealFiles;
use stormglass_explore::{Case, Regression, Subject};
use stormglass_files::internal::variables;
use stormglass_files::programs::{SYSTEM, Settings, last_change, outline, workload_name};
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::change::Change;
use stormglass_plan::configure::SettingsSchema;
use stormglass_plan::operation::Op;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Workload;
use stormglass_subject::internal::vocabulary::Vocabulary;
use stormglass_subject::{
    AnySystem, CheckInfo, ClientHistory, ConfiguredSystem, Detail, EngineSet, Migrations,
};

use super::client_death::keep_clients_alive;
use super::programs::Programs;
use super::{inputs, set_up, vocabulary};
use crate::requirement::{PLATFORM, Requirement};
use crate::system::checks::monitors::LIMITS;
use crate::system::checks::workloads::{judged, key_values};
use crate::system::host::files_read::FilesRead;
use crate::system::settings::promises::Promises;
use crate::system::settings::system::SystemSettings;
use crate::system::workloads::draw::EVENTUAL;
use crate::system::workloads::kind::{WORKLOAD, WorkloadKind};
use crate::system::workloads::operation::{Answer, Operation};

/// The system `programs`, for a registry. The workload of a scenario decides which checks judge its clients.
#[must_use]
pub fn subject() -> Box<dyn Subject> {
    Box::new(AnyWorkload)
}

/// Tests whether this computer can run programs.
#[must_use]
pub fn requirements() -> Vec<Requirement> {
    let of_model = stormglass_linux::requirements().into_iter().filter(|it| it.name != PLATFORM);
    let of_model = of_model.map(|it| Requirement { name: it.name, missing: it.missing });
    [Requirement { name: PLATFORM, missing: None }].into_iter().chain(of_model).collect()
}

/// Copies the files on the disk of a node into an empty folder: `data/…` and `var/…`.
///
/// # Errors
/// If a file cannot be written.
pub fn save_files(disk: &Disk, folder: &Path) -> io::Result<()> {
    stormglass_linux::save_files(disk, folder)
}

/// Passes each scenario and plan to a system with the judges of its workload.
struct AnyWorkload;

impl AnyWorkload {
    fn with(promises: &Promises) -> Box<dyn Subject> {
        let system: Arc<dyn AnySystem> =
            Arc::new(WithRealFiles(judged::<Programs>(promises).erased(), promises.workload));
        system.into()
    }

    /// Invalid settings are reported when the system is configured.
    fn with_settings(params: &toml::Table) -> Box<dyn Subject> {
        let promises = Settings::read(params).and_then(|settings| Promises::new(&settings));
        AnyWorkload::with(&promises.unwrap_or_default())
    }

    fn for_plan(source: &Source) -> Box<dyn Subject> {
        let plan: toml::Table = source.text.parse().unwrap_or_default();
        let mut params = plan.get("params").and_then(toml::Value::as_table).unwrap_or(&plan).clone();
        // A missing variable is reported when the plan is read.
        _ = variables::resolve(&mut params);
        AnyWorkload::with_settings(&params)
    }
}

#[deny(clippy::missing_trait_methods)]
impl Subject for AnyWorkload {
    fn real_files(&self) -> Option<&'static dyn RealFiles> {
        Some(&FilesRead)
    }

    fn name(&self) -> &'static str {
        SYSTEM
    }

    fn facts(&self) -> Facts {
        Facts::of::<Programs>()
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn workload(&self) -> Option<&'static str> {
        Some("kv")
    }

    fn roles(&self) -> Vec<&'static str> {
        AnyWorkload::with(&Promises::default()).roles()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        AnyWorkload::with(&Promises::default()).drawn_settings()
    }

    fn migrations(&self) -> Migrations {
        AnyWorkload::with(&Promises::default()).migrations()
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        #[cfg(feature = "scenarios")]
        return Some(SettingsSchema::of::<Settings>());
        #[cfg(not(feature = "scenarios"))]
        None
    }

    fn settings(&self) -> toml::Table {
        AnyWorkload::with(&Promises::default()).settings()
    }

    fn checks(&self) -> Vec<CheckInfo> {
        let mut all = AnyWorkload::with(&Promises::default()).checks();
        for check in
            Promises::of_every_kind().iter().flat_map(|promises| AnyWorkload::with(promises).checks())
        {
            if all.iter().all(|known| known.name != check.name) {
                all.push(check);
            }
        }
        all
    }

    fn case(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem> {
        let mut scenario = scenario.clone();
        if let Some(workload) = &mut scenario.workload {
            let name = workload_name(workload)?;
            if name != "kv" {
                scenario.params.insert(WORKLOAD.to_owned(), name.into());
            }
        }
        if let Some(Workload::Bank(bank)) = &scenario.workload {
            scenario
                .params
                .insert("accounts".to_owned(), i64::try_from(bank.accounts).unwrap_or(i64::MAX).into());
        }
        let promises = Settings::read(&scenario.params).and_then(|settings| Promises::new(&settings));
        if promises.is_ok_and(|it| it.shares_state || it.workload == WorkloadKind::Commands) {
            set_up::complete(&mut scenario)?;
        } else {
            set_up::fit_to_patterns(&mut scenario)?;
        }
        keep_clients_alive(&mut scenario)?;
        if let (Some(Workload::Custom(table)), Some(toml::Value::Boolean(true))) =
            (&mut scenario.workload, scenario.params.get(EVENTUAL))
        {
            table.insert(EVENTUAL.to_owned(), true.into());
        }
        AnyWorkload::with_settings(&scenario.params).case(&scenario)
    }

    fn saved_case(&self, source: &Source) -> Result<Box<dyn Case>, Diagnostics> {
        AnyWorkload::for_plan(source).saved_case(source)
    }

    fn regression(&self, source: &Source) -> Result<Regression, Diagnostics> {
        AnyWorkload::for_plan(source).regression(source)
    }
}

/// Adds to the system of one workload what follows from its use of real files and its logs.
struct WithRealFiles(Arc<dyn AnySystem>, WorkloadKind);

#[deny(clippy::missing_trait_methods)]
impl AnySystem for WithRealFiles {
    /// An error of `serde` has lost its place, so invalid settings are read again directly.
    fn configure(
        &self,
        params: &toml::Table,
        bug: Option<&str>,
    ) -> Result<Arc<dyn ConfiguredSystem>, Problem> {
        let with_place = |problem| SystemSettings::read(params).err().unwrap_or(problem);
        self.0.configure(params, bug).map_err(with_place)
    }

    fn detail<'r>(&self, record: &'r Record) -> Detail<'r> {
        super::compat::detail(record)
    }

    fn shown_settings(&self, settings: &toml::Table) -> toml::Table {
        outline(settings)
    }

    fn settings_on_ext4(&self, settings: &toml::Table) -> Option<toml::Table> {
        let mut changed = settings.clone();
        for (_, group) in changed.get_mut("program")?.as_table_mut()? {
            group.as_table_mut()?.insert("file-system".to_owned(), "ext4".into());
        }
        (changed != *settings).then_some(changed)
    }

    fn last_fixed_time(&self, plan: &Plan) -> Option<Time> {
        last_change(plan)
    }

    fn without_change(&self, settings: &toml::Table, index: usize) -> Option<(toml::Table, Change)> {
        let mut settings = settings.clone();
        let changes = settings.get_mut("change")?.as_array_mut().filter(|changes| index < changes.len())?;
        let change = changes.remove(index).try_into().ok()?;
        Some((settings, change))
    }

    fn record_inputs(&self, plan: &mut Plan) -> Result<(), Problem> {
        inputs::record(Programs::read(&plan.params)?, plan);
        Ok(())
    }

    fn changed_inputs(&self, plan: &Plan) -> Option<String> {
        inputs::differences(&SystemSettings::read(&plan.params).ok()?, plan)
    }

    fn vocabulary(&self, plan: &Plan) -> Vocabulary {
        vocabulary::of(plan).unwrap_or_default()
    }

    fn has_requests(&self) -> bool {
        self.1 != WorkloadKind::Commands
    }

    /// Every run has limits, so their monitor is no check of this system.
    fn checks(&self) -> Vec<CheckInfo> {
        self.0.checks().into_iter().filter(|check| check.name != LIMITS).collect()
    }

    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn facts(&self) -> Facts {
        Facts::of::<Programs>()
    }

    fn bugs(&self) -> &'static [Bug] {
        self.0.bugs()
    }

    fn roles(&self) -> &'static [Role] {
        self.0.roles()
    }

    fn workload(&self) -> &'static str {
        self.0.workload()
    }

    fn settings(&self) -> toml::Table {
        self.0.settings()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.0.drawn_settings()
    }

    fn engines(&self) -> &EngineSet {
        self.0.engines()
    }

    fn read_operation(&self, op: &Op, path: &str) -> Result<Op, Problem> {
        let op = self.0.read_operation(op, path)?;
        match op.get::<Operation>().workload() == self.1 {
            true => Ok(op),
            false => Err(Problem::new(
                path,
                format!("`{op}` is no operation of the workload in `params.workload`"),
            )),
        }
    }

    fn judge(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict> {
        self.0.judge(history, wanted)
    }

    fn judges(&self) -> Vec<&'static str> {
        self.0.judges()
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        self.0.settings_schema()
    }

    fn migrations(&self) -> Migrations {
        self.0.migrations()
    }

    fn extra_cost(&self) -> u64 {
        self.0.extra_cost()
    }

    fn writes_missing_in(&self, history: &dyn ClientHistory, span: Range<Time>) -> BTreeSet<OperationId> {
        self.0.writes_missing_in(history, span)
    }

    fn is_refused(&self, history: &dyn ClientHistory, id: OperationId) -> bool {
        let history = history.as_any().downcast_ref::<History<Operation, Answer>>();
        history.and_then(|it| it.operation(id).outcome.ok()).is_some_and(Answer::is_refusal)
    }

    fn key_values(&self, history: &dyn ClientHistory) -> Option<History<KvOp, KvRet>> {
        key_values(history.as_any().downcast_ref()?)
    }

    fn finds_losses(&self) -> bool {
        self.0.finds_losses()
    }

    fn lost_writes(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId> {
        self.0.lost_writes(history, settled)
    }
}

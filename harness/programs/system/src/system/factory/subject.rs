//! The system as a registry holds it.

use std::borrow::Cow;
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
use stormglass_core::verdict::Verdict;
use stormglass_explore::real_files::RealFiles;
use stormglass_explore::survey::with_survey;
use stormglass_explore::{Case, Regression, Subject};
use stormglass_files::programs::{SYSTEM, Settings, last_change, outline, workload_name};
use stormglass_files::{Diagnostics, Source, variables};
use stormglass_kernel::{Director, MonitoredRun};
use stormglass_plan::change::Change;
use stormglass_plan::configure::{Configuration, SettingsSchema};
use stormglass_plan::operation::Op;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::secrets;
use stormglass_plan::workload::Workload;
use stormglass_subject::vocabulary::Vocabulary;
use stormglass_subject::{
    AnySystem, CheckInfo, ClientHistory, ConfiguredSystem, EngineSet, Migrations, Simulation,
};

use super::client_death::keep_clients_alive;
use super::programs::Programs;
use super::rewinding::{Rewinding, RewindingSystem};
use super::{inputs, set_up, vocabulary};
use crate::requirement::{PLATFORM, Requirement};
use crate::system::checks::closures;
use crate::system::checks::monitors::LIMITS;
use crate::system::checks::workloads::{judged, key_values, with_judges_of};
use crate::system::host::files_read::FilesRead;
use crate::system::settings::promises::Promises;
use crate::system::settings::system::SystemSettings;
use crate::system::settings::test::TestCode;
use crate::system::survey::observed::Observed;
use crate::system::survey::{Notes, StackSurvey, story};
use crate::system::workloads::draw::EVENTUAL;
use crate::system::workloads::kind::{WORKLOAD, WorkloadKind};
use crate::system::workloads::operation::{Answer, Operation};

/// The system `programs`, for a registry. The workload of a scenario decides which checks judge its clients.
#[must_use]
pub fn subject() -> Box<dyn Subject> {
    Box::new(AnyWorkload(None))
}

/// The same for the test in Rust with this name. The workload of its scenario must come from `workload_of_test`.
#[must_use]
pub fn subject_of_test(name: &str, code: TestCode) -> Box<dyn Subject> {
    Box::new(AnyWorkload(Some(Test { name: name.to_owned(), code: code.register(name) })))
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
struct AnyWorkload(Option<Test>);

#[derive(Clone)]
struct Test {
    name: String,
    code: Arc<TestCode>,
}

/// The settings with the present name of their test, if they have one. It may have been renamed since a plan was saved.
fn for_test<'p>(test: Option<&Test>, params: &'p toml::Table) -> Cow<'p, toml::Table> {
    let mut params = Cow::Borrowed(params);
    if let Some(test) = test {
        params.to_mut().insert("test".to_owned(), test.name.clone().into());
    }
    params
}

impl AnyWorkload {
    fn with(&self, promises: &Promises) -> Box<dyn Subject> {
        let system = self
            .0
            .iter()
            .fold(judged::<Programs>(promises), |system, test| with_judges_of(&test.code, system));
        let system: Arc<dyn AnySystem> =
            Arc::new(WithRealFiles(system.erased(), promises.workload, self.0.clone()));
        system.into()
    }

    /// Invalid settings are reported when the system is configured.
    fn with_settings(&self, params: &toml::Table) -> Box<dyn Subject> {
        let promises = Settings::read(params).and_then(|settings| Promises::new(&settings));
        self.with(&promises.unwrap_or_default())
    }

    fn for_plan(&self, source: &Source) -> Box<dyn Subject> {
        let plan: toml::Table = source.text.parse().unwrap_or_default();
        let mut params = plan.get("params").and_then(toml::Value::as_table).unwrap_or(&plan).clone();
        // A missing variable is reported when the plan is read.
        _ = variables::resolve(&mut params);
        self.with_settings(&params)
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
        self.with(&Promises::default()).roles()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.with(&Promises::default()).drawn_settings()
    }

    fn migrations(&self) -> Migrations {
        self.with(&Promises::default()).migrations()
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        #[cfg(feature = "scenarios")]
        return Some(SettingsSchema::of::<Settings>());
        #[cfg(not(feature = "scenarios"))]
        None
    }

    fn settings(&self) -> toml::Table {
        self.with(&Promises::default()).settings()
    }

    fn checks(&self) -> Vec<CheckInfo> {
        let mut all = self.with(&Promises::default()).checks();
        for check in Promises::of_every_kind().iter().flat_map(|promises| self.with(promises).checks()) {
            if all.iter().all(|known| known.name != check.name) {
                all.push(check);
            }
        }
        all
    }

    fn case(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem> {
        let mut scenario = scenario.clone();
        scenario.params = for_test(self.0.as_ref(), &scenario.params).into_owned();
        if let Some(workload) = &mut scenario.workload {
            let name = if self.0.is_some() { "test" } else { workload_name(workload)? };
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
        let mut notes = Notes::default();
        if promises.is_ok_and(|it| it.shares_state || it.workload == WorkloadKind::Commands) {
            notes = set_up::complete(&mut scenario)?;
        } else {
            set_up::fit_to_patterns(&mut scenario)?;
        }
        keep_clients_alive(&mut scenario)?;
        if let (Some(Workload::Custom(table)), Some(toml::Value::Boolean(true))) =
            (&mut scenario.workload, scenario.params.get(EVENTUAL))
        {
            table.insert(EVENTUAL.to_owned(), true.into());
        }
        let subject = self.with_settings(&scenario.params);
        // Tools read the names of checks, and a variable may switch on a bug that has the same name.
        subject.checks().iter().for_each(|check| secrets::add_public(check.name));
        let case = subject.case(&scenario)?;
        let settings = Settings::read(&scenario.params)?;
        if settings.set_up.stack.is_none() && notes.gaps.is_empty() {
            return Ok(case);
        }
        let mut warnings = notes.gaps.clone();
        // An experiment has phases of its own.
        let has_survey = settings.stack.is_some() && settings.change.is_empty() && scenario.faults.is_empty();
        if settings.stack.is_some() && !has_survey {
            warnings.push(
                "there is no resilience report, because the scenario has faults or changes at fixed times"
                    .to_owned(),
            );
        }
        Ok(with_survey(case, has_survey.then(|| Box::new(StackSurvey::new(observe, notes)) as _), &warnings))
    }

    fn saved_case(&self, source: &Source) -> Result<Box<dyn Case>, Diagnostics> {
        self.for_plan(source).saved_case(source)
    }

    fn regression(&self, source: &Source) -> Result<Regression, Diagnostics> {
        self.for_plan(source).regression(source)
    }
}

fn observe(run: &mut dyn Simulation) -> Option<Observed> {
    let fault = run.injected_faults().iter().find(|it| !it.on.is_empty());
    let fault = (fault.map(|it| it.at), fault.iter().flat_map(|it| &it.on).copied().collect());
    let run =
        run.as_any_mut()?.downcast_mut::<Rewinding>()?.expose()?.downcast_mut::<MonitoredRun<Programs>>()?;
    Observed::of(&mut Director::<Programs>::of(run.world_mut()), fault)
}

/// Adds to the system of one workload what follows from its use of real files and its logs.
struct WithRealFiles(Arc<dyn AnySystem>, WorkloadKind, Option<Test>);

#[deny(clippy::missing_trait_methods)]
impl AnySystem for WithRealFiles {
    /// An error of `serde` has lost its place, so invalid settings are read again directly.
    fn configure(&self, configuration: Configuration<'_>) -> Result<Arc<dyn ConfiguredSystem>, Problem> {
        let params = &*for_test(self.2.as_ref(), configuration.params);
        let with_place = |problem| SystemSettings::read(params).err().unwrap_or(problem);
        Ok(Arc::new(RewindingSystem(
            self.0.configure(Configuration { params, ..configuration }).map_err(with_place)?,
        )))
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
        inputs::record(Programs::read(&for_test(self.2.as_ref(), &plan.params))?, plan);
        Ok(())
    }

    fn changed_inputs(&self, plan: &Plan) -> Option<String> {
        inputs::differences(&SystemSettings::read(&for_test(self.2.as_ref(), &plan.params)).ok()?, plan)
    }

    fn vocabulary(&self, plan: &Plan) -> Vocabulary {
        vocabulary::of(plan).unwrap_or_default()
    }

    fn story(&self, run: &mut dyn Simulation, until: Time) -> Vec<(Time, String)> {
        observe(run).map(|it| story::of_run(&it, until)).unwrap_or_default()
    }

    fn has_requests(&self) -> bool {
        !matches!(self.1, WorkloadKind::Commands | WorkloadKind::Stack)
    }

    /// Every run has limits, so their monitor is no check of this system.
    fn checks(&self) -> Vec<CheckInfo> {
        let of_test = self.2.iter().flat_map(|test| closures::monitors::<Programs>(&test.code));
        let of_test = of_test.map(|monitor| CheckInfo { name: monitor.name(), about: monitor.about() });
        self.0.checks().into_iter().filter(|check| check.name != LIMITS).chain(of_test).collect()
    }

    fn further_assertions(&self) -> Vec<&'static str> {
        let Some(Test { code, .. }) = &self.2 else { return Vec::new() };
        let judges = code.judges.iter().map(|&(name, _)| name).filter(|&name| name != "linearizable");
        closures::monitors::<Programs>(code).iter().map(|monitor| monitor.name()).chain(judges).collect()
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
        let own = op.get::<Operation>().workload();
        match own == self.1 || (own, self.1) == (WorkloadKind::Stack, WorkloadKind::Commands) {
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

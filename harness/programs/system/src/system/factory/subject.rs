//! The system as a registry holds it.

use std::borrow::Cow;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::thread::{Builder, JoinHandle};

use stormglass_core::disk::Disk;
use stormglass_core::history::History;
use stormglass_core::id::Address;
use stormglass_core::time::Time;
use stormglass_core::verdict::Violation;
use stormglass_linux::closures::TaskEvent;
use stormglass_subject::FinishedRun;

use stormglass_explore::controls::{Accusation, Failing, Ruling};
use stormglass_explore::real_files::RealFiles;
use stormglass_explore::{Adapted, RealPrograms, Subject};
use stormglass_files::programs::{Settings, last_change, outline, workload_name};
use stormglass_files::{Source, variables};
use stormglass_kernel::{Director, MonitoredRun};
use stormglass_plan::change::Change;
use stormglass_plan::configure::Configuration;
use stormglass_plan::operation::Op;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::secrets;
use stormglass_plan::workload::Workload;
use stormglass_subject::vocabulary::Vocabulary;
use stormglass_subject::{AnySystem, CheckInfo, Simulation};

use super::client_death::keep_clients_alive;
use super::programs::Programs;
use super::rewinding::Rewinding;
use super::{inputs, set_up, vocabulary};
use crate::requirement::{PLATFORM, Requirement};
use crate::system::checks::closures;
use crate::system::checks::monitors::LIMITS;
use crate::system::checks::workloads::{judged, key_values, with_judges_of};
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::files_read::FilesRead;
use crate::system::races;
use crate::system::settings::promises::Promises;
use crate::system::settings::system::SystemSettings;
use crate::system::settings::test::TestCode;
use crate::system::survey::observed::Observed;
use crate::system::survey::{Notes, StackSurvey, controls, story};
use crate::system::workloads::draw::EVENTUAL;
use crate::system::workloads::kind::{WORKLOAD, WorkloadKind};
use crate::system::workloads::operation::{Answer, Operation};

/// The system `programs`, for a registry. The workload of a scenario decides which checks judge its clients.
#[must_use]
pub fn subject() -> Subject {
    Tested(None).listed()
}

/// The same for the test in Rust with this name. The workload of its scenario must come from `workload_of_test`.
#[must_use]
pub fn subject_of_test(name: &str, code: TestCode) -> Subject {
    Tested(Some(Test { name: name.to_owned(), code: code.register(name) })).listed()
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

/// The test in Rust whose closures the programs run, if there is one.
#[derive(Clone)]
struct Tested(Option<Test>);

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

impl Tested {
    /// The system with the checks of every workload.
    fn listed(&self) -> Subject {
        let (mut system, tested) = (self.system(&Promises::default()), self.clone());
        #[cfg(feature = "scenarios")]
        {
            system.settings_schema = Some(stormglass_plan::configure::SettingsSchema::of::<Settings>());
        }
        system.workload = Some("kv");
        system.checks = Arc::new(move || {
            let mut all = tested.system(&Promises::default()).checks();
            for check in
                Promises::of_every_kind().iter().flat_map(|promises| tested.system(promises).checks())
            {
                if all.iter().all(|known| known.name != check.name) {
                    all.push(check);
                }
            }
            all
        });
        Subject { system: Arc::new(system), programs: Arc::new(self.clone()) }
    }

    /// The system with the judges of one workload. Invalid settings are reported when it is configured.
    fn with_settings(&self, params: &toml::Table) -> Subject {
        let promises = Settings::read(params).and_then(|settings| Promises::new(&settings));
        Subject {
            system: Arc::new(self.system(&promises.unwrap_or_default())),
            programs: Arc::new(self.clone()),
        }
    }

    fn system(&self, promises: &Promises) -> AnySystem {
        let tested = self
            .0
            .iter()
            .fold(judged::<Programs>(promises), |system, test| with_judges_of(&test.code, system));
        let mut system = tested.wrapping_runs(Rewinding::wrap).erased();
        let AnySystem { configure, checks, read_operation, .. } = system.clone();
        let (test, workload) = (self.0.clone(), promises.workload);
        system.configure = Arc::new(move |configuration| {
            let params = &*for_test(test.as_ref(), configuration.params);
            // An error of `serde` has lost its place, so invalid settings are read again directly.
            configure(Configuration { params, ..configuration })
                .map_err(|problem| SystemSettings::read(params).err().unwrap_or(problem))
        });
        let monitors = self.0.iter().flat_map(|test| closures::monitors::<Programs>(&test.code));
        let of_test = Vec::from_iter(
            monitors.map(|monitor| CheckInfo { name: monitor.name(), about: monitor.about() }),
        );
        let judges = self.0.iter().flat_map(|test| &test.code.judges).map(|&(name, _)| name);
        system.further_assertions =
            of_test.iter().map(|it| it.name).chain(judges.filter(|&name| name != "linearizable")).collect();
        // Every run has limits, so their monitor is no check of this system.
        system.checks = Arc::new(move || {
            checks().into_iter().filter(|check| check.name != LIMITS).chain(of_test.clone()).collect()
        });
        system.read_operation =
            Arc::new(move |op, path| of_workload(read_operation(op, path)?, workload, path));
        system.has_requests = !matches!(workload, WorkloadKind::Commands | WorkloadKind::Stack);
        system.key_values = |history| key_values(history.as_any().downcast_ref()?);
        system.is_refused = |history, id| {
            let history = history.as_any().downcast_ref::<History<Operation, Answer>>();
            history.and_then(|it| it.operation(id).outcome.ok()).is_some_and(Answer::is_refusal)
        };
        system
    }

    fn adapted(&self, scenario: &Scenario) -> Result<Adapted, Problem> {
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

        let settings = Settings::read(&scenario.params)?;
        let (mut warnings, untested) = (notes.gaps.clone(), notes.untested.clone());
        // An experiment has phases of its own.
        let has_survey = settings.stack.is_some() && settings.change.is_empty() && scenario.faults.is_empty();
        if settings.stack.is_some() && !has_survey {
            warnings.push(
                "there is no resilience report, because the scenario has faults or changes at fixed times"
                    .to_owned(),
            );
        }
        let survey = has_survey.then(|| Box::new(StackSurvey::new(observe, notes, &scenario)) as _);
        Ok(Adapted { subject, scenario, survey, notes: untested, warnings })
    }
}

#[deny(clippy::missing_trait_methods)]
impl RealPrograms for Tested {
    fn adapt(&self, scenario: &Scenario) -> Option<Result<Adapted, Problem>> {
        Some(self.adapted(scenario))
    }

    fn subject_of_plan(&self, source: &Source) -> Option<Subject> {
        let plan: toml::Table = source.text.parse().unwrap_or_default();
        let mut params = plan.get("params").and_then(toml::Value::as_table).unwrap_or(&plan).clone();
        // A missing variable is reported when the plan is read.
        _ = variables::resolve(&mut params);
        Some(self.with_settings(&params))
    }

    fn spawn(&self, builder: Builder, work: Box<dyn FnOnce() + Send>) -> io::Result<JoinHandle<()>> {
        stormglass_linux::visit::spawn(builder, work)
    }

    fn real_files(&self) -> Option<&'static dyn RealFiles> {
        Some(&FilesRead)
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
        inputs::record(Programs::read(&for_test(self.0.as_ref(), &plan.params))?, plan);
        Ok(())
    }

    fn changed_inputs(&self, plan: &Plan) -> Option<String> {
        inputs::differences(&SystemSettings::read(&for_test(self.0.as_ref(), &plan.params)).ok()?, plan)
    }

    fn vocabulary(&self, plan: &Plan) -> Vocabulary {
        vocabulary::of(plan).unwrap_or_default()
    }

    fn is_suspicion(&self, run: &FinishedRun, violation: &Violation) -> bool {
        controls::is_suspicion(run, violation)
    }

    fn confirm(&self, accusation: &Accusation<'_>) -> Option<Ruling> {
        controls::confirm(accusation)
    }

    fn race(&self, failure: &Failing<'_>) -> Vec<(Time, Address, String)> {
        let code = self.0.as_ref().and_then(|test| test.code.code.as_ref());
        code.map(|code| races::story(failure, code, tasks_of)).unwrap_or_default()
    }

    fn story(&self, run: &mut dyn Simulation, until: Time) -> Vec<(Time, String)> {
        observe(run).map(|it| story::of_run(&it, until)).unwrap_or_default()
    }
}

fn of_workload(op: Op, workload: WorkloadKind, path: &str) -> Result<Op, Problem> {
    let own = op.get::<Operation>().workload();
    match own == workload || (own, workload) == (WorkloadKind::Stack, WorkloadKind::Commands) {
        true => Ok(op),
        false => {
            Err(Problem::new(path, format!("`{op}` is no operation of the workload in `params.workload`")))
        }
    }
}

fn observe(run: &mut dyn Simulation) -> Option<Observed> {
    let fault = run.injected_faults().iter().find(|it| !it.on.is_empty());
    let fault = (fault.map(|it| (it.at, it.until)), fault.iter().flat_map(|it| &it.on).copied().collect());
    Observed::of(&mut Director::<Programs>::of(exposed(run)?.world_mut()), fault)
}

fn tasks_of(run: &mut dyn Simulation) -> Option<Vec<(Address, TaskEvent)>> {
    Some(std::mem::take(&mut exposed(run)?.world_mut().commons().state::<ClusterState>().tasks))
}

fn exposed(run: &mut dyn Simulation) -> Option<&mut MonitoredRun<Programs>> {
    run.as_any_mut()?.downcast_mut::<Rewinding>()?.expose()?.downcast_mut()
}

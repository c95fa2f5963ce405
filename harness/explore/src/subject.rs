//! What a registry holds: anything that scenarios can name as their system.
//!
//! Systems under test are [`AnySystem`]s. The availability model implements [`Subject`] itself.

use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::bug::Bug;
use stormglass_core::random::Seed;
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::{Role, System};
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::configure::{SettingsSchema, known_roles};
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_plan::workload::Operations;
use stormglass_subject::judge::WITHIN_BOUNDS;
use stormglass_subject::{AnySystem, CheckInfo, ConfiguredSystem, Migrations};

use crate::case::Case;
use crate::minimized::PANIC;
use crate::modes;
use crate::no_effect;
use crate::outside::OUTSIDE;
use crate::panics::catch_panic;
use crate::prepared::{PlanSource, PreparedCase};
use crate::report::ALERTS;
use crate::written_faults;

pub use crate::compat::subject::*;

/// When a panic happened that belongs to no run.
const PREPARING: &str = "before the first run";

/// Something that scenarios can name and run.
pub trait Subject: Send + Sync {
    /// The name in scenarios.
    fn name(&self) -> &'static str;

    /// Its planted bugs.
    fn bugs(&self) -> &'static [Bug];

    /// The roles of its nodes, as targets of faults name them.
    fn roles(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// The kind of its operations, as in `[workload.kv]`; `None` if it has no clients.
    fn workload(&self) -> Option<&'static str>;

    /// Its default settings.
    fn settings(&self) -> toml::Table;

    /// The types and descriptions of its settings, if it declares them.
    fn settings_schema(&self) -> Option<SettingsSchema> {
        None
    }

    /// The settings that each seed draws if the scenario does not set them, assuming defaults for all others.
    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    /// All checks that apply to it.
    fn checks(&self) -> Vec<CheckInfo>;

    /// The former names of its checks, bugs, settings and points.
    fn migrations(&self) -> Migrations {
        Migrations::new()
    }

    /// Prepares a scenario of this system for any number of seeds.
    ///
    /// # Errors
    /// If the scenario uses something that the system does not have.
    fn case(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem>;

    /// Prepares one saved plan of this system.
    ///
    /// # Errors
    /// If the text is not a valid plan of this system.
    fn saved_case(&self, source: &Source) -> Result<Box<dyn Case>, Diagnostics>;

    /// Prepares a saved plan as a regression test, also without its planted bug.
    ///
    /// # Errors
    /// If the text is not a valid plan of this system.
    fn regression(&self, source: &Source) -> Result<Regression, Diagnostics>;
}

/// A saved plan that is kept as a regression test.
pub struct Regression {
    /// The expected result, if the plan has one.
    pub expect: Option<Expect>,
    /// The saved run.
    pub case: Box<dyn Case>,
    /// The same run without the planted bug, if the plan has one. It must pass.
    pub correct_version: Option<Box<dyn Case>>,
}

impl<S> From<SystemUnderTest<S>> for Box<dyn Subject>
where
    S: System + Serialize + DeserializeOwned + Default,
    S::Op: Operations,
{
    fn from(system: SystemUnderTest<S>) -> Box<dyn Subject> {
        system.erased().into()
    }
}

impl From<Arc<dyn AnySystem>> for Box<dyn Subject> {
    fn from(system: Arc<dyn AnySystem>) -> Box<dyn Subject> {
        Box::new(SystemSubject(system))
    }
}

/// A system under test as a [`Subject`].
struct SystemSubject(Arc<dyn AnySystem>);

#[deny(clippy::missing_trait_methods)]
impl Subject for SystemSubject {
    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn bugs(&self) -> &'static [Bug] {
        self.0.bugs()
    }

    fn roles(&self) -> Vec<&'static str> {
        self.0.roles().iter().map(|role| role.0).collect()
    }

    fn workload(&self) -> Option<&'static str> {
        Some(self.0.workload())
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        self.0.settings_schema()
    }

    fn settings(&self) -> toml::Table {
        self.0.settings()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.0.drawn_settings()
    }

    fn checks(&self) -> Vec<CheckInfo> {
        self.0.checks()
    }

    fn migrations(&self) -> Migrations {
        self.0.migrations()
    }

    fn case(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem> {
        catch_panic(|| self.prepare(scenario)).unwrap_or_else(|panic| Err(panic.problem(PREPARING)))
    }

    fn saved_case(&self, source: &Source) -> Result<Box<dyn Case>, Diagnostics> {
        Ok(Box::new(self.saved(source)?.0))
    }

    fn regression(&self, source: &Source) -> Result<Regression, Diagnostics> {
        let (case, plan) = self.saved(source)?;
        let correct_version = case.correct_version.clone().map(|system| {
            let plan = Arc::new(Plan { bug: None, ..(*plan).clone() });
            let case = PreparedCase {
                system,
                correct_version: None,
                source: PlanSource::Plan(plan),
                ..case.clone()
            };
            Box::new(case) as Box<dyn Case>
        });
        Ok(Regression { expect: plan.expect.clone(), correct_version, case: Box::new(case) })
    }
}

impl SystemSubject {
    fn prepare(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem> {
        let (migrations, scenario) = (self.migrations(), &mut scenario.clone());
        let mut warnings = migrations.apply_to_scenario(scenario);
        let system = self.0.configure(&scenario.params, scenario.bug.as_deref())?;
        let faults = scenario.faults.iter().map(|fault| &fault.inject);
        let roles = self.roles_of(&*system);
        known_roles(self.name(), &roles, faults, |index| format!("fault[{index}].inject"))?;
        let mut checks = self.checks();
        warnings.extend(no_effect::reserved_checks(&checks));
        warnings.extend(no_effect::missing_leader(&roles, scenario.faults.iter().map(|fault| &fault.inject)));
        if scenario.alerts.is_some() {
            checks.push(CheckInfo { name: ALERTS, about: "alerts fire in time, and only during faults" });
        }
        expand_exceptions(&checks, &mut scenario.checks)?;
        known_checks(&checks, &migrations, scenario.checks.as_deref(), Some(&scenario.expect))?;
        if !self.0.finds_losses() {
            let bounds = scenario.availability.as_ref();
            let asserted = [
                ("rpo", bounds.is_some_and(|bounds| bounds.rpo.is_some())),
                ("lost-writes", bounds.is_some_and(|bounds| bounds.lost_writes.is_some())),
            ];
            if let Some((name, _)) = asserted.into_iter().find(|&(_, asserted)| asserted) {
                let why = format!("{} cannot tell which acknowledged writes were lost", self.name());
                return Err(Problem::new(format!("availability.{name}"), why).help("remove it"));
            }
        }
        let correct_version =
            scenario.bug.as_ref().map(|_| self.0.configure(&scenario.params, None)).transpose()?;
        modes::check(&*self.0, scenario, system.is_costly())?;
        warnings.extend(scenario.unfollowed_timers().iter().map(|timer| {
            format!(
                "no storm follows the timer {timer}, because it does not fit a chaos phase of {}",
                scenario.phases.chaos
            )
        }));
        let drawn_from = self
            .without_unsupported_faults(scenario)
            .with_timers_of(&self.settings(), &|path| migrations.is_without_effect(path));
        let drawn_from = if system.judges_waits() { drawn_from.keeping_rate() } else { drawn_from };
        let case = PreparedCase {
            subject: self.0.clone(),
            system,
            correct_version,
            measures: false,
            logs: None,
            checks: scenario.checks.clone(),
            is_drill: scenario.nemesis.is_none() && scenario.outages.is_none(),
            source: PlanSource::Scenario(Arc::new(drawn_from)),
            engine: self.0.engines().choose(scenario.engine.as_deref())?,
            warnings,
        };
        // Some errors of a scenario only appear when a plan is drawn, so draw one now.
        case.plan_of(Seed(0))?;
        // Seeds draw the size of the cluster, on which the budget depends.
        let may_lose_a_copy =
            |seed| case.plan_of(Seed(seed)).is_ok_and(|plan| case.system.may_lose_a_copy(&plan));
        written_faults::reject_spared(scenario, || (0..32).any(may_lose_a_copy))?;
        Ok(Box::new(case))
    }

    fn roles_of(&self, system: &dyn ConfiguredSystem) -> Vec<Role> {
        system.roles().unwrap_or_else(|| self.0.roles().to_vec())
    }

    /// For a system without the kernel: removes the kinds of faults that its engine lacks from the nemesis. Otherwise
    /// half of the seeds would be rejected. Faults that the scenario names stay, and are rejected with an error.
    fn without_unsupported_faults(&self, scenario: &Scenario) -> Scenario {
        let mut scenario = scenario.clone();
        let engines = self.0.engines();
        if let (Ok(Some(engine)), Some(nemesis)) =
            (engines.choose(scenario.engine.as_deref()), &mut scenario.nemesis)
            && !engines.kernel
            && nemesis.faults.is_none()
        {
            let lacking = nemesis.profile.kinds().filter(|&kind| engine.lacks(kind).is_some());
            let lacking: Vec<_> = lacking.filter(|kind| !nemesis.except.contains(kind)).collect();
            nemesis.except.extend(lacking);
        }
        scenario
    }

    fn saved(&self, source: &Source) -> Result<(PreparedCase, Arc<Plan>), Diagnostics> {
        catch_panic(|| self.prepare_saved(source))
            .unwrap_or_else(|panic| Err(source.diagnose(&panic.problem(PREPARING)).into()))
    }

    fn prepare_saved(&self, source: &Source) -> Result<(PreparedCase, Arc<Plan>), Diagnostics> {
        let mut plan = source.plan_with(&[self.name()], &|op, path| self.0.read_operation(op, path))?;
        let migrations = self.migrations();
        let mut warnings = migrations.apply_to_plan(&mut plan);
        warnings.extend(self.0.changed_inputs(&plan));
        let plan = Arc::new(plan);
        let configure =
            |bug| self.0.configure(&plan.params, bug).map_err(|problem| source.diagnose_each(&problem));
        let system = configure(plan.bug.as_deref())?;
        system.check_cluster(&plan).map_err(|problem| source.diagnose(&problem))?;
        plan.check_buggify(&system.buggify_points()).map_err(|problem| source.diagnose(&problem))?;
        let faults = plan.faults.iter().map(|fault| &fault.inject);
        known_roles(self.name(), &self.roles_of(&*system), faults, |index| format!("faults[{index}].inject"))
            .map_err(|problem| source.diagnose(&problem))?;
        let correct_version = plan.bug.as_ref().map(|_| configure(None)).transpose()?;
        known_checks(&self.checks(), &migrations, plan.checks.as_deref(), plan.expect.as_ref())
            .map_err(|problem| source.diagnose(&problem))?;
        let engine = self.0.engines().choose(plan.engine.as_deref());
        let case = PreparedCase {
            subject: self.0.clone(),
            system,
            correct_version,
            measures: false,
            logs: None,
            checks: plan.checks.clone(),
            is_drill: plan.outages.is_none() && plan.faults.iter().all(|fault| fault.timed().is_some()),
            source: PlanSource::Plan(plan.clone()),
            engine: engine.map_err(|problem| source.diagnose(&problem))?,
            warnings,
        };
        Ok((case, plan))
    }
}

/// Replaces a list such as `["-recovers"]` with all other checks.
fn expand_exceptions(checks: &[CheckInfo], counted: &mut Option<Vec<String>>) -> Result<(), Problem> {
    let Some(names) = counted else { return Ok(()) };
    // A list of the checks that count does not turn off the bounds of figures, unless it says so.
    let accepts = |name: &String| name.strip_prefix('-') == Some(WITHIN_BOUNDS.name);
    if names.iter().any(|name| !name.starts_with('-'))
        && names.iter().all(|name| !name.starts_with('-') || accepts(name))
    {
        if names.iter().any(accepts) {
            names.retain(|name| !accepts(name));
        } else if checks.contains(&WITHIN_BOUNDS) && !names.iter().any(|name| name == WITHIN_BOUNDS.name) {
            names.push(WITHIN_BOUNDS.name.to_owned());
        }
        return Ok(());
    }
    if names.is_empty() {
        return Ok(());
    }
    let all: Vec<&str> = checks.iter().map(|check| check.name).collect();
    for (index, name) in names.iter().enumerate() {
        let path = format!("checks[{index}]");
        match name.strip_prefix('-') {
            Some(check @ (ALERTS | "availability")) => {
                let problem = Problem::new(
                    path,
                    format!("`{check}` is always on, because it judges what the scenario itself asserts"),
                );
                return Err(problem.help(format!("remove [{check}] instead")));
            }
            Some(check) if all.contains(&check) => {}
            Some(check) => return Err(Problem::unknown(path, "check", check, &all)),
            None => {
                let problem = Problem::new(
                    path,
                    format!("`{name}` is turned on, and other checks are turned off with `-`"),
                );
                return Err(problem.help("name either the checks that count, or those that do not"));
            }
        }
    }
    *names = all
        .into_iter()
        .filter(|check| names.iter().all(|name| name[1..] != **check))
        .map(str::to_owned)
        .collect();
    Ok(())
}

/// Returns an error if a file names a check that is not in `checks` and was not removed.
fn known_checks(
    checks: &[CheckInfo],
    migrations: &Migrations,
    counted: Option<&[String]>,
    expect: Option<&Expect>,
) -> Result<(), Problem> {
    let checks: Vec<&str> = checks.iter().map(|check| check.name).collect();
    let known = |path: &str, names: &[String], more: &[&str]| {
        let wrong = names.iter().position(|name| {
            !checks.contains(&&name[..]) && !more.contains(&&name[..]) && !migrations.is_removed_check(name)
        });
        let problem =
            wrong.map(|index| Problem::unknown(format!("{path}[{index}]"), "check", &names[index], &checks));
        problem.map_or(Ok(()), Err)
    };
    known("checks", counted.unwrap_or_default(), &[])?;
    match expect {
        // Any run can violate these, although no system lists them.
        Some(Expect::ViolatedBy(names)) => known("expect.violated-by", names, &[PANIC, OUTSIDE]),
        _ => Ok(()),
    }
}

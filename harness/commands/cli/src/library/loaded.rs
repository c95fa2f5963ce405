//! A scenario that was found, and the changes that options make to it.

use std::path::{Path, PathBuf};

use stormglass_explore::{Case, Registry, unreached_points};
use stormglass_files::compose_files::is_compose;
use stormglass_files::composed::Composed;
use stormglass_files::{Override, Source};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_runner::alerts::AlertCheck;

use super::neighbors::{Neighbors, read_text};
use super::{KERNEL, Shipped};
use crate::exit::UsageError;
use crate::invocation::quoted;
use crate::output::advise;

/// A scenario, and its file if it has one.
#[derive(Clone)]
pub struct Loaded {
    /// The scenario.
    pub scenario: Scenario,
    /// The words for it on a command line: its name or the path of its file, and the engine if the user chose one.
    pub called: String,
    /// If the name of the scenario was changed to tell it from another one: the name that saved plans have.
    pub(crate) written_name: Option<String>,
    /// Paths in the scenario are relative to this folder.
    pub folder: PathBuf,
    pub(crate) source: Option<Composed>,
    /// The path of its file, or of the first of its Compose files.
    pub(super) file: Option<String>,
    pub(super) neighbors: Neighbors,
    /// For a shipped scenario, the files that contain its rules, and its name there.
    pub(super) shipped: Option<(Shipped, String)>,
    /// The warnings of migrations. The user sees them when the scenario is prepared to run.
    pub(super) warnings: Vec<String>,
}

impl Loaded {
    /// The scenario with the current names of its system.
    pub(super) fn new(
        mut scenario: Scenario,
        called: String,
        source: Option<Composed>,
        registry: &Registry,
    ) -> Loaded {
        let migrations = registry.get(&scenario.system).map(|it| it.migrations.clone()).unwrap_or_default();
        let warnings = migrations.apply_to_scenario(&mut scenario);
        let neighbors = Neighbors::Folder(PathBuf::new());
        Loaded {
            scenario,
            called,
            written_name: None,
            folder: PathBuf::new(),
            source,
            file: None,
            neighbors,
            shipped: None,
            warnings,
        }
    }

    /// The path of its file, if it has one.
    pub(crate) fn file(&self) -> Option<&str> {
        self.file.as_deref()
    }

    /// Runs it on this engine instead of its own.
    pub(crate) fn set_engine(&mut self, engine: &str) {
        if engine != KERNEL {
            self.scenario.name = format!("{} on {engine}", self.scenario.name);
        }
        self.called = format!("{} --engine {engine}", self.called);
        self.scenario.engine = Some(engine.to_owned());
    }

    /// Tests the alerting rules in this file instead of its own.
    pub(crate) fn set_rules(&mut self, file: &Path) {
        if let Some(alerts) = &mut self.scenario.alerts {
            alerts.rules = file.display().to_string();
            // Errors must not point to the rules that the file of the scenario names.
            (self.folder, self.source, self.file, self.shipped) = (PathBuf::new(), None, None, None);
        }
    }

    /// The scenario with other values.
    ///
    /// # Errors
    /// If it is invalid with them.
    pub(crate) fn overridden(&self, values: &[Override], registry: &Registry) -> Result<Loaded, UsageError> {
        if values.is_empty() {
            return Ok(self.clone());
        }
        // Beside a shipped scenario, a file that the user names is one of the working directory, if that has it.
        let is_own = |path: &str| {
            self.shipped.is_some()
                && values.iter().any(|value| value.value.contains(path))
                && Path::new(path).exists()
        };
        let read =
            |path: &str| if is_own(path) { read_text(Path::new(path)) } else { self.neighbors.read(path) };
        let source = match &self.source {
            Some(source) => source.overridden(values, &read)?,
            None => {
                let text = stormglass_files::scenario_text::write(&self.scenario)
                    .map_err(|error| self.error(&Problem::new("", error.to_string())))?;
                Composed::from(Source::new(&self.scenario.name, text)).overridden(values, &read)?
            }
        };
        let options = values.iter().map(|value| format!(" --set {}", quoted(&value.to_string())));
        let scenario = source.scenario(&registry.names())?;
        // A file that the user names takes precedence over shipped rules with the same name.
        let has_own_rules = values.iter().any(|value| ["alerts", "alerts.rules"].contains(&&value.key[..]))
            && scenario.alerts.as_ref().is_some_and(|alerts| Path::new(&alerts.rules).exists());
        let called = self.called.clone() + &options.collect::<String>();
        Ok(Loaded {
            folder: self.folder.clone(),
            file: self.file.clone(),
            neighbors: self.neighbors.clone(),
            shipped: self.shipped.clone().filter(|_| !has_own_rules),
            ..Loaded::new(scenario, called, Some(source), registry)
        })
    }

    /// Prepares the scenario to run.
    ///
    /// # Errors
    /// If its system does not exist, or lacks something that the scenario uses.
    pub fn case(&self, registry: &Registry) -> Result<Case, UsageError> {
        let case = self.case_without_alerts(registry)?;
        let Some(check) = self.alerts().map_err(|problem| self.error(&problem))? else { return Ok(case) };
        Ok(check.sampling(case, &self.scenario))
    }

    /// Reads its alerting rules; `None` if it asserts nothing about alerts.
    ///
    /// # Errors
    /// If its table `[alerts]` is invalid, or the rules cannot be read.
    pub fn alerts(&self) -> Result<Option<AlertCheck>, Problem> {
        match self.shipped_rules() {
            Some(rules) => AlertCheck::reading(&self.scenario, &self.folder, |_| Ok(rules.to_owned())),
            None => AlertCheck::of(&self.scenario, &self.folder),
        }
    }

    /// The text of its alerting rules, if they are inside the program.
    pub(crate) fn shipped_rules(&self) -> Option<&'static str> {
        let (files, name) = self.shipped.as_ref()?;
        files.beside(name, &self.scenario.alerts.as_ref()?.rules)
    }

    /// As [`Loaded::case`], but no run tests alerting rules.
    pub(crate) fn case_without_alerts(&self, registry: &Registry) -> Result<Case, UsageError> {
        let subject = registry.get(&self.scenario.system).ok_or_else(|| {
            self.error(&Problem::unknown("system", "system", &self.scenario.system, &registry.names()))
        })?;
        let name = self.file().unwrap_or(&self.scenario.name);
        advise(name, &self.warnings);
        let case = subject.case(&self.scenario).map_err(|problem| self.error(&problem))?;
        let faults = self.scenario.faults.iter().map(|fault| &fault.inject);
        let mut more = unreached_points(&case, faults, self.scenario.seed_range());
        more.extend(case.warnings().iter().filter(|warning| !self.warnings.contains(warning)).cloned());
        let Scenario { params, nemesis, faults, .. } = &self.scenario;
        if params.contains_key("stack") && nemesis.is_none() && faults.is_empty() {
            more.push("no storms run, because the scenario has no table [nemesis]".to_owned());
        }
        advise(name, &more);
        Ok(case)
    }

    /// A problem in this scenario, with its position in the file.
    #[must_use]
    pub fn error(&self, problem: &Problem) -> UsageError {
        // The user has never seen the scenario that a Compose file becomes.
        let key = match ["known", "checks"].iter().any(|key| problem.path.starts_with(key)) {
            true => Some(format!(".{}", problem.path)),
            false => problem.path.strip_prefix("params.stack").map(str::to_owned),
        };
        if let Some((file, key)) = self.file().filter(|it| is_compose(it.as_ref())).zip(key) {
            return UsageError::new(format!(
                "{file}: {}",
                Problem { path: format!("x-stormglass{key}"), ..problem.clone() }
            ));
        }
        match &self.source {
            Some(source) => UsageError::new(source.diagnose_each(problem).to_string()),
            None => UsageError::new(format!("scenario `{}`: {problem}", self.scenario.name)),
        }
    }
}

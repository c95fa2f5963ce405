//! One run that a command replays, explains or minimizes.

use stormglass_core::random::Seed;
use stormglass_explore::report::ALERTS;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Minimized, Report, audited};
use stormglass_files::Source;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};

use crate::app::App;
use crate::args::{RunId, cores};
use crate::exit::UsageError;
use crate::invocation::{extended, quoted};
use crate::minimizing::{check_to_minimize, minimize};
use crate::output::warn_about;
use crate::{plan_file, progress};

/// One seed of a scenario, or a saved plan.
pub(crate) struct SingleRun {
    pub(crate) scenario: Scenario,
    pub(crate) case: Box<dyn Case>,
    pub(crate) seed: Seed,
    /// The command that replays it.
    pub(crate) replay: String,
}

impl SingleRun {
    /// Finds the scenario or the saved plan.
    ///
    /// # Errors
    /// If there is none, it is invalid, or the seed is missing.
    pub(crate) fn find(app: &App, id: &RunId) -> Result<SingleRun, UsageError> {
        let RunId { scenario: name, seed, set } = id;
        if let Some(source) = plan_file::open(name)? {
            if seed.is_some() {
                return Err(UsageError::new(format!(
                    "`{name}` is a saved plan, which contains its seed: remove --seed"
                )));
            }
            if !set.is_empty() {
                return Err(UsageError::new(format!("`{name}` is a saved plan: edit it, and remove --set")));
            }
            return saved_run(app, name, &source);
        }
        let loaded = app.library.load(&app.scenario(name)?, &app.registry)?.overridden(set, &app.registry)?;
        let Some(seed) = *seed else {
            return Err(UsageError::new(format!(
                "`{name}` has many seeds: add --seed with a number that `run` printed, or 0 for the first one"
            )));
        };
        let case = loaded.case(&app.registry)?;
        let replay = app.line(&format!("replay {} --seed {seed}", loaded.called));
        Ok(SingleRun { scenario: loaded.scenario, case, seed: Seed(seed), replay })
    }

    /// The same run on this engine; unchanged if it is `None`.
    ///
    /// # Errors
    /// If the engine does not exist or cannot run the system.
    pub(crate) fn on(self, engine: Option<&str>) -> Result<SingleRun, UsageError> {
        let Some(engine) = engine else { return Ok(self) };
        let case = self.case.on(engine).map_err(|problem| UsageError::new(problem.to_string()))?;
        Ok(SingleRun { case, replay: extended(&self.replay, &format!(" --engine {engine}")), ..self })
    }

    /// Runs it.
    ///
    /// # Errors
    /// If no plan can be drawn for the seed.
    pub(crate) fn report(&self) -> Result<Report, UsageError> {
        let what = format!("running {}", self.scenario.name);
        progress::during(what, || audited(&*self.case, self.seed)).map_err(|problem| self.error(&problem))
    }

    /// The check for which this report is minimized, if it is a failure.
    pub(crate) fn check_to_minimize<'r>(&self, report: &'r Report) -> Option<&'r str> {
        check_to_minimize(report, &self.scenario.expect)
    }

    /// The minimized run, which still violates `check`; `None` if there is no plan to minimize.
    ///
    /// # Errors
    /// If no plan can be drawn for the seed.
    pub(crate) fn minimize(&self, check: &str, effort: Effort) -> Result<Option<Minimized>, UsageError> {
        if check == ALERTS {
            return Err(UsageError::new(format!(
                "a failed test of alerting rules cannot be minimized; `{}` shows it",
                self.replay
            )));
        }
        minimize(&*self.case, self.seed, check, effort, cores()).map_err(|problem| self.error(&problem))
    }

    /// A problem of this seed.
    pub(crate) fn error(&self, problem: &Problem) -> UsageError {
        UsageError::new(format!("seed {}: {problem}", self.seed))
    }
}

fn saved_run(app: &App, name: &str, source: &Source) -> Result<SingleRun, UsageError> {
    let head = source.plan_head(&app.registry.names())?;
    let subject = app.registry.get(&head.system).expect("the header contains a known system");
    let saved = subject.regression(source)?;
    warn_about(name, saved.case.warnings());
    let scenario = Scenario { system: head.system, ..Scenario::named(&head.scenario) }
        .about(format!("The plan saved in {name}."))
        .expect(saved.expect.unwrap_or(Expect::Ok));
    let replay = app.line(&format!("replay {}", quoted(name)));
    Ok(SingleRun { scenario, case: saved.case, seed: Seed(0), replay })
}

/// A minimized plan, ready to run.
///
/// # Errors
/// If the plan is invalid.
pub(crate) fn minimized_case(app: &App, minimized: &Minimized) -> Result<Box<dyn Case>, UsageError> {
    let source = Source::new("the minimized plan", &minimized.file);
    let head = source.plan_head(&app.registry.names())?;
    let subject = app.registry.get(&head.system).expect("the header contains a known system");
    Ok(subject.saved_case(&source)?)
}

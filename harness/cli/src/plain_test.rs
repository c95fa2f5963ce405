//! Gives an ordinary `#[test]` what the command has: saved failures, kept plans, and every subcommand.

mod invalid;
mod orphans;

use std::ffi::OsString;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, Once, PoisonError};
use std::{env, io, thread};

use stormglass_core::random::Seed;
use stormglass_core::sorted::SortedSet;
use stormglass_explore::incident::Messages;
use stormglass_explore::shrink::{Effort, EndReason};
use stormglass_explore::{Case, Registry, Report};
use stormglass_plan::scenario::Scenario;
use stormglass_report::Failure;

use crate::exit::{ExitStatus, UsageError};
use crate::invocation::{TEST_ARGUMENTS, of_test, quoted, test_binary};
use crate::minimizing::minimize_failure;
use crate::output::notice;
use crate::{App, Library, files, html_page, kept, plan_file};

use invalid::test_page;
pub use invalid::{as_invalid, is_invalid};

/// The folder that has a folder of kept plans for each plain test.
const KEPT: &str = "snapshots/tests";

/// The scenario and the command of each test that has begun. The watchdog reads them from its own thread.
static TESTS: Mutex<SortedSet<(String, String)>> = Mutex::new(SortedSet::new());

/// A message about a run, with the line that repeats it if it belongs to a test.
pub(crate) fn with_replay(message: &dyn Display, scenario: &str, seed: Seed) -> String {
    let tests = TESTS.lock().unwrap_or_else(PoisonError::into_inner);
    let lines = tests.iter().filter(|(name, _)| name == scenario).map(|(_, test)| replay_line(test, seed));
    lines.fold(message.to_string(), |text, line| format!("{text}\n replay   {line}"))
}

fn replay_line(test: &str, seed: Seed) -> String {
    format!("STORMGLASS_SEED={seed} {test}")
}

/// One scenario in the test of the current thread.
pub struct PlainTest {
    app: App,
    scenario: String,
}

/// The crate and the path of the current test, as the name of a scenario: `suite/replies/ping`.
#[must_use]
pub fn scenario_name() -> String {
    let target = test_binary().map_or("test".to_owned(), |(_, target)| target);
    format!("{target}/{}", test_name().as_deref().unwrap_or("main").replace("::", "/"))
}

/// Warns about the kept plans that neither the scenarios of this command nor any plain test runs.
pub fn warn_about_unused_plans(app: &App) {
    kept::misplaced::warnings(app).iter().for_each(|warning| notice(warning));
    warn_about_orphans();
}

fn warn_about_orphans() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| orphans::warnings().iter().for_each(|warning| notice(warning)));
}

/// The test harness names each thread after its test.
fn test_name() -> Option<String> {
    thread::current().name().filter(|&name| name != "main").map(str::to_owned)
}

impl PlainTest {
    /// Its kept plans have a folder of their own, because only this test knows their system.
    #[must_use]
    pub fn new(registry: &Registry, scenario: &Scenario) -> PlainTest {
        let kept = Path::new(KEPT).join(files::stem(&scenario.name));
        let library = Library::of_test(scenario.clone(), kept);
        let app = App::new(registry.clone(), library).in_test(of_test(test_name().as_deref()));
        let test = (scenario.name.clone(), app.called().to_owned());
        TESTS.lock().unwrap_or_else(PoisonError::into_inner).insert(test);
        PlainTest { app, scenario: scenario.name.clone() }
    }

    /// Executes a command, and prints its output. Returns `None` if the command is about another scenario, which a test may also have.
    #[must_use]
    pub fn execute(self, command: &str) -> Option<Result<(), String>> {
        let Some(words) = shlex::split(command) else {
            return Some(Err(format!("{TEST_ARGUMENTS}: a quotation mark is not closed")));
        };
        if !words.iter().any(|word| word == "--help" || self.is_named_by(word)) {
            notice(&format!(
                "warning: {TEST_ARGUMENTS} names neither `{}` nor a file with one of its plans, so its seeds run as usual",
                self.scenario
            ));
            return None;
        }
        let arguments = ["stormglass".to_owned()].into_iter().chain(words).map(OsString::from).collect();
        Some(match self.app.parse_and_execute(arguments, &mut io::stdout()) {
            Ok(ExitStatus::Ok | ExitStatus::OutputClosed) => Ok(()),
            Ok(_) => Err(format!("`{command}` shows a failure: see its output above")),
            Err(error) => Err(format!("{TEST_ARGUMENTS}: {error}")),
        })
    }

    /// A plan that cannot be read counts too, so that the command reports its error.
    fn is_named_by(&self, word: &str) -> bool {
        word == self.scenario
            || plan_file::open(word).ok().flatten().is_some_and(|plan| {
                plan.plan_head(&self.app.registry.names())
                    .ok()
                    .is_none_or(|head| head.scenario == self.scenario)
            })
    }

    /// Runs the kept plans of the scenario. The first call in a process also warns about plans that belong to no test.
    ///
    /// # Errors
    /// The page of the first one that has another result than it expects.
    pub fn run_kept(&self) -> Result<(), String> {
        warn_about_orphans();
        let files = self.app.library.kept().map_err(|error| error.to_string())?;
        files.iter().try_for_each(|file| kept::judge_with_page(&self.app, file, test_page))
    }

    /// Minimizes a failure, saves its plan and its page, and returns its text. Tests run in parallel, so this uses one core.
    #[must_use]
    pub fn explain(&self, scenario: &Scenario, case: &dyn Case, report: &Report, effort: Effort) -> String {
        let minimized = minimize_failure(case, report, &scenario.expect, effort, 1);
        let replay = replay_line(self.app.called(), report.seed);
        let is_spent = minimized.as_ref().is_some_and(|minimized| minimized.ended == EndReason::Spent);
        let more = is_spent.then(|| format!("STORMGLASS_EFFORT={} {replay}", effort.more()));
        let failure = Failure {
            minimized: minimized.as_ref(),
            command_to_continue: more.as_deref(),
            ..Failure::new(scenario, report, &replay)
        };
        let page = html_page::file_in(&folder(), &scenario.name, report.seed);
        let plan = page.with_extension("toml");
        let saved = save_plan(&plan, case, &failure);
        let mut lines = vec![
            ("page", place(&page, &self.save_page(&page, case, &failure))),
            ("plan", place(&plan, &saved)),
        ];
        if saved.is_ok() {
            let plan = quoted(&plan.to_string_lossy());
            lines.push(("trace", self.app.line(&format!("replay {plan} --trace"))));
            lines.extend(minimized.is_some().then(|| ("keep", self.app.line(&format!("keep {plan}")))));
        }
        lines.iter().fold(test_page(&failure), |text, (word, line)| format!("{text}\n {word:<8} {line}"))
    }

    fn save_page(&self, file: &Path, case: &dyn Case, failure: &Failure<'_>) -> Result<(), UsageError> {
        if !cfg!(feature = "report") {
            return Err(UsageError::new("turn on the feature `report` of stormglass"));
        }
        files::replace(file, |out| html_page::write(&self.app, case, failure, Messages::default(), 1, out))
    }
}

fn save_plan(file: &Path, case: &dyn Case, failure: &Failure<'_>) -> Result<(), UsageError> {
    let (name, seed) = (&failure.scenario.name, failure.report.seed);
    let text = match failure.minimized {
        Some(it) => plan_file::minimized(
            &format!("# Minimized from {name}, seed {seed}: {}: ", it.signature.check),
            seed,
            it,
        ),
        None => case.file(seed).map_err(|problem| UsageError::new(problem.to_string()))?,
    };
    plan_file::save(file, &text)
}

fn place(file: &Path, saved: &Result<(), UsageError>) -> String {
    saved.as_ref().map_or_else(|error| format!("not saved: {error}"), |()| file.display().to_string())
}

/// `stormglass` in cargo's target folder.
fn folder() -> PathBuf {
    let folder =
        test_binary().map_or("target/stormglass".into(), |(built, _)| built.with_file_name("stormglass"));
    env::current_dir()
        .ok()
        .and_then(|here| Some(folder.strip_prefix(here).ok()?.to_owned()))
        .unwrap_or(folder)
}

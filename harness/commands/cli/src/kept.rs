//! Runs kept plans: minimized failures in the repository, each with its expected result.

use std::io::Write;
use std::path::{Path, PathBuf};

use stormglass_core::random::Seed;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_explore::Case;
use stormglass_explore::keep::Origin;
use stormglass_files::{Source, compose_files};
use stormglass_plan::scenario::Scenario;
use stormglass_report::failure_page;
use stormglass_runner::kept::judging::{self, Passed};
use stormglass_runner::kept::misplaced;

use crate::app::App;
use crate::containers;
use crate::exit::UsageError;
use crate::invocation::quoted;
use crate::library::Library;
use crate::output::print;
use crate::side_failure::{Cause, SideFailure};

/// Runs the kept plan in this file. A plan with a planted bug must violate the expected check, and pass without the bug. A plan
/// without a planted bug must pass.
///
/// # Errors
/// The page of the run that has another result, or the mistake in the file.
pub fn judge(app: &App, file: &Path) -> Result<(), String> {
    run(app, file)?.in_test(file)
}

fn run(app: &App, file: &Path) -> Result<Passed, String> {
    judging::judge(app.console(), file, failure_page, &|origin| scenario_of(app, origin))
}

/// The present scenario of a kept failure. Its own sweep prints its advice.
pub(crate) fn scenario_of(app: &App, origin: &Origin) -> Result<Case, UsageError> {
    let values = origin
        .set
        .iter()
        .map(|value| value.parse().map_err(UsageError::new))
        .collect::<Result<Vec<_>, _>>()?;
    let load = |name: &str| app.library.load(name, &app.registry);
    let loaded = load(&origin.scenario)
        .or_else(|_| load(&app.scenario(&origin.scenario)?))?
        .overridden(&values, &app.registry)?;
    let unknown = || UsageError::new(format!("`{}` has an unknown system", origin.scenario));
    app.registry
        .get(&loaded.scenario.system)
        .ok_or_else(unknown)?
        .case(&loaded.scenario)
        .map_err(|problem| loaded.error(&problem))
}

/// A name or path that also holds in another clone of the project.
pub(crate) fn portable(scenario: &str) -> String {
    if let (files, Some(suite)) = compose_files::without_suite(scenario) {
        return format!("{}#{suite}", portable(files));
    }
    let here = std::env::current_dir().unwrap_or_default();
    let inside =
        |name: &str| Path::new(name).strip_prefix(&here).unwrap_or(name.as_ref()).display().to_string();
    let files = containers::listed(scenario).map(|files| Vec::from_iter(files.into_iter().map(inside)));
    files.and_then(|files| compose_files::joined(&files).ok()).unwrap_or_else(|| inside(scenario))
}

/// The name of a kept plan in tests and reports: `kept/`, and its path in the folder of kept plans without `.toml`.
#[must_use]
pub fn name(library: &Library, file: &Path) -> String {
    let path = file.strip_prefix(library.regressions()).unwrap_or(file).with_extension("");
    path.iter().fold("kept".to_owned(), |name, part| format!("{name}/{}", part.display()))
}

/// Runs these kept plans. Prints how many have the expected result, and the pages of the others.
///
/// # Errors
/// If `out` cannot be written to.
pub(crate) fn judge_all(
    app: &App,
    files: &[PathBuf],
    out: &mut dyn Write,
) -> Result<Vec<SideFailure>, UsageError> {
    let mut wrong = Vec::new();
    reject_misplaced(app).map_err(UsageError::new)?;
    for file in files {
        match run(app, file) {
            Ok(Passed { undecided: Some(page), .. }) => {
                let verdict = Verdict::unknown("kept-plan", "its runs have not tested what it was kept for");
                wrong.push(side_failure(app, file, verdict, page));
            }
            Ok(passed) => {
                passed.text(file).iter().try_for_each(|text| print(out, text))?;
            }
            Err(page) => {
                let violation =
                    Violation::new("kept-plan", "the plan does not give the result that it expects");
                wrong.push(side_failure(app, file, violation.into(), page));
            }
        }
    }
    for SideFailure { page, .. } in &wrong {
        print(out, &format!("{page}\n"))?;
    }
    if !files.is_empty() {
        let expected = files.len() - wrong.len();
        print(out, &format!("kept plans: {expected} of {} as expected\n", files.len()))?;
    }
    Ok(wrong)
}

fn side_failure(app: &App, file: &Path, verdict: Verdict, page: String) -> SideFailure {
    let (mut scenario, mut seed) = (Scenario::named(name(&app.library, file)), Seed(0));
    let read = |source: Source| source.plan_with(&app.registry.names(), &|op, _| Ok(op.clone()));
    // The page of an unreadable file has the error.
    if let Ok(plan) = Source::open(file).and_then(read) {
        (scenario.system, scenario.bug, seed) = (plan.system, plan.bug, plan.seed);
    }
    let file = file.display().to_string();
    let replay = app.line(&format!("run --kept {}", quoted(&file)));
    SideFailure::new(Cause::KeptPlan, scenario, seed, verdict).shown(page, Some(file), replay)
}

/// The error names each folder that has the kept plans of the command, if its own folder has none.
pub(crate) fn reject_misplaced(app: &App) -> Result<(), String> {
    let folder = app.library.regressions();
    // A command that chooses its folder may do so to leave the plans next to it to another command.
    if folder != Library::in_folder(app.library.folder()).regressions() {
        return Ok(());
    }
    let (systems, of_plain_tests) = (app.registry.names(), folder.with_file_name("tests"));
    let found = misplaced::near(&folder, |file, plan| {
        !file.starts_with(&of_plain_tests) && plan.plan_head(&systems).is_ok()
    });
    if found.is_empty() { Ok(()) } else { Err(found.join("\n")) }
}

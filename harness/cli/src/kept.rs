//! Runs kept plans: minimized failures in the repository, each with its expected result.

use std::io::Write;
use std::path::Path;

use stormglass_console::kept::{judge_with_page, misplaced};
use stormglass_core::random::Seed;
use stormglass_core::verdict::Violation;
use stormglass_files::Source;
use stormglass_plan::scenario::Scenario;
use stormglass_report::failure_page;

use crate::app::App;
use crate::exit::UsageError;
use crate::invocation::quoted;
use crate::library::Library;
use crate::output::{notice, print};
use crate::side_failure::{Cause, SideFailure};

/// Runs the kept plan in this file. A plan with a planted bug must violate the expected check, and pass without the bug. A plan
/// without a planted bug must pass.
///
/// # Errors
/// The page of the run that has another result, or the mistake in the file.
pub fn judge(app: &App, file: &Path) -> Result<(), String> {
    judge_with_page(app.console(), file, failure_page).map(drop)
}

/// The results of all kept plans.
#[derive(Default)]
pub(crate) struct Judged {
    pub(crate) wrong: Vec<SideFailure>,
    /// How many have passed with a warning.
    pub(crate) partly_checked: usize,
}

/// The name of a kept plan in tests and reports: `kept/`, and its path in the folder of kept plans without `.toml`.
#[must_use]
pub fn name(library: &Library, file: &Path) -> String {
    let path = file.strip_prefix(library.regressions()).unwrap_or(file).with_extension("");
    path.iter().fold("kept".to_owned(), |name, part| format!("{name}/{}", part.display()))
}

/// Runs all kept plans. Prints how many have the expected result, and the pages of the others.
///
/// # Errors
/// If the folder cannot be read, or `out` cannot be written to.
pub(crate) fn judge_all(app: &App, out: &mut dyn Write) -> Result<Judged, UsageError> {
    let (files, mut judged) = (app.library.kept()?, Judged::default());
    warn_about_misplaced(app);
    for file in &files {
        match judge_with_page(app.console(), file, failure_page) {
            Ok(is_checked) => judged.partly_checked += usize::from(!is_checked),
            Err(page) => judged.wrong.push(failed_plan(app, file, page)),
        }
    }
    for SideFailure { page, .. } in &judged.wrong {
        print(out, &format!("{page}\n"))?;
    }
    if !files.is_empty() {
        let expected = files.len() - judged.wrong.len();
        print(out, &format!("kept plans: {expected} of {} as expected\n", files.len()))?;
    }
    Ok(judged)
}

fn failed_plan(app: &App, file: &Path, page: String) -> SideFailure {
    let (mut scenario, mut seed) = (Scenario::named(name(&app.library, file)), Seed(0));
    let read = |source: Source| source.plan_with(&app.registry.names(), &|op, _| Ok(op.clone()));
    // The page of an unreadable file has the error.
    if let Ok(plan) = Source::open(file).and_then(read) {
        (scenario.system, scenario.bug, seed) = (plan.system, plan.bug, plan.seed);
    }
    let violation = Violation::new("kept-plan", "the plan does not give the result that it expects");
    let file = file.display().to_string();
    let replay = app.line(&format!("replay {}", quoted(&file)));
    SideFailure::new(Cause::KeptPlan, scenario, seed, violation).shown(page, Some(file), replay)
}

/// Warns about each folder that has the kept plans of the command, if its own folder has none.
pub(crate) fn warn_about_misplaced(app: &App) {
    let folder = app.library.regressions();
    // A command that chooses its folder may do so to leave the plans next to it to another command.
    if folder != Library::in_folder(app.library.folder()).regressions() {
        return;
    }
    let (systems, of_plain_tests) = (app.registry.names(), folder.with_file_name("tests"));
    let warnings = misplaced::near(&folder, |file, plan| {
        !file.starts_with(&of_plain_tests) && plan.plan_head(&systems).is_ok()
    });
    warnings.iter().for_each(|warning| notice(warning));
}

//! Runs kept plans: minimized failures in the repository, each with its expected result.

pub(crate) mod misplaced;

use std::io::Write;
use std::path::{Path, PathBuf};

use stormglass_core::random::Seed;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_explore::{Case, Report, audited};
use stormglass_files::Source;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::coverage::Checked;
use stormglass_report::{Failure, failure_page};

use crate::app::App;
use crate::exit::UsageError;
use crate::invocation::quoted;
use crate::library::Library;
use crate::output::{notice, print, warn_about};
use crate::side_failure::{Cause, SideFailure};

/// Runs the kept plan in this file. A plan with a planted bug must violate the expected check, and pass without the bug. A plan
/// without a planted bug must pass.
///
/// # Errors
/// The page of the run that has another result, or the mistake in the file.
pub fn judge(app: &App, file: &Path) -> Result<(), String> {
    judge_with_page(app, file, failure_page)
}

/// As [`judge`], with another function that writes the page of a run.
pub(crate) fn judge_with_page(
    app: &App,
    file: &Path,
    page: fn(&Failure<'_>) -> String,
) -> Result<(), String> {
    let source = Source::open(file).map_err(|diagnostics| diagnostics.to_string())?;
    let head = source.plan_head(&app.registry.names()).map_err(|diagnostics| diagnostics.to_string())?;
    let subject = app.registry.get(&head.system).expect("the header contains a known system");
    let kept = subject.regression(&source).map_err(|diagnostics| diagnostics.to_string())?;
    warn_about(&source.file, kept.case.warnings());
    let Some(expect) = kept.expect else {
        let problem = Problem::new("expect", "the expected result is missing")
            .expected("`expect = \"ok\"`, or `expect = { violated-by = [\"…\"] }` with a planted bug")
            .help("the command `keep` writes it");
        return Err(source.diagnose(&problem).to_string());
    };
    let scenario = Scenario::named(&head.scenario).about(format!("The plan kept in {}.", file.display()));
    let page = |reason: &str, report: &Report| {
        let replay = app.line(&format!("replay {}", quoted(&file.to_string_lossy())));
        format!("{}\n\n{reason}", page(&Failure::new(&scenario, report, &replay)))
    };
    let report = run(&*kept.case)?;
    let wrong = match &expect {
        Expect::Ok if !report.verdict.is_ok() => {
            Some("This plan was kept because it failed once. It must pass now.".to_owned())
        }
        _ if kept.correct_version.is_some() => {
            missing_violation(&expect, &report).map(|_| BUG_NOT_FOUND.to_owned())
        }
        _ => missing_violation(&expect, &report),
    };
    if let Some(reason) = wrong {
        return Err(page(&reason, &report));
    }
    if expect.is_ok() {
        warn_about(&source.file, &unchecked(&report));
    }
    match kept.correct_version.map(|case| run(&*case)).transpose()? {
        Some(report) if !expect.is_ok() && report.verdict.violation().is_some() => Err(page(
            "This plan was kept for its planted bug. Without the bug the system must pass.",
            &report,
        )),
        _ => Ok(()),
    }
}

/// A warning for each check that excused all cases of a kept plan. This happens if the recovery time now outlasts the plan.
fn unchecked(report: &Report) -> Vec<String> {
    let checked = Checked::in_run(&report.figures);
    let (idle, excused) = (checked.idle(), checked.all_excused());
    let unchecked = excused.iter().filter(|check| idle.contains(check));
    unchecked
        .map(|check| format!("{check} was NOT CHECKED: it excused all cases of this kept plan"))
        .collect()
}

/// The name of a kept plan in tests and reports: `kept/`, and its path in the folder of kept plans without `.toml`.
#[must_use]
pub fn name(library: &Library, file: &Path) -> String {
    let path = file.strip_prefix(library.regressions()).unwrap_or(file).with_extension("");
    path.iter().fold("kept".to_owned(), |name, part| format!("{name}/{}", part.display()))
}

/// Runs all kept plans. Prints how many have the expected result, and the pages of the others. Returns those others.
///
/// # Errors
/// If the folder cannot be read, or `out` cannot be written to.
pub(crate) fn judge_all(app: &App, out: &mut dyn Write) -> Result<Vec<SideFailure>, UsageError> {
    let files = app.library.kept()?;
    misplaced::warnings(app).iter().for_each(|warning| notice(warning));
    let failed = |file: &PathBuf| Some(failed_plan(app, file, judge(app, file).err()?));
    let wrong: Vec<SideFailure> = files.iter().filter_map(failed).collect();
    for SideFailure { page, .. } in &wrong {
        print(out, &format!("{page}\n"))?;
    }
    if !files.is_empty() {
        let expected = files.len() - wrong.len();
        print(out, &format!("kept plans: {expected} of {} as expected\n", files.len()))?;
    }
    Ok(wrong)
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

/// A sentence that says that the violation which a plan expects did not happen; `None` if it did, or none is expected.
pub(crate) fn missing_violation(expect: &Expect, report: &Report) -> Option<String> {
    let checks = match expect {
        Expect::Violated if report.verdict.violation().is_none() => "any check".to_owned(),
        Expect::ViolatedBy(checks) if !violates(report, checks) => format!("`{}`", checks.join("` or `")),
        _ => return None,
    };
    Some(format!("This plan no longer shows what it expects: the run does not violate {checks}."))
}

const BUG_NOT_FOUND: &str = "This plan no longer finds the planted bug for which it was kept. If you changed the code on purpose, \
                             remove this file and keep the failure of another seed.";

/// Whether the run violates one of these checks.
fn violates(report: &Report, checks: &[String]) -> bool {
    let mut violated =
        report.verdicts.iter().filter(|verdict| verdict.violation().is_some()).map(Verdict::check);
    violated.any(|check| checks.iter().any(|expected| expected == check))
}

fn run(case: &dyn Case) -> Result<Report, String> {
    audited(case, Seed(0)).map_err(|problem| problem.to_string())
}

//! Runs kept plans: minimized failures in the repository, each with its expected result.

pub mod misplaced;

use std::path::{Path, PathBuf};

use stormglass_core::numbered::sort_by;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::{Case, Report, audited};
use stormglass_files::Source;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_story::coverage::Checked;
use stormglass_story::failure::Failure;
use stormglass_story::result::Tally;

use crate::Console;
use crate::exit::UsageError;
use crate::output::warn_about;
use crate::plan_file::is_toml;
use crate::single_run::checks_of;

/// The files of all kept plans in a folder and its subfolders, sorted by path. The folder may be missing.
///
/// # Errors
/// If the folder exists but cannot be read.
pub fn plans_in(folder: &Path) -> Result<Vec<PathBuf>, UsageError> {
    if !folder.is_dir() {
        return Ok(Vec::new());
    }
    let mut files = Vec::new();
    plans_under(folder, &mut files).map_err(|error| {
        UsageError::new(format!("the folder of kept plans `{}` cannot be read: {error}", folder.display()))
    })?;
    sort_by(&mut files, Ord::cmp);
    Ok(files)
}

/// Adds the TOML files under `folder`, except hidden ones.
fn plans_under(folder: &Path, files: &mut Vec<PathBuf>) -> std::io::Result<()> {
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        match (name.starts_with('.'), path.is_dir()) {
            (false, true) => plans_under(&path, files)?,
            (false, false) if is_toml(&name) => files.push(path),
            _ => {}
        }
    }
    Ok(())
}

/// Runs the kept plan in this file. A plan with a planted bug must violate the expected check, and pass without the bug. A plan
/// without a planted bug must pass. Returns whether it was fully checked, and otherwise prints warnings.
///
/// # Errors
/// The page of the run that has another result, as `page` writes it, or the mistake in the file.
pub fn judge_with_page(
    console: Console<'_>,
    file: &Path,
    page: fn(&Failure<'_>) -> String,
) -> Result<bool, String> {
    let source = Source::open(file).map_err(|diagnostics| diagnostics.to_string())?;
    let head = source.plan_head(&console.registry.names()).map_err(|diagnostics| diagnostics.to_string())?;
    let subject = console.registry.get(&head.system).expect("the header contains a known system");
    let kept = subject.regression(&source).map_err(|diagnostics| diagnostics.to_string())?;
    warn_about(&source.file, kept.case.warnings());
    let Some(expect) = kept.expect else {
        let problem = Problem::new("expect", "the expected result is missing")
            .expected("`expect = \"ok\"`, or `expect = { violated-by = [\"…\"] }` with a planted bug")
            .help("the command `keep` writes it");
        return Err(source.diagnose(&problem).to_string());
    };
    let scenario = Scenario { checks: checks_of(&source, &head.system), ..Scenario::named(&head.scenario) }
        .about(format!("The plan kept in {}.", file.display()));
    let page = |reason: &str, report: &Report| {
        let replay = console.caller.line_for("replay", file);
        format!("{}\n\n{reason}", page(&Failure::new(&scenario, report, &replay)))
    };
    let mut report = run(&*kept.case)?;
    let wrong = match &expect {
        Expect::Ok if !report.verdict.is_ok() => {
            Some("This plan was kept because it failed once. It must pass now. If you have changed a setting or a file of its scenario, change the plan's copy too.".to_owned())
        }
        _ if kept.correct_version.is_some() => {
            missing_violation(&expect, &report).map(|_| BUG_NOT_FOUND.to_owned())
        }
        _ => missing_violation(&expect, &report),
    };
    if let Some(reason) = wrong {
        kept.case.diagnose(&mut report);
        return Err(page(&reason, &report));
    }
    let mut warnings = Vec::new();
    if expect.is_ok() {
        warnings = unchecked(&report);
        if kept.case.is_costly() {
            warnings.extend(Checked::in_run(&report.figures).warnings());
        }
    }
    warn_about(&source.file, &warnings);
    match kept.correct_version.map(|case| run(&*case)).transpose()? {
        Some(report) if !expect.is_ok() && report.verdict.violation().is_some() => Err(page(
            "This plan was kept for its planted bug. Without the bug the system must pass.",
            &report,
        )),
        _ => Ok(warnings.is_empty()),
    }
}

/// A warning for each check that excused all cases of a kept plan, which happens if the recovery time now outlasts the plan. A plan runs
/// only the check that failed, so a dead system gets one too. So does a fault that the code no longer meets, such as a crash at a renamed point.
pub(crate) fn unchecked(report: &Report) -> Vec<String> {
    let checked = Checked::in_run(&report.figures);
    let (idle, excused) = (checked.idle(), checked.all_excused());
    let is_dead = report.invoked > 0 && report.succeeded == 0 && !idle.is_empty();
    let dead =
        is_dead.then(|| format!("{} was NOT CHECKED: no operation of this plan succeeded", idle.join(", ")));
    let unchecked = excused.iter().filter(|check| idle.contains(check));
    unchecked
        .map(|check| format!("{check} was NOT CHECKED: it excused all cases of this plan"))
        .chain(dead)
        .chain(Tally::of_faults(report).never_happened("plan"))
        .collect()
}

/// A sentence that says that the violation which a plan expects did not happen; `None` if it did, or none is expected.
pub fn missing_violation(expect: &Expect, report: &Report) -> Option<String> {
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

//! Runs kept plans: minimized failures in the repository, each with its expected result.

pub mod judging;
pub mod misplaced;
pub mod opening;

use std::path::{Path, PathBuf};

use stormglass_core::numbered::sort_by;
use stormglass_core::verdict::Verdict;
use stormglass_explore::Report;
use stormglass_plan::scenario::Expect;
use stormglass_report::coverage::Checked;
use stormglass_report::result::Tally;

use crate::exit::UsageError;
use crate::plan_file::is_toml;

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

/// A sentence for each check that excused all cases of a kept plan, which happens if the recovery time now outlasts the plan. A plan runs
/// only the check that failed, so a dead system gets one too. So does a fault that the code no longer meets, such as a crash at a renamed point.
pub(crate) fn unchecked(report: &Report) -> Vec<String> {
    let checked = Checked::in_run(report);
    let (idle, excused) = (checked.idle(), checked.all_excused());
    let is_dead = report.invoked > 0 && report.succeeded == 0 && !idle.is_empty();
    let dead =
        is_dead.then(|| format!("{} was not tested:  no operation of this plan succeeded", idle.join(", ")));
    let unchecked = excused.iter().filter(|check| idle.contains(check));
    unchecked
        .map(|check| format!("{check} was not tested:  it excused all cases of this plan"))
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

/// Whether the run violates one of these checks.
fn violates(report: &Report, checks: &[String]) -> bool {
    let mut violated =
        report.verdicts.iter().filter(|verdict| verdict.violation().is_some()).map(Verdict::check);
    violated.any(|check| checks.iter().any(|expected| expected == check))
}

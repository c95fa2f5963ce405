//! The HTML page with the overview of a sweep.

use std::path::{Path, PathBuf};

use stormglass_report::needs::beyond_promise;
use stormglass_report::overview::{Overview, Sweep};
use stormglass_report::resilience::{self, Surveyed};

use super::failures::{FailurePages, OVERVIEW};
use super::result::SweepResult;
use crate::exit::UsageError;
use crate::files;
use crate::side_failure::SideFailure;

/// Writes the overview into the folder that has the pages of the failures, and the resilience reports. Returns their paths.
///
/// # Errors
/// If it cannot be written.
pub(super) fn write(
    folder: &Path,
    totals: &str,
    (results, side_failures): (&[SweepResult], &[SideFailure]),
    pages: &FailurePages<'_>,
) -> Result<(PathBuf, Vec<PathBuf>), UsageError> {
    let (mut overview, mut reports) = (Overview::new(totals), Vec::new());
    side_failures.iter().for_each(|failure| overview.add_problem(&failure.page));
    for result in results {
        let mut sweep = Sweep::new(&result.scenario, &result.tally, result.findings());
        let failures = result.failures().into_iter().map(|failure| failure.report);
        for report in failures.chain(&result.tally.found) {
            let replay = pages.app.line(&format!("replay {} --seed {}", result.called, report.seed));
            sweep.add_failure(
                report.seed,
                &report.host_names.verdict(&report.verdict),
                replay,
                pages.file_name(result, report.seed),
            );
        }
        for group in beyond_promise(&result.tally.totals) {
            sweep.add_beyond(&group, pages.app.line(&group.replay(&result.called)));
        }
        if let Some(surveyed) = pages.surveyed(result) {
            // Several Compose files can have one project name.
            let number = if reports.is_empty() { String::new() } else { format!("-{}", reports.len() + 1) };
            let name = format!("resilience{number}.html");
            let surveyed = surveyed.beside(OVERVIEW, sweep.pages());
            let page = resilience::html(
                &format!("Resilience of {}", surveyed.name),
                totals,
                std::slice::from_ref(&surveyed),
            );
            reports.push(write_page(folder.join(&name), &page)?);
            sweep.add_resilience(name, &surveyed);
        }
        overview.add(sweep);
    }
    Ok((write_page(folder.join(OVERVIEW), &overview.html())?, reports))
}

/// Writes the page of a resilience report whose verdict is still open.
pub(super) fn write_unfinished(
    folder: &Path,
    note: &str,
    mut surveyed: Surveyed<'_>,
) -> Result<PathBuf, UsageError> {
    surveyed.findings = surveyed.findings.unfinished(note);
    let page = resilience::html(&format!("Resilience of {}", surveyed.name), note, &[surveyed]);
    write_page(folder.join("resilience.html"), &page)
}

fn write_page(file: PathBuf, html: &str) -> Result<PathBuf, UsageError> {
    files::replace(&file, |out| {
        out.write_all(html.as_bytes())
            .map_err(|error| UsageError::new(format!("the page cannot be written: {error}")))
    })?;
    Ok(file)
}

//! Shows one run as text.

use std::io::Write;
use std::path::Path;

use stormglass_core::id::Address;
use stormglass_core::trace::Kind;
use stormglass_core::verdict::Verdict;
use stormglass_explore::report::ALERTS;
use stormglass_explore::shrink::Effort;
use stormglass_explore::traced;
use stormglass_explore::{Registry, Report};
use stormglass_plan::engine::Tracing;
use stormglass_report::availability::availability_page;
use stormglass_report::failure::doubts;
use stormglass_report::failure::{Failure, failure_page};
use stormglass_report::figures::{all_figures, figures_table};

use crate::Console;
use crate::exit::{ExitStatus, UsageError};
use crate::invocation::{extended, failures_folder};
use crate::kept::judging::beyond_exact_run;
use crate::kept::opening::FindScenario;
use crate::kept::{missing_violation, unchecked};
use crate::minimizing::{MinimizedRun, Minimizer, shrink_options};
use crate::output::{advise, print};
use crate::single_run::{SingleRun, minimized_case};

/// A run to show.
pub struct Shown<'s> {
    /// The program that shows it.
    pub console: Console<'s>,
    /// Finds the scenario of a saved plan.
    pub find: FindScenario<'s>,
    /// The minimized run, if there is one.
    pub run: SingleRun,
    /// The report of the original run, and the result of minimizing it.
    pub minimized: Option<(Report, MinimizedRun)>,
    /// Whether its command can be given the option `--shrink`.
    pub can_be_minimized: bool,
}

/// Replaces the run with the minimized run, which is saved in `file` or in the usual folder.
///
/// # Errors
/// If `file` cannot be written. Unless minimizing `is_optional`, also if the run passes or has no plan to minimize.
pub fn minimize(
    registry: &Registry,
    minimizer: Minimizer<'_>,
    run: &mut SingleRun,
    file: Option<&Path>,
    is_optional: bool,
) -> Result<Option<(Report, MinimizedRun)>, UsageError> {
    let original = run.report_to_minimize()?;
    let usual = run.file_in(&failures_folder(), original.seed);
    let result = match run.check_to_minimize(&original) {
        Some(check) => minimizer.run(run, original.seed, check, file.unwrap_or(&usual))?,
        None => None,
    };
    let Some(result) = result else {
        if is_optional {
            return Ok(None);
        }
        let (name, Report { seed, verdict, .. }) = (&run.scenario.name, run.report()?);
        let error = format!(
            "`{name}` seed {seed} has no minimized run ({verdict}); remove --shrink to see the run itself"
        );
        return Err(UsageError::new(error));
    };
    if file.is_some() {
        result.saved.clone()?;
    }
    run.case = minimized_case(registry, &result.minimized)?;
    run.seed = result.minimized.report.seed;
    Ok(Some((original, result)))
}

impl Shown<'_> {
    /// Prints the availability if it is measured, the figures, and the story. `saved` is a file that the user has named.
    ///
    /// # Errors
    /// As [`print_events`].
    pub fn print(&self, saved: Option<&Path>, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let run = &self.run;
        let report = match self.minimized.as_ref().filter(|_| run.case.is_costly()) {
            Some((_, result)) => result.minimized.report.clone(),
            None => run.report()?,
        };
        match report.availability.as_deref() {
            Some(Ok(measured)) => {
                print(out, &format!("{}\n", report.host_names.text(&availability_page(measured))))?;
            }
            Some(Err(undecided)) => {
                print(out, &format!("availability is undecided: {}\n", undecided.reason))?;
            }
            None => {}
        }
        let figures = all_figures(&report);
        if !figures.is_empty() {
            print(out, &format!("{}\n", figures_table(&figures)))?;
        }
        let failure = self.failure(&report);
        print(
            out,
            &self.minimized.as_ref().map_or_else(|| failure_page(&failure), |(_, it)| it.page(failure)),
        )?;
        saved.map_or(Ok(()), |file| print(out, &format!(" saved    {}", file.display())))?;
        let Report { digest, stats, succeeded, invoked, .. } = &report;
        // Saved plans are minimized already, and calculations, which have no operations, cannot be.
        if self.can_be_minimized
            && self.minimized.is_none()
            && run.file.is_none()
            && *invoked > 0
            && run.check_to_minimize(&report).is_some_and(|check| check != ALERTS)
        {
            print(out, &format!(" minimize {}", extended(&run.replay, &shrink_options(Effort::DEFAULT))))?;
        }
        // A run that has not begun, or that another engine has lost, has no counts.
        if digest.0 != 0 || !["panic", "hang"].contains(&report.verdict.check()) {
            let events = stats.events;
            print(
                out,
                &format!(" digest   {digest} after {events} events, {succeeded} of {invoked} operations ok"),
            )?;
        }
        if let Some((recorded, file)) =
            run.recorded.as_ref().zip(run.file.as_ref()).filter(|_| self.minimized.is_none())
        {
            let text = match *recorded == digest.to_string() {
                true => "this is the recorded digest, so the run is the one that was kept".to_owned(),
                false => format!("the recorded digest is {recorded}, so this is not the run that was kept"),
            };
            let caveat = format!("; only tests run all forms of {}", file.display());
            print(
                out,
                &format!(
                    "          {text}{}",
                    if report.verdict.is_ok() && !run.is_older { &caveat } else { "" }
                ),
            )?;
        }
        self.advise(&report);
        let (conclusion, status) = self.conclusion(&report)?;
        conclusion.map_or(Ok(()), |text| print(out, &format!("\n{text}")))?;
        Ok(status)
    }

    /// Prints the remarks of the case, and what a saved plan that passes has left unchecked.
    pub fn advise(&self, report: &Report) {
        let run = &self.run;
        advise(&run.scenario.name, &run.case.remarks());
        if run.file.is_some() && report.verdict.is_ok() {
            advise(&run.scenario.name, &unchecked(report));
        }
    }

    /// The content of its page, whose run has this report.
    #[must_use]
    pub fn failure<'f>(&'f self, report: &'f Report) -> Failure<'f> {
        let failure = Failure::new(&self.run.scenario, report, &self.run.replay);
        self.minimized.as_ref().map_or(failure, |(report, it)| it.added_to(Failure { report, ..failure }))
    }

    /// What remains to be said after a run with this report, and the exit status. A plan that has lost its violation is undecided: the code of a
    /// violation would tell a script that it still shows it.
    ///
    /// # Errors
    /// If a plan of an older model needs further runs, and its file has a mistake.
    pub fn conclusion(&self, report: &Report) -> Result<(Option<String>, ExitStatus), UsageError> {
        let run = &self.run;
        // A scenario does not expect its violation of every seed.
        let unmet = missing_violation(&run.scenario.expect, report)
            .filter(|_| run.file.is_some())
            .map(|missing| format!("NOT AS EXPECTED  {missing}"));
        let status = match report.verdict {
            Verdict::Ok if unmet.is_none() && doubts(&run.scenario, report).is_empty() => ExitStatus::Ok,
            Verdict::Ok | Verdict::Unknown(_) => ExitStatus::Undecided,
            Verdict::Violated(_) => ExitStatus::Violated,
        };
        let Some(file) = run.file.as_ref().filter(|_| run.is_older && report.verdict.is_ok()) else {
            return Ok((unmet, status));
        };
        Ok(match (beyond_exact_run(self.console, file, self.find).map_err(UsageError::new)?, unmet) {
            ((text, ExitStatus::Ok | ExitStatus::Undecided), Some(unmet)) => {
                (Some(format!("{text}\n\n{unmet}")), status)
            }
            ((text, status), _) => (Some(text), status),
        })
    }
}

/// Prints every event with [`Tracing::On`], and otherwise the log lines. If there are `hosts`, the events of other hosts are left out.
///
/// # Errors
/// If no plan can be drawn for the seed, or `out` cannot be written to.
pub fn print_events(
    run: &SingleRun,
    tracing: Tracing,
    hosts: &[Address],
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let traced = traced(&run.case, run.seed, tracing).map_err(|problem| run.error(&problem))?;
    let names = traced.host_names;
    for record in traced.trace.unwrap_or_default().records {
        let is_selected = hosts.is_empty() || record.address.is_none_or(|host| hosts.contains(&host));
        if is_selected && (tracing == Tracing::On || record.kind == Kind::Log) {
            print(out, &names.record(&record))?;
        }
    }
    print(out, "")
}

//! Reports the results of sweeps, as text or in a format for other programs.

mod claims;
mod beyond;
mod drill;
mod failures;
#[cfg(feature = "report")]
mod overview;
#[cfg(feature = "fleet")]
mod recorded;
mod result;
mod summary;

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use stormglass_core::sorted::SortedMap;
use stormglass_explore::logging::Directives;
use stormglass_explore::shrink::Effort;
use stormglass_report::resilience::Surveyed;
use stormglass_report::sweeps::{self, ScenarioResult};

use crate::app::App;
use crate::exit::UsageError;
use crate::files;
use crate::output::{not_printed, notice, print};
use crate::side_failure::SideFailure;

use claims::Shown;
use failures::FailurePages;

#[cfg(feature = "fleet")]
pub(crate) use recorded::recorded_tally;
pub(crate) use result::SweepResult;

/// Writes results in a format for other programs.
type Writer = fn(&[ScenarioResult<'_>], &[Option<Surveyed<'_>>]) -> String;

/// The options of commands that report results.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct ReportOptions {
    /// Choose the output format
    #[arg(long, value_enum, default_value_t, help_heading = "Output options")]
    pub(crate) format: ReportFormat,
    /// Also write HTML pages into this folder: an overview, the resilience report of each stack, and a space-time diagram for each kind of failure
    #[arg(long, value_name = "FOLDER", help_heading = "Output options")]
    pub(crate) html: Option<PathBuf>,
    /// Print every claim, and the tables of checks, conditions and figures
    #[arg(long, help_heading = "Output options")]
    pub(crate) details: bool,
    /// Show failures as they were found, without minimizing them
    #[arg(long, help_heading = "Minimizing options")]
    no_shrink: bool,
    /// Spend this multiple of the default work on minimizing. The word `more` means ten times the default
    #[arg(long, value_name = "EFFORT", conflicts_with = "no_shrink", help_heading = "Minimizing options")]
    effort: Option<Effort>,
}

impl ReportOptions {
    /// Rejects a report that cannot be written, before the seeds run.
    pub(crate) fn check(&self) -> Result<(), UsageError> {
        if self.details && self.format != ReportFormat::Text {
            return Err(UsageError::new("`--details` only works with --format text"));
        }
        if !cfg!(feature = "report") && self.html.is_some() {
            return Err(UsageError::needs_feature("output as HTML", "report"));
        }
        if !cfg!(feature = "junit") && self.format == ReportFormat::Junit {
            return Err(UsageError::needs_feature("output as JUnit XML", "junit"));
        }
        self.html.as_deref().map_or(Ok(()), files::check_folder)
    }

    pub(crate) const fn shrinks(&self) -> bool {
        !self.no_shrink
    }

    /// The writer of the format; `None` for text.
    fn writer(&self) -> Result<Option<Writer>, UsageError> {
        match self.format {
            ReportFormat::Text => Ok(None),
            ReportFormat::Json => Ok(Some(sweeps::json_lines_with)),
            #[cfg(feature = "junit")]
            ReportFormat::Junit => Ok(Some(sweeps::junit_with)),
            #[cfg(not(feature = "junit"))]
            ReportFormat::Junit => self.check().map(|()| None),
            ReportFormat::Github => Ok(Some(|results, _| sweeps::github(results))),
            ReportFormat::Markdown => Ok(Some(sweeps::markdown)),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReportFormat {
    /// Tables and failure pages
    #[default]
    Text,
    /// One JSON object per scenario and line
    Json,
    /// JUnit XML, with a test for each scenario
    Junit,
    /// Annotations that GitHub shows next to the scenario file
    Github,
    /// Markdown for a pull request
    Markdown,
}

/// The rows of the table of results.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rows {
    /// One for each system or family, printed while the tour ran. If everything is as expected, the example of a failure follows.
    Systems {
        /// Whether all scenarios are shipped ones.
        is_shipped: bool,
    },
    /// One for each scenario, with details below the table.
    Scenarios {
        /// Whether the details contain the effects of all faults.
        faults: bool,
    },
}

/// How to report results.
pub(crate) struct SweepReport<'a> {
    pub(crate) app: &'a App,
    pub(crate) options: &'a ReportOptions,
    pub(crate) rows: Rows,
    /// How many seeds run in parallel while a failure is minimized.
    pub(crate) jobs: usize,
    /// Which log lines the timelines of failures contain.
    pub(crate) log: Option<&'a Directives>,
    /// If the sweep was stopped: the number of scenarios that should have run.
    pub(crate) stopped: Option<usize>,
}

impl SweepReport<'_> {
    /// Prints the results, and the failures outside these sweeps. Minimizes failures first, unless the sweep was stopped.
    ///
    /// # Errors
    /// If the output or an HTML page cannot be written.
    pub(crate) fn print(
        &self,
        side_failures: &[SideFailure],
        results: &[SweepResult],
        out: &mut dyn Write,
    ) -> Result<(), UsageError> {
        let (mut pages, writer) = (self.pages(), self.options.writer()?);
        match writer {
            Some(write) => self.print_for_programs(write, (results, side_failures), &mut pages, out)?,
            None => self.print_text(side_failures, results, &mut pages, out)?,
        }
        let totals = self.totals(results, side_failures);
        #[cfg(feature = "report")]
        if let Some(folder) = &self.options.html {
            let (file, reports) = overview::write(folder, &totals, (results, side_failures), &pages)?;
            if writer.is_none() {
                reports.iter().try_for_each(|file| print(out, &format!("\n report   {}", file.display())))?;
                print(out, &format!("\n overview {}", file.display()))?;
            }
        }
        if writer.is_none() { print(out, &format!("\n{totals}")) } else { Ok(()) }
    }

    fn pages(&self) -> FailurePages<'_> {
        let ReportOptions { html, no_shrink, effort, .. } = self.options;
        FailurePages {
            app: self.app,
            jobs: self.jobs,
            effort: (!no_shrink && self.stopped.is_none()).then_some(effort.unwrap_or_default()),
            log: self.log,
            html: html.as_deref(),
            minimized: SortedMap::new(),
            written: SortedMap::new(),
        }
    }

    /// Minimizes the first failure of a sweep that is not over, and prints it to standard error. The report shows it again, without further runs.
    ///
    /// # Errors
    /// If its HTML page cannot be written.
    pub(crate) fn announce_first_failure(&self, result: &SweepResult) -> Result<(), UsageError> {
        let Some(&first) = result.failures().first() else { return Ok(()) };
        let page = self.pages().page(result, first)?.page;
        if !crate::stop::stoppable().requested() {
            notice(&format!(
                "\n{page}\n\nThe other seeds run now. Ctrl-C ends the sweep, and prints its report."
            ));
        }
        Ok(())
    }

    /// Prints the table of a resilience report to standard error and writes its page, while the other runs go on. The report shows both again.
    pub(crate) fn announce_cells(&self, result: &SweepResult) {
        const UNFINISHED: &str = "The cells are complete. The verdict follows after the tries and the storms";
        let Some(surveyed) = self.pages().surveyed(result) else { return };
        let mut text = format!("\n{}\n\n", surveyed.text_of_cells());
        // If the page cannot be written, the report says so.
        #[cfg(feature = "report")]
        if let Some(Ok(file)) =
            self.options.html.as_ref().map(|it| overview::write_unfinished(it, UNFINISHED, surveyed))
        {
            text += &format!(" report   {}\n\n", file.display());
        }
        notice(&format!("{text}{UNFINISHED}; Ctrl-C ends them, and prints the report."));
    }

    /// Prints one result while others still run, if the format allows that. Returns whether it does.
    ///
    /// # Errors
    /// If the output cannot be written.
    pub(crate) fn print_early(&self, result: &SweepResult, out: &mut dyn Write) -> Result<bool, UsageError> {
        // The overview links to the pages of all results.
        if self.options.format != ReportFormat::Json || self.options.html.is_some() {
            return Ok(false);
        }
        self.print(&[], std::slice::from_ref(result), out)?;
        out.flush().map(|()| true).map_err(|error| not_printed(&error))
    }

    fn print_for_programs(
        &self,
        write: Writer,
        (results, side_failures): (&[SweepResult], &[SideFailure]),
        pages: &mut FailurePages<'_>,
        out: &mut dyn Write,
    ) -> Result<(), UsageError> {
        let surveys = Vec::from_iter(results.iter().map(|result| pages.surveyed(result)));
        let results = results.iter().map(|result| pages.scenario_result(result));
        let results = results.chain(side_failures.iter().map(|failure| Ok(failure.result())));

        let text = write(&results.collect::<Result<Vec<_>, _>>()?, &surveys);
        out.write_all(text.as_bytes()).map_err(|error| not_printed(&error))
    }

    fn print_text(
        &self,
        side_failures: &[SideFailure],
        results: &[SweepResult],
        pages: &mut FailurePages<'_>,
        out: &mut dyn Write,
    ) -> Result<(), UsageError> {
        claims::print_findings(
            results,
            matches!(self.rows, Rows::Scenarios { .. }),
            self.options.details,
            out,
        )?;
        for surveyed in results.iter().filter_map(|result| pages.surveyed(result)) {
            print(out, &format!("{}\n", surveyed.text()))?;
        }
        match self.rows {
            Rows::Systems { .. } => summary::print_unexpected(results, out)?,
            Rows::Scenarios { faults } => claims::print_scenarios(
                results,
                pages.app,
                Shown { faults, details: self.options.details },
                out,
            )?,
        }
        if let [result] = results {
            summary::print_replay(result, self.app, out)?;
        }
        for failure in results.iter().flat_map(|result| beyond::failures(self.app, result)) {
            print(out, &format!("\n{}", failure.page))?;
        }
        summary::print_failures(results, pages, out)?;
        if matches!(self.rows, Rows::Systems { .. }) && pages.effort.is_some() && side_failures.is_empty() {
            summary::print_example(results, pages, out)?;
            drill::print_drill(self.app, results, out)?;
        }
        summary::print_side_failures(side_failures, out)
    }

    /// How much ran, whether everything was as expected, and whether the sweep was stopped.
    fn totals(&self, results: &[SweepResult], side_failures: &[SideFailure]) -> String {
        let totals = summary::totals(results, side_failures, self.stopped.is_some());
        let Some(scenarios) = self.stopped else { return totals };
        let runs: u64 = results.iter().map(|result| result.tally.runs).sum();
        let left = scenarios - results.len();
        format!("{totals}\nstopped after {runs} runs; {left} of {scenarios} scenarios were not started")
    }
}

//! `replay`: one run, looked at closely.

mod saved_files;
mod walk;

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use stormglass_core::id::Address;
use stormglass_core::time::Duration;
use stormglass_core::trace::Kind;
use stormglass_core::verdict::Verdict;
use stormglass_explore::incident::Messages;
use stormglass_explore::report::ALERTS;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Minimized, Report, traced};
use stormglass_logging::Directives;
use stormglass_plan::engine::Tracing;
use stormglass_report::figures::{all_figures, figures_table};
use stormglass_report::traces;
use stormglass_report::{Failure, availability_page, failure_page};

use crate::app::App;
use crate::args::{RunId, cores};
use crate::exit::{ExitStatus, UsageError};
use crate::invocation::{extended, quoted};
use crate::minimizing::{command_to_continue, shrink_options};
use crate::output::{not_printed, notice, print, warn_about};
use crate::single_run::{SingleRun, minimized_case};
use crate::{files, html_page, kept, plan_file};

/// Run one seed again, or a saved plan, and show what happened
#[derive(Debug, Args)]
pub(crate) struct Replay {
    #[command(flatten)]
    run: RunId,
    /// The engine: madsim, turmoil or tokio [default: the engine of the scenario, or the kernel]
    #[arg(long, value_name = "ENGINE")]
    engine: Option<String>,
    /// Minimize the failure first. All other options then apply to the minimized run
    #[arg(long)]
    shrink: bool,
    /// How much work to spend on minimizing: a multiple of the default, or `more` for ten times the default
    #[arg(long, value_name = "EFFORT", requires = "shrink")]
    effort: Option<Effort>,
    /// Also save the minimized plan in this file, which `replay` can run
    #[arg(long, value_name = "FILE", requires = "shrink")]
    save: Option<PathBuf>,
    /// Show the state of all hosts at this virtual time, such as 2.1s
    #[arg(long, value_name = "TIME", conflicts_with_all = ["step", "trace", "availability", "format"])]
    at: Option<Duration>,
    /// Show the full state of this node or client, such as n1 or c0. Can be repeated
    #[arg(long, value_name = "HOST", requires = "at")]
    node: Vec<Address>,
    /// Save the files on the disks of programs at that time into this new folder: those of all nodes, or of each --node
    #[arg(long, value_name = "FOLDER", requires = "at")]
    save_files: Option<PathBuf>,
    /// Step through the run event by event, forward and backward. Commands come from standard input
    #[arg(long, conflicts_with_all = ["trace", "availability", "format"])]
    step: bool,
    /// The output format. All formats except text contain only the run
    #[arg(long, value_enum, default_value_t)]
    format: ReplayFormat,
    /// Write the output to this file instead of standard output
    #[arg(long, short, value_name = "FILE", requires = "format")]
    output: Option<PathBuf>,
    /// The messages in an HTML page: those between two times, such as 1h..1h30s, or `all` [default: all of a short run, and those around
    /// the violation, the faults and the milestones of a long one]
    #[arg(long, value_name = "FROM..TO|all", value_parser = html_page::messages)]
    messages: Option<Messages>,
    /// Print every event
    #[arg(long)]
    trace: bool,
    /// Print the log lines of systems and libraries with their time and node. The filter is that of RUST_LOG: info, raft=debug,warn.
    /// `disk` shows every change of a file, and `calls` every system call of programs. Their output is printed with any filter
    #[arg(long, value_name = "FILTER", conflicts_with_all = ["at", "step"])]
    log: Option<Directives>,
    /// Measure and print the availability of the system: outages, failovers, and latencies by region
    #[arg(long)]
    availability: bool,
}

/// The output format of `replay`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum ReplayFormat {
    /// The failure page
    #[default]
    Text,
    /// One JSON object per event and line
    Json,
    /// A trace for Perfetto (ui.perfetto.dev) and Chrome
    Perfetto,
    /// A log with vector clocks for ShiViz
    Shiviz,
    /// A page with charts of the incident and a space-time diagram. It is one file, and works offline
    Html,
}

/// A minimized run, and the run from which it was made.
struct MinimizedRun {
    original: Report,
    minimized: Minimized,
    /// The command that continues minimizing, if the limit of effort was reached.
    command_to_continue: Option<String>,
}

impl Replay {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.check_options()?;
        let mut run = SingleRun::find(app, &self.run)?.on(self.engine.as_deref())?;
        if self.save_files.is_some() && !app.facts_of(&run.scenario).has_operating_system {
            let system = &run.scenario.system;
            return Err(UsageError::new(format!(
                "only programs have files to save; for `{system}`, --node shows what is on a disk"
            )));
        }
        let minimized = if self.shrink { self.minimize(app, &mut run)? } else { None };
        let minimized = minimized.as_ref();
        if let Some(filter) = &self.log {
            run.case = run.case.logging(filter);
        }
        if self.at.is_some() || self.step {
            let mut steps = run.case.walk(run.seed).map_err(|problem| run.error(&problem))?;
            let Some(time) = self.at else {
                return walk::step(&mut *steps, &mut std::io::stdin().lock(), out);
            };
            let status = walk::show_state_at(&mut *steps, time, &self.node, out)?;
            if let Some(folder) = &self.save_files {
                saved_files::save(&*steps, &self.node, folder, out)?;
            }
            return Ok(status);
        }
        match (self.format, &self.output) {
            (ReplayFormat::Text, _) => self.print_page(run, minimized, out),
            (_, None) => self.export(app, &run, minimized, out),
            (_, Some(file)) => {
                let mut status = ExitStatus::Ok;
                files::replace(file, |out| {
                    status = self.export(app, &run, minimized, out)?;
                    Ok(())
                })?;
                Ok(status)
            }
        }
    }

    /// Rejects options that would have no effect, and a file that must not be overwritten.
    fn check_options(&self) -> Result<(), UsageError> {
        self.save_files.as_deref().map_or(Ok(()), saved_files::check_target)?;
        if self.messages.is_some() && self.format != ReplayFormat::Html {
            return Err(UsageError::new("`--messages` only works with --format html"));
        }
        let text_only = [("--trace", self.trace), ("--availability", self.availability)];
        let text_only = text_only.iter().find(|(_, given)| *given).map(|(option, _)| option);
        match (self.format, text_only, &self.output) {
            (ReplayFormat::Text, _, Some(_)) => {
                Err(UsageError::new("--output needs another format than text, such as --format html"))
            }
            (ReplayFormat::Text, ..) | (_, None, _) => {
                self.save.as_deref().map_or(Ok(()), plan_file::check_target)
            }
            (_, Some(option), _) => Err(UsageError::new(format!("`{option}` only works with --format text"))),
        }
    }

    /// Replaces the run with the minimized run. Returns `None` if the run passes or has no plan to minimize: then only its page can be
    /// shown, and other options are rejected.
    fn minimize(&self, app: &App, run: &mut SingleRun) -> Result<Option<MinimizedRun>, UsageError> {
        let effort = self.effort.unwrap_or_default();
        let original = run.report()?;
        let minimized = match run.check_to_minimize(&original) {
            Some(check) => run.minimize(check, effort)?,
            None => None,
        };
        let Some(minimized) = minimized else {
            let page = matches!(self.format, ReplayFormat::Text | ReplayFormat::Html);
            if page && self.save.is_none() && self.at.is_none() && !self.step {
                return Ok(None);
            }
            return Err(UsageError::new(format!(
                "`{}` seed {} has no minimized run ({}); remove --shrink to see the run itself",
                run.scenario.name, original.seed, original.verdict
            )));
        };
        let mut replay = run.replay.clone();
        if let Some(file) = &self.save {
            let (scenario, check) = (&run.scenario.name, &minimized.signature.check);
            let title = format!("# Minimized from {scenario}, seed {}: {check}: ", original.seed);
            plan_file::save(file, &plan_file::minimized(&title, original.seed, &minimized))?;
            replay = app.line(&format!("replay {}", quoted(&file.to_string_lossy())));
        }
        let command_to_continue = command_to_continue(&minimized, &replay, effort);
        run.case = minimized_case(app, &minimized)?;
        run.seed = minimized.report.seed;
        run.replay = extended(&run.replay, &shrink_options(effort));
        Ok(Some(MinimizedRun { original, minimized, command_to_continue }))
    }

    /// Prints the failure page, and before it the events, log lines and availability that were requested.
    fn print_page(
        &self,
        mut run: SingleRun,
        minimized: Option<&MinimizedRun>,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        if self.trace || self.log.is_some() {
            let tracing = if self.trace { Tracing::On } else { Tracing::Overview };
            let traced = traced(&*run.case, run.seed, tracing).map_err(|problem| run.error(&problem))?;
            let records = traced.trace.iter().flat_map(|trace| &trace.records);
            for record in records.filter(|record| self.trace || record.kind == Kind::Log) {
                print(out, &record.to_string())?;
            }
            print(out, "")?;
        }
        if self.availability {
            run.case = run.case.measuring();
        }
        let report = run.report()?;
        match report.availability.as_deref() {
            Some(Ok(measured)) => print(out, &format!("{}\n", availability_page(measured)))?,
            Some(Err(undecided)) => print(out, &format!("availability is unknown: {}\n", undecided.reason))?,
            None => {}
        }
        let figures = all_figures(&report);
        if !figures.is_empty() {
            print(out, &format!("{}\n", figures_table(&figures)))?;
        }
        print(out, &failure_page(&failure(&run, &report, minimized)))?;
        if let Some(file) = &self.save {
            print(out, &format!(" saved    {}", file.display()))?;
        }
        let Report { digest, stats, succeeded, invoked, .. } = &report;
        // Saved plans are minimized already, and calculations, which have no operations, cannot be.
        let can_be_minimized = self.run.seed.is_some() && self.engine.is_none() && *invoked > 0;
        if minimized.is_none()
            && can_be_minimized
            && run.check_to_minimize(&report).is_some_and(|check| check != ALERTS)
        {
            print(out, &format!(" minimize {}", extended(&run.replay, &shrink_options(Effort::DEFAULT))))?;
        }
        let events = stats.events;
        // A run that has not begun, or that another engine has lost, has no counts.
        if digest.0 != 0 || !["panic", "hang"].contains(&report.verdict.check()) {
            print(
                out,
                &format!(" digest   {digest} after {events} events, {succeeded} of {invoked} operations ok"),
            )?;
        }
        warn_about(&run.scenario.name, &run.case.remarks());
        if let Some(warning) = self.unmet_expectation(&run, &report) {
            print(out, &format!("\n{warning}"))?;
        }
        Ok(self.exit_status(&run, &report))
    }

    /// A plan that has lost its violation is undecided: the code of a violation would tell a script that it still shows it.
    fn exit_status(&self, run: &SingleRun, report: &Report) -> ExitStatus {
        match report.verdict {
            Verdict::Ok if self.unmet_expectation(run, report).is_none() => ExitStatus::Ok,
            Verdict::Ok | Verdict::Unknown(_) => ExitStatus::Undecided,
            Verdict::Violated(_) => ExitStatus::Violated,
        }
    }

    /// The warning for a saved plan whose run lacks the expected violation. A scenario does not expect it of every seed.
    fn unmet_expectation(&self, run: &SingleRun, report: &Report) -> Option<String> {
        let missing =
            kept::missing_violation(&run.scenario.expect, report).filter(|_| self.run.seed.is_none())?;
        Some(format!("NOT AS EXPECTED  {missing}"))
    }

    /// Writes the run in a format for other programs.
    fn export(
        &self,
        app: &App,
        run: &SingleRun,
        minimized: Option<&MinimizedRun>,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let conclude = |report: &Report| {
            if let Some(warning) = self.unmet_expectation(run, report) {
                notice(&warning);
            }
            self.exit_status(run, report)
        };
        if self.format == ReplayFormat::Html {
            let report = run.report()?;
            let messages = self.messages.unwrap_or_default();
            html_page::write(app, &*run.case, &failure(run, &report, minimized), messages, cores(), out)?;
            return Ok(conclude(&report));
        }
        let report = traced(&*run.case, run.seed, Tracing::On).map_err(|problem| run.error(&problem))?;
        let Some(trace) = &report.trace else {
            let name = &run.scenario.name;
            return Err(UsageError::new(match report.verdict.check() {
                "panic" => format!("`{name}` left no trace: {}", report.verdict),
                _ => format!("`{name}` is a calculation, which has no events"),
            }));
        };
        let mut out = std::io::BufWriter::new(out);
        let written = match self.format {
            ReplayFormat::Perfetto => traces::perfetto(trace, &mut out),
            ReplayFormat::Shiviz => traces::shiviz(trace, &mut out),
            ReplayFormat::Json | ReplayFormat::Text | ReplayFormat::Html => {
                traces::json_lines(trace, &mut out)
            }
        };
        written.and_then(|()| out.flush()).map_err(|error| not_printed(&error))?;
        Ok(conclude(&report))
    }
}

/// The content of the failure page.
fn failure<'f>(run: &'f SingleRun, report: &'f Report, minimized: Option<&'f MinimizedRun>) -> Failure<'f> {
    let failure = Failure::new(&run.scenario, report, &run.replay);
    match minimized {
        Some(MinimizedRun { original, minimized, command_to_continue }) => Failure {
            report: original,
            minimized: Some(minimized),
            command_to_continue: command_to_continue.as_deref(),
            ..failure
        },
        None => failure,
    }
}

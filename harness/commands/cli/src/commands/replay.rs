//! `replay`: one run, looked at closely.

mod inside;
mod saved_files;
mod walk;

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use stormglass_core::id::Address;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::incident::Messages;
use stormglass_explore::logging::Directives;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Report, traced};
use stormglass_plan::engine::Tracing;
use stormglass_report::{Tally, traces};
use stormglass_runner::replay::{self, Shown, print_events};

use crate::app::App;
use crate::args::{RunId, cores};
use crate::exit::{ExitStatus, UsageError};
use crate::minimizing::Minimizer;
use crate::output::{not_printed, notice};
use crate::{files, html_page, kept, plan_file, single_run};

/// Run one seed or a saved plan again, and show what happened
#[derive(Debug, Args)]
#[command(after_help = "
    # Minimize the failure of one seed, and show its story.
    replay raft/bug-even-quorum --seed 0 --shrink
    # Show the state of all hosts at a virtual time.
    replay raft/storm --seed 0 --at 2s
    # Write a page with a diagram of all messages.
    replay raft/storm --seed 0 --format html --output run.html
")]
pub(crate) struct Replay {
    #[command(flatten)]
    run: RunId,
    /// Run on this engine: madsim, turmoil or tokio [default: the engine of the scenario, or the kernel]
    #[arg(long, value_name = "ENGINE", help_heading = "Execution options")]
    engine: Option<String>,
    /// Minimize the failure first. All other options then apply to the minimized run
    #[arg(long, help_heading = "Minimizing options")]
    shrink: bool,
    /// Spend this multiple of the default work on minimizing. The word `more` means ten times the default
    #[arg(long, value_name = "EFFORT", requires = "shrink", help_heading = "Minimizing options")]
    effort: Option<Effort>,
    /// Save the minimized plan in this file [default: one in target/stormglass]
    #[arg(long, value_name = "FILE", requires = "shrink", help_heading = "Minimizing options")]
    save: Option<PathBuf>,
    /// Show the state of all hosts at this virtual time, such as 2.1s
    #[arg(long, value_name = "TIME", conflicts_with_all = ["step", "trace", "availability", "format"], help_heading = "Inspection options")]
    at: Option<Duration>,
    /// Select a node or client, such as n1, c0 or db. With --at, show its full state. With --log or --trace, leave out the lines of the others. You can
    /// repeat this option
    #[arg(long, value_name = "HOST", requires = "at", help_heading = "Inspection options")]
    node: Vec<String>,
    /// Save the files on the disks at the time of --at into this new folder. With --node, save only those of the named nodes
    #[arg(long, value_name = "FOLDER", requires = "at", help_heading = "Options to inspect real programs")]
    save_files: Option<PathBuf>,
    #[command(flatten)]
    inside: inside::Inside,
    /// Step through the run event by event, forward and backward. Commands come from standard input
    #[arg(long, conflicts_with_all = ["trace", "availability", "format"], help_heading = "Inspection options")]
    step: bool,
    /// Choose the output format. All formats except text contain only the run
    #[arg(long, value_enum, default_value_t, help_heading = "Output options")]
    format: ReplayFormat,
    /// Write the output to this file instead of standard output
    #[arg(long, short, value_name = "FILE", requires = "format", help_heading = "Output options")]
    output: Option<PathBuf>,
    /// Include these messages in an HTML page: those between two times, such as 1h..1h30s, or `all` [default: all of a short run, and those around the
    /// violation, the faults and the milestones of a long one]
    #[arg(long, value_name = "FROM..TO|all", value_parser = messages, help_heading = "Output options")]
    messages: Option<Messages>,
    /// Print every event
    #[arg(long, help_heading = "Output options")]
    trace: bool,
    /// Print the log lines of systems and libraries with their time and node. The filter has the syntax of RUST_LOG, such as info or raft=debug,warn. The
    /// filter `disk` shows every change of a file, and `calls` shows every system call of programs. The output of programs is printed with any filter
    #[arg(long, value_name = "FILTER", conflicts_with_all = ["at", "step"], help_heading = "Output options")]
    log: Option<Directives>,
    /// Do not mask secrets in the lines of --log
    #[arg(long, requires = "log", conflicts_with = "format", help_heading = "Output options")]
    pub(crate) show_secrets: bool,
    /// Measure and print the availability of the system: outages, failovers, and latencies by region
    #[arg(long, help_heading = "Output options")]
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

impl Replay {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.check_options()?;
        self.reject_idle_options()?;
        let mut run = single_run::find(app, &self.run)?.on(self.engine.as_deref())?;
        if self.save_files.is_some() && !app.facts_of(&run.scenario).has_operating_system {
            let system = &run.scenario.system;
            return Err(UsageError::new(format!(
                "only programs have files to save; for `{system}`, --node shows what is on a disk"
            )));
        }
        let names = run.case.host_names(run.seed);
        let hosts: Vec<Address> = self
            .node
            .iter()
            .map(|word| names.find(word))
            .collect::<Result<_, _>>()
            .map_err(UsageError::new)?;
        self.inside.check(&hosts, app.facts_of(&run.scenario).has_operating_system, &run.scenario.system)?;
        let mut minimized = None;
        if self.shrink {
            let minimizer = Minimizer {
                caller: app.console().caller,
                effort: self.effort.unwrap_or_default(),
                jobs: cores(),
            };
            let is_page = matches!(self.format, ReplayFormat::Text | ReplayFormat::Html);
            let is_optional = is_page
                && self.save.is_none()
                && self.at.is_none()
                && !self.step
                && self.inside.option().is_none();
            minimized =
                replay::minimize(&app.registry, minimizer, &mut run, self.save.as_deref(), is_optional)?;
        }
        // With any filter, the trace also records roles and losses.
        let nothing = self.trace.then(|| "off".parse().expect("this is a filter"));
        if let Some(filter) = self.log.as_ref().or(nothing.as_ref()) {
            run.case = run.case.logging(filter);
        }
        if self.inside.option().is_some() {
            return self.inside.execute(&run, self.at.unwrap_or_default(), &hosts, out);
        }
        if self.at.is_some() || self.step {
            let mut steps = run.case.walk(run.seed).map_err(|problem| run.error(&problem))?;
            names.legend().iter().for_each(|legend| notice(&format!("note: {legend}")));
            let Some(time) = self.at else {
                return walk::step(&mut steps, &mut std::io::stdin().lock(), out);
            };
            let status = walk::show_state_at(&mut steps, time, &hosts, out)?;
            if let Some(folder) = &self.save_files {
                saved_files::save(&steps, &hosts, folder, out)?;
            }
            return Ok(status);
        }
        if self.availability {
            run.case = run.case.measuring();
        }
        let find = &|origin: &_| kept::scenario_of(app, origin);
        let shown =
            Shown { console: app.console(), find, run, minimized, can_be_minimized: self.engine.is_none() };
        match (self.format, &self.output) {
            (ReplayFormat::Text, _) => {
                if self.trace || self.log.is_some() {
                    let tracing = if self.trace { Tracing::On } else { Tracing::Overview };
                    print_events(&shown.run, tracing, &hosts, out)?;
                }
                shown.print(self.save.as_deref(), out)
            }
            (_, None) => self.export(app, &shown, out),
            (_, Some(file)) => {
                let mut status = ExitStatus::Ok;
                files::replace(file, |out| {
                    status = self.export(app, &shown, out)?;
                    Ok(())
                })?;
                Ok(status)
            }
        }
    }

    pub(crate) fn passes_bytes(&self) -> bool {
        matches!(self.inside.option(), Some("--exec" | "--gdb"))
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

    /// The parser does not insist on a required option if that conflicts with a given one.
    fn reject_idle_options(&self) -> Result<(), UsageError> {
        let has_lines = self.format == ReplayFormat::Text && (self.trace || self.log.is_some());
        let options = [
            (
                "--node",
                !self.node.is_empty() && self.at.is_none() && !has_lines,
                "--at, or --log or --trace as text",
            ),
            ("--save-files", self.save_files.is_some() && self.at.is_none(), "--at"),
            ("--show-secrets", self.show_secrets && self.log.is_none(), "--log"),
            ("--process", self.inside.has_idle_process(), "--gdb"),
        ];
        let idle = options.into_iter().find(|&(_, is_idle, _)| is_idle);
        idle.map_or(Ok(()), |(option, _, needed)| {
            Err(UsageError::new(format!("{option} has no effect without {needed}")))
        })
    }

    /// Writes the run in a format for other programs.
    fn export(&self, app: &App, shown: &Shown<'_>, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let run = &shown.run;
        let conclude = |report: &Report| {
            shown.advise(report);
            if let Some(reason) =
                Tally::of_faults(report).missing(&run.scenario).filter(|_| report.verdict.is_ok())
            {
                notice(&format!("note: {}: {reason}", run.scenario.name));
            }
            let (conclusion, status) = shown.conclusion(report)?;
            conclusion.iter().for_each(|text| notice(text));
            Ok(status)
        };
        if self.format == ReplayFormat::Html {
            let report = run.report()?;
            let messages = self.messages.unwrap_or_default();
            html_page::write(&app.registry, &run.case, &shown.failure(&report), messages, cores(), out)?;
            return conclude(&report);
        }
        let report = traced(&run.case, run.seed, Tracing::On).map_err(|problem| run.error(&problem))?;
        let Some(trace) = &report.trace else {
            let name = &run.scenario.name;
            return Err(UsageError::new(match report.verdict.check() {
                "panic" => format!("`{name}` left no trace: {}", report.verdict),
                _ => format!("`{name}` is a calculation, which has no events"),
            }));
        };
        // The output masks secrets only in a whole document.
        let mut text = Vec::new();
        let written = match self.format {
            ReplayFormat::Perfetto => traces::perfetto(trace, &mut text),
            ReplayFormat::Shiviz => traces::shiviz(trace, &mut text),
            ReplayFormat::Json | ReplayFormat::Text | ReplayFormat::Html => {
                traces::json_lines(trace, &mut text)
            }
        };
        written.and_then(|()| out.write_all(&text)).map_err(|error| not_printed(&error))?;
        conclude(&report)
    }
}

/// Parses the value of `--messages`.
fn messages(text: &str) -> Result<Messages, String> {
    if text == "all" {
        return Ok(Messages::All);
    }
    let (from, until) = text.split_once("..").ok_or("expected two times such as 1h..1h30s, or `all`")?;
    let time = |text: &str| {
        text.parse::<Duration>().map(|since| Time::ZERO + since).map_err(|error| error.to_string())
    };
    match (time(from)?, time(until)?) {
        (first, last) if first < last => Ok(Messages::Between(first, last)),
        _ => Err(format!("{until} must be later than {from}")),
    }
}

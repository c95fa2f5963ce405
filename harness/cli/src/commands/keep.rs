//! `keep`: a minimized failure as a regression test.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::Report;
use stormglass_explore::shrink::Effort;
use stormglass_report::{Failure, failure_page};

use crate::app::App;
use crate::args::RunId;
use crate::exit::{ExitStatus, UsageError};
use crate::invocation::quoted;
use crate::minimizing::{command_to_continue, effort_of_patience};
use crate::output::print;
use crate::single_run::SingleRun;
use crate::{files, plan_file};

/// Minimize a failure and keep it as a file, which tests run before everything else
#[derive(Debug, Args)]
pub(crate) struct Keep {
    #[command(flatten)]
    run: RunId,
    /// The name of the file, without its extension [default: scenario and seed]
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// The engine, which the kept plan then contains [default: the engine of the scenario]
    #[arg(long, value_name = "ENGINE")]
    engine: Option<String>,
    /// The check that the minimized run must violate [default: the first one that the run violates]
    #[arg(long, value_name = "CHECK")]
    check: Option<String>,
    /// How much work to spend on minimizing: a multiple of the default, or `more` for ten times the default
    #[arg(long, value_name = "EFFORT")]
    effort: Option<Effort>,
    /// The former limit in seconds, of which 10 are the default effort
    #[arg(long, hide = true, value_name = "SECONDS", conflicts_with = "effort", value_parser = crate::args::number::<u64>())]
    patience: Option<u64>,
}

impl Keep {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let run = SingleRun::find(app, &self.run)?.on(self.engine.as_deref())?;
        let report = run.report()?;
        let check = self.choose_check(&run, &report)?;
        let title = self.title(&run, report.seed, &check);
        let file = self.choose_file(app, &run.scenario.name, report.seed, &title)?;
        let effort =
            self.effort.or(self.patience.map(|seconds| effort_of_patience(seconds, 10))).unwrap_or_default();
        let minimized = run.minimize(&check, effort)?.ok_or_else(|| {
            UsageError::new(format!("seed {} cannot be kept: `{check}` does not depend on a plan", run.seed))
        })?;
        let replay = app.line(&format!("replay {}", quoted(&file.to_string_lossy())));
        let command_to_continue = command_to_continue(&minimized, &replay, effort);
        let failure = Failure {
            minimized: Some(&minimized),
            command_to_continue: command_to_continue.as_deref(),
            ..Failure::new(&run.scenario, &report, &replay)
        };
        // The file comes first, because the output may be closed early.
        plan_file::save(&file, &plan_file::minimized(&title, report.seed, &minimized))?;
        print(out, &failure_page(&failure))?;
        let expected = match run.scenario.bug.is_some() || run.scenario.must_find_bug() {
            true => "it must still find the planted bug",
            false => "it fails until the bug is fixed",
        };
        print(out, &format!(" kept     {}: tests run it first, and {expected}", file.display()))?;
        Ok(ExitStatus::Ok)
    }

    /// The check for which the run is kept.
    fn choose_check(&self, run: &SingleRun, report: &Report) -> Result<String, UsageError> {
        let (name, seed) = (&run.scenario.name, report.seed);
        if stormglass_explore::is_refusal(&report.verdict) && self.check.is_none() {
            return Err(UsageError::new(format!(
                "`{name}` seed {seed} has no plan to keep: {}",
                report.verdict
            )));
        }
        let passes = || {
            let verdict = &report.verdict;
            UsageError::new(format!(
                "`{name}` seed {seed} does not fail ({verdict}): only failures can be kept"
            ))
        };
        let Some(check) = &self.check else {
            return run.check_to_minimize(report).map(str::to_owned).ok_or_else(passes);
        };
        let violated = report.verdicts.iter().filter(|verdict| verdict.violation().is_some());
        let violated: Vec<&str> = violated.map(Verdict::check).collect();
        if violated.contains(&&check[..]) {
            Ok(check.clone())
        } else if violated.is_empty() {
            Err(passes())
        } else {
            Err(UsageError::new(format!(
                "`{name}` seed {seed} does not violate `{check}`; it violates {}",
                violated.join(", ")
            )))
        }
    }

    /// The file for the plan. It must not contain another failure.
    fn choose_file(&self, app: &App, scenario: &str, seed: Seed, title: &str) -> Result<PathBuf, UsageError> {
        let name = match &self.name {
            Some(name) if is_file_name(name) => name.clone(),
            Some(name) => {
                return Err(UsageError::new(format!(
                    "`{name}` is not a valid name: use letters, digits, `-`, `_` and `.`"
                )));
            }
            None => format!("{}-{seed}", files::stem(scenario)),
        };
        let file = app.library.regressions().join(format!("{name}.toml"));
        match std::fs::read_to_string(&file) {
            Ok(old) if !old.starts_with(title) => Err(UsageError::new(format!(
                "`{}` contains another failure; choose another name with --name, or delete the file",
                file.display()
            ))),
            _ => Ok(file),
        }
    }

    /// The first words of the file. They identify the failure.
    fn title(&self, run: &SingleRun, seed: Seed, check: &str) -> String {
        let engine = self.engine.as_ref().map(|engine| format!(" on {engine}")).unwrap_or_default();
        let values: String =
            self.run.set.iter().map(|value| format!(" with {value}").replace('\n', " ")).collect();
        format!("# Kept from {}{values}{engine}, seed {seed}: {check}: ", run.scenario.name)
    }
}

fn is_file_name(name: &str) -> bool {
    let is_allowed = |char: char| char.is_alphanumeric() || "-_.".contains(char);
    !name.is_empty() && !name.starts_with('.') && name.chars().all(is_allowed)
}

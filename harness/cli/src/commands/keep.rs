//! `keep`: a minimized failure as a regression test.

use std::io::Write;

use clap::Args;
use stormglass_console::keep::Keeping;
use stormglass_explore::shrink::Effort;

use crate::app::App;
use crate::args::{RunId, cores};
use crate::exit::{ExitStatus, UsageError};
use crate::minimizing::{Minimizer, effort_of_patience};
use crate::single_run;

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
        let run = single_run::find(app, &self.run)?.on(self.engine.as_deref())?;
        let engine = self.engine.as_ref().map(|engine| format!(" on {engine}")).unwrap_or_default();
        let values: String =
            self.run.set.iter().map(|value| format!(" with {value}").replace('\n', " ")).collect();
        let effort =
            self.effort.or(self.patience.map(|seconds| effort_of_patience(seconds, 10))).unwrap_or_default();
        let keeping = Keeping {
            minimizer: Minimizer { caller: app.console().caller, effort, jobs: cores() },
            folder: &app.library.regressions(),
            name: self.name.as_deref(),
            check: self.check.as_deref(),
            variant: &(values + &engine),
        };
        keeping.keep(&run, out)
    }
}

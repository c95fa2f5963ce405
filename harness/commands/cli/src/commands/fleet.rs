//! `fleet`: a sweep that many machines share. Each of its commands has a file.

mod report;
mod run;
mod status;
mod work;

use std::io::Write;

use crate::fleet::Workers;
use clap::{Args, Subcommand};

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};

const ALERTS_UNCHECKED: &str =
    "note: workers do not test alerts; `fleet report` tests those of the first seed, and `alerts` any other";

/// Share a sweep among many machines
///
/// The machines share only a folder. Slurm, Kubernetes or any other scheduler can start the workers.
#[derive(Debug, Args)]
#[command(after_help = "
    # Submit a million seeds to Slurm.
    fleet run raft/storm --seeds 1_000_000 --out night --on slurm
    # Print the results when the workers have finished.
    fleet report night
")]
pub(crate) struct Fleet {
    #[command(subcommand)]
    command: FleetCommand,
}

#[derive(Debug, Subcommand)]
enum FleetCommand {
    Run(run::Run),
    Status(status::Status),
    Report(report::Report),
    Work(work::Work),
}

impl Fleet {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        match &self.command {
            FleetCommand::Run(run) => run.execute(app, out),
            FleetCommand::Status(status) => status.execute(out),
            FleetCommand::Report(report) => report.execute(app, out),
            FleetCommand::Work(work) => work.execute(app, out),
        }
    }
}

/// Parses the value of `--workers`.
fn workers(text: &str) -> Result<Workers, Box<dyn std::error::Error + Send + Sync>> {
    Ok(Workers::new(text.replace('_', "").parse()?)?)
}

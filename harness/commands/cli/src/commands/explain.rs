//! `explain`: the plan of one seed.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use crate::app::App;
use crate::args::RunId;
use crate::exit::{ExitStatus, UsageError};
use crate::invocation::quoted;
use crate::output::print;
use crate::plan_file;
use crate::single_run;

/// Show the plan of one seed without running it
///
/// The plan lists the nodes, clients, faults and operations of the run. To see why a run fails, use `replay` or `blame`.
#[derive(Debug, Args)]
#[command(after_help = "
    # Show what one seed would do.
    explain raft/storm --seed 7
    # Save its plan, so that you can edit and replay it.
    explain raft/storm --seed 7 --save plan.toml
")]
pub(crate) struct Explain {
    #[command(flatten)]
    run: RunId,
    /// Also save the plan in this file, which `replay` can run
    #[arg(long, value_name = "FILE", help_heading = "Output options")]
    save: Option<PathBuf>,
}

impl Explain {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.save.as_deref().map_or(Ok(()), plan_file::check_target)?;
        let run = single_run::find(app, &self.run)?;
        let page = run.case.page(run.seed).map_err(|problem| run.error(&problem))?;
        print(out, page.trim_end())?;
        if let Some(file) = &self.save {
            let text = run.case.file(run.seed).map_err(|problem| run.error(&problem))?;
            plan_file::save(file, &text)?;
            let replay = app.line(&format!("replay {}", quoted(&file.to_string_lossy())));
            print(out, &format!("\nsaved in {}; run it with: {replay}", file.display()))?;
        }
        Ok(ExitStatus::Ok)
    }
}

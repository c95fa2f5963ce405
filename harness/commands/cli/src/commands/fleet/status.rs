//! `fleet status`: how far a sweep is.

use std::io::Write;
use std::path::PathBuf;

use crate::fleet::{Folder, metrics};
use clap::Args;

use crate::exit::{ExitStatus, UsageError};
use crate::output::{notice, print};

/// Print the progress of a sweep, the speed of its machines, and its failures
#[derive(Debug, Args)]
#[command(after_help = "
    # Show the progress.
    fleet status night
    # Print the same for Prometheus.
    fleet status night --metrics
")]
pub(crate) struct Status {
    /// Give the folder of the sweep
    #[arg(value_name = "DIR")]
    sweep: PathBuf,
    /// Print metrics for Prometheus instead of tables
    #[arg(long, help_heading = "Output options")]
    metrics: bool,
}

impl Status {
    pub(crate) fn execute(&self, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let folder = Folder::open(&self.sweep)?;
        let status = crate::fleet::Status::read(&folder)?;
        let text = if self.metrics { metrics::text(&status) } else { status.page() };
        print(out, text.trim_end())?;
        if !self.metrics && !folder.is_of_this_build()? {
            let build = &folder.manifest().build;
            notice(&format!(
                "note: only build {build} can continue this sweep or replay its seeds, and this is another build"
            ));
        }
        Ok(ExitStatus::Ok)
    }
}

//! `init`: a crate for one's own system.

use std::io::Write;

use clap::Args;
use stormglass_init::NewCrate;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// Write a crate for your own system, with an example, scenarios, tests and a workflow for CI
#[derive(Debug, Args)]
pub(crate) struct Init {
    #[command(flatten)]
    new_crate: NewCrate,
}

impl Init {
    pub(crate) fn execute(&self, _app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        print(out, &self.new_crate.write().map_err(UsageError::new)?)?;
        Ok(ExitStatus::Ok)
    }
}

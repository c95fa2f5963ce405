//! `init`: a crate for one's own system.

use std::io::Write;

use clap::Args;
use stormglass_init::NewCrate;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// Create a crate that tests your own system
///
/// The crate contains an example system, scenarios, tests and a workflow for CI.
#[derive(Debug, Args)]
#[command(after_help = "
    # Start with nodes that are state machines.
    init shop
    # Start with a program that runs unmodified.
    init shop --flavour program
")]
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

//! `model`: predictions for times that are too long to run.

mod availability;
mod downtime;

use std::io::Write;

use clap::{Args, Subcommand};

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};

/// Predict the availability of a system over years, from formulas or from drills
#[derive(Debug, Args)]
#[command(after_help = "
    # Calculate the availability of three regions, of which two must be up.
    model availability --regions 3 --structure 2-of-3
    # Estimate the downtime if a region is lost twice a year.
    model downtime deployment/region-loss=2/y
")]
pub(crate) struct Model {
    #[command(subcommand)]
    property: Property,
}

#[derive(Debug, Subcommand)]
enum Property {
    Availability(availability::Availability),
    Downtime(downtime::Downtime),
}

impl Model {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        match &self.property {
            Property::Availability(command) => command.execute(out),
            Property::Downtime(command) => command.execute(app, out),
        }
    }
}

//! `schema`: the JSON Schema of scenario files.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::files;
use crate::output::print;
use crate::system_settings::schema_text;

/// Print the JSON Schema of scenario files
///
/// Editors use the schema to complete and check these files.
#[derive(Debug, Args)]
#[command(after_help = "
    # Update the schema beside your scenarios.
    schema --output scenarios/scenario.schema.json
")]
pub(crate) struct Schema {
    /// Write the schema to this file instead of standard output
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
}

impl Schema {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let text = schema_text(&app.registry);
        match &self.output {
            Some(file) => files::replace(file, |out| print(out, text.trim_end()))?,
            None => print(out, text.trim_end())?,
        }
        Ok(ExitStatus::Ok)
    }
}

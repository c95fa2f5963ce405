//! `compose`: prints the scenario that a Compose file becomes.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use crate::app::App;
use crate::containers::{self, Use};
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// Print the scenario that a Compose file becomes
///
/// Other commands take the Compose file itself, and a scenario can extend it. This shows what they see, and needs no image.
#[derive(Debug, Args)]
pub(crate) struct Compose {
    /// A file whose name ends with .yaml or .yml
    #[arg(default_value = "compose.yaml")]
    file: PathBuf,
}

impl Compose {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let other = || {
            Err(UsageError::new(format!(
                "the name of a Compose file ends with .yaml or .yml, and `{}` does not",
                self.file.display()
            )))
        };
        let source = containers::translated(&self.file, Use::Alone).unwrap_or_else(other)?;
        source.scenario(&app.registry.names())?;
        print(out, source.text.trim_end())?;
        Ok(ExitStatus::Ok)
    }
}

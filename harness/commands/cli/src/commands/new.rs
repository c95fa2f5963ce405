//! `new`: the file of a new scenario.

use std::io::Write;

use clap::Args;
use stormglass_files::draft::Draft;
use stormglass_files::schema;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::invocation::quoted;
use crate::new_scenario;
use crate::system_settings::described;

/// Create a scenario file that explains its keys and is ready to run
#[derive(Debug, Args)]
#[command(after_help = "
    # Write scenarios/raft/mine.toml.
    new raft/mine
    # Start a scenario for real programs.
    new shop/storm --system programs
")]
pub(crate) struct New {
    /// Name the scenario, such as `raft/mine` for the file `raft/mine.toml`
    name: String,
    /// Test this system [default: the part of the name before `/`]
    #[arg(long, short, value_name = "SYSTEM")]
    system: Option<String>,
}

impl New {
    /// Writes the scenario, and the schema of scenario files if it is missing.
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let prefix = self.name.split_once('/').map(|(system, _)| system);
        let Some(system) = self.system.as_deref().or(prefix) else {
            return Err(self.without_system(app));
        };
        let subject = app.system(system)?;
        // Scenarios are in subfolders, so a name without a folder gets that of its system.
        let name = if prefix.is_some() { self.name.clone() } else { format!("{system}/{}", self.name) };
        let file = new_scenario::file(app, &name)?;
        let text = Draft {
            name: &name,
            system,
            bugs: subject.bugs,
            workload: subject.workload,
            settings: &subject.settings(),
            schema: &schema::line(name.matches('/').count()),
            command: app.called(),
        }
        .text_with(&described(subject));
        new_scenario::write(app, &name, &file, &text, out)?;
        Ok(ExitStatus::Ok)
    }

    /// The error for a name that contains no system.
    fn without_system(&self, app: &App) -> UsageError {
        let name = &self.name;
        if app.registry.get(name).is_some() {
            let line = app.line(&format!("new {name}/mine"));
            return UsageError::new(format!("`{name}` is a system; add a name for the scenario: {line}"));
        }
        let line = app.line(&format!("new {}", quoted(name)));
        let list = app.line("list systems");
        UsageError::new(format!(
            "the system of `{name}` is missing: {line} --system SYSTEM; `{list}` shows all systems"
        ))
    }
}

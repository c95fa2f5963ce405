//! `copy`: a shipped scenario as a file of the user.

use std::io::{ErrorKind, Write};
use std::path::Path;

use clap::Args;
use stormglass_files::composed::sibling;
use stormglass_files::schema;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;
use crate::{files, new_scenario};

/// Copy a shipped scenario and its files into your folder, so that you can edit it
#[derive(Debug, Args)]
#[command(after_help = "
    # Replace a shipped scenario with your own copy.
    copy etcd/storm
    # Give the copy another name.
    copy deployment/region-loss deployment/mine
")]
pub(crate) struct Copy {
    /// Name a scenario from `list scenarios`
    scenario: String,
    /// Name the copy, such as `raft/mine` [default: the same name, so that the copy replaces the shipped scenario]
    name: Option<String>,
}

impl Copy {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let loaded = app.library.load_shipped(&self.scenario, &app.registry)?;
        let name = match self.name.as_ref().unwrap_or(&self.scenario) {
            name if name.contains('/') => name.clone(),
            // All servers have the same system, and a folder each.
            name if app.facts_of(&loaded.scenario).has_operating_system => sibling(&self.scenario, name),
            name => format!("{}/{name}", loaded.scenario.system),
        };
        let file = new_scenario::file(app, &name)?;
        let source = loaded.source.as_ref().expect("a shipped scenario has a file");
        let shipped = |path: &str| app.library.shipped.beside(&self.scenario, path);
        if source.bases().iter().any(|base| sibling(&name, base) == format!("{name}.toml")) {
            return Err(UsageError::new(format!(
                "`{name}` is the name of the scenario that `{}` extends; choose another one",
                self.scenario
            )));
        }
        if let Some((alerts, rules)) = loaded.scenario.alerts.as_ref().zip(loaded.shipped_rules()) {
            write_shared(&file.with_file_name(&alerts.rules), rules, "the rules in ", out)?;
        }
        for path in source.bases().iter().chain(source.beside()) {
            let Some(text) = shipped(path) else { continue };
            let copy = sibling(&name, path);
            let text = match copy.strip_suffix(".toml").filter(|_| source.bases().contains(path)) {
                Some(base) => renamed(text, base),
                None => text.to_owned(),
            };
            write_shared(&app.library.folder().join(copy), &text, "", out)?;
        }
        let text = app.library.shipped.scenario(&self.scenario).expect("the scenario was loaded");
        new_scenario::write(app, &name, &file, &renamed(text, &name), out)?;
        Ok(ExitStatus::Ok)
    }
}

/// Scenarios share their rules, bases and other files, so an existing file stays as it is.
fn write_shared(file: &Path, text: &str, what: &str, out: &mut dyn Write) -> Result<(), UsageError> {
    match files::create(file, text) {
        Ok(()) => print(out, &format!("created {}", file.display())),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {
            print(out, &format!("the copy uses {what}{}, which already exists", file.display()))
        }
        Err(error) => Err(files::not_written(file, &error)),
    }
}

/// The text of a valid scenario with another name. Its comments stay.
fn renamed(text: &str, name: &str) -> String {
    let table = toml::de::DeTable::parse(text).expect("the scenario was loaded");
    let Some(span) = table.get_ref().get("name").map(toml::Spanned::span) else { return text.to_owned() };
    let text = format!("{}\"{name}\"{}", &text[..span.start], &text[span.end..]);
    match text.split_once('\n') {
        Some((first, rest)) if first.starts_with("#:schema") => {
            format!("{}\n{rest}", schema::line(name.matches('/').count()))
        }
        _ => text,
    }
}

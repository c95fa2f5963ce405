//! Adds a scenario to the user's folder, without replacing any file.

use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};

use stormglass_files::schema;

use crate::app::App;
use crate::exit::UsageError;
use crate::files::{self, create};
use crate::output::print;
use crate::system_settings::schema_text;

/// The file for a scenario with this name.
///
/// # Errors
/// If the name is invalid, or the user already has such a scenario.
pub(crate) fn file(app: &App, name: &str) -> Result<PathBuf, UsageError> {
    check_name(name)?;
    if app.library.own_names().is_ok_and(|names| names.iter().any(|other| other == name)) {
        return Err(UsageError::new(format!("the scenario `{name}` already exists; nothing was changed")));
    }
    Ok(app.library.folder().join(format!("{name}.toml")))
}

/// Writes the scenario, and the schema of scenario files if it is missing.
///
/// # Errors
/// If the file exists, or cannot be written.
pub(crate) fn write(
    app: &App,
    name: &str,
    file: &Path,
    text: &str,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    create(file, text).map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => {
            UsageError::new(format!("`{}` already exists; nothing was changed", file.display()))
        }
        _ => files::not_written(file, &error),
    })?;
    print(out, &format!("created {}", file.display()))?;
    let schema_file = app.library.folder().join(schema::FILE);
    match create(&schema_file, &schema_text(&app.registry)) {
        Ok(()) => print(
            out,
            &format!("created {}, which editors use to complete and check it", schema_file.display()),
        )?,
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
        Err(error) => return Err(files::not_written(&schema_file, &error)),
    }
    print(out, &format!("run it with: {}", app.line(&format!("run {name}"))))
}

fn check_name(name: &str) -> Result<(), UsageError> {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-' || c == '_';
    if name.split('/').all(|word| !word.is_empty() && word.chars().all(is_allowed)) {
        return Ok(());
    }
    Err(UsageError::new(format!(
        "`{name}` is not a valid name: use lowercase letters, digits, `-` and `_`, with `/` between folders, such as \
         raft/mine"
    )))
}

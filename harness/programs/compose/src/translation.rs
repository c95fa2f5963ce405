//! Reads a project, and writes it as a scenario.

use std::path::{Path, PathBuf};

use stormglass_files::variables::expansion::Variables;
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::secrets;

use crate::node::portable;
use crate::project::Project;
use crate::scenario::Wanted;
use crate::selection::{Files, Shell};
use crate::{Translation, keys, scenario};

/// Reads a project as a command does that starts in `folder`, with these variables of the environment. Also returns the first of its
/// files.
///
/// # Errors
/// The first thing that is invalid, or that cannot be simulated.
pub fn translate_project(
    files: &Files,
    folder: &Path,
    environment: Variables,
    wanted: Wanted<'_>,
) -> Result<(Translation, PathBuf), Diagnostics> {
    let mut notes = keys::Notes::default();
    // An error can quote a line with a password.
    secrets::add([]);
    let folder = std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned());
    let project = Project::load(files, &Shell { folder: &folder, environment: &environment }, &mut notes)?;
    secrets::add_public(&project.name);
    let (text, file) = (scenario::text(&project, environment, wanted, &mut notes)?, portable(&project.file));
    let source = Source::new(format!("{file} as a scenario"), text);
    Ok((Translation { source, notes: notes.into_lines() }, file.into()))
}

//! What only the command and the generator of the reference use.

use std::path::{Path, PathBuf};

use stormglass_files::internal::variables::expansion::Variables;
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::internal::secrets;

pub use crate::keys::keys_by_place;
use crate::node::portable;
use crate::project::Project;
pub use crate::scenario::Wanted;
pub use crate::selection::Files;
use crate::selection::Shell;
use crate::{Translation, keys, scenario};

/// Reads a project as a command does that starts in `folder`, with these variables of the environment. Also returns the first of its
/// files.
///
/// # Errors
/// The first thing that is invalid, or that cannot be simulated.
pub fn translate(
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

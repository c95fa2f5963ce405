//! Reads a Compose file as a scenario of the system `programs`. It is a part of the command, and no interface for other crates.
//!
//! ```text
//!  text ──yaml──▶ nodes ──variables──▶ ──forms──▶ long forms ──project──▶ one tree ──scenario──▶ TOML
//! ```
//!
//! Each node knows its file and place. So errors point to what the user wrote, and paths begin in the right folder, also after `extends` and `include`.
#![doc(hidden)]

mod node;
mod yaml;
mod variables;
mod durations;
mod forms;
mod project;
mod keys;
mod life;
mod mounts;
mod service;
mod scenario;

use std::collections::BTreeMap;
use std::path::Path;

use stormglass_files::{Diagnostics, Source};
use stormglass_plan::internal::secrets;

/// What a Compose file becomes.
#[derive(Debug)]
pub struct Translation {
    /// The text of the scenario.
    pub source: Source,
    /// What the user should know, such as the keys that have no effect.
    pub notes: Vec<String>,
}

/// Whether this is the path of a Compose file, and not of a scenario.
#[must_use]
pub fn is_compose(path: &Path) -> bool {
    path.extension().is_some_and(|it| it.eq_ignore_ascii_case("yaml") || it.eq_ignore_ascii_case("yml"))
}

/// Reads a Compose file with these variables of the environment. With `has_storm`, the scenario also has faults, so that it can run alone.
///
/// # Errors
/// The first thing that is invalid, or that cannot be simulated.
pub fn translate(
    path: &Path,
    environment: BTreeMap<String, String>,
    has_storm: bool,
) -> Result<Translation, Diagnostics> {
    let mut notes = keys::Notes::default();
    // An error can quote a line with a password.
    secrets::add([]);
    let project = project::Project::load(path, environment.clone(), &mut notes)?;
    secrets::add_public(&project.name);
    let text = scenario::text(&project, environment, has_storm, &mut notes)?;
    Ok(Translation {
        source: Source::new(format!("{} as a scenario", path.display()), text),
        notes: notes.into_lines(),
    })
}

//! Writes a crate that tests your own system with Stormglass: `stormglass-init FOLDER`, or `stormglass init FOLDER`.
//!
//! The crate has a small system with a planted bug, scenarios, tests and a workflow for CI. Replace the system with yours.

mod flavour;
mod origin;
mod source;

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use clap::Parser;

use flavour::Flavour;
use source::Source;

/// Names that cargo refuses for a program, or that the new crate uses for something else.
const RESERVED: [&str; 10] = [
    "build",
    "deps",
    "examples",
    "incremental",
    "axum",
    "serde",
    "tokio",
    "stormglass",
    "stormglass-turmoil",
    "scenarios",
];

/// Write a crate for your own system, with an example, scenarios, tests and a workflow for CI
#[derive(Debug, Parser)]
pub struct NewCrate {
    /// Name a new or empty folder. The crate gets its name
    #[arg(id = "new-folder", value_name = "FOLDER")]
    folder: PathBuf,
    /// Choose how your system is written
    #[arg(long, value_enum, default_value_t)]
    flavour: Flavour,
    /// Get Stormglass from this checkout, or from the git repository at this URL [default: where this program came from]
    #[arg(long, value_name = "FOLDER|URL")]
    stormglass: Option<String>,
    /// Use this commit or tag of that git repository [default: the commit of this program]
    #[arg(long, value_name = "REVISION")]
    rev: Option<String>,
}

impl NewCrate {
    /// Writes the crate, and returns what the user can do next.
    ///
    /// # Errors
    /// If an argument is invalid, the folder is not empty, or a file cannot be written.
    pub fn write(&self) -> Result<String, String> {
        let shown = self.folder.display();
        let not_written = |error: io::Error| format!("`{shown}` cannot be written: {error}");
        let name = package_name(&std::path::absolute(&self.folder).map_err(not_written)?)?;
        let source = Source::find(self.stormglass.as_deref(), self.rev.as_deref())?;
        fs::create_dir_all(&self.folder).map_err(not_written)?;
        let folder = self.folder.canonicalize().map_err(not_written)?;
        if fs::read_dir(&folder).map_err(not_written)?.flatten().any(|entry| entry.file_name() != ".git") {
            return Err(format!("`{shown}` is not empty; specify a new folder"));
        }
        let mut report = format!("Wrote the crate {name} to {shown}:\n\n");
        for (path, template) in self.flavour.files() {
            let text = template
                .replace("{{name}}", &name)
                .replace("{{dependencies}}", self.flavour.dependencies())
                .replace("{{stormglass}}", &source.dependency("harness/stormglass", &folder))
                .replace("{{turmoil}}", &source.dependency("harness/engines/turmoil", &folder))
                .replace("{{opt-level}}", self.flavour.opt_level())
                .replace("{{command}}", self.flavour.command())
                .replace("{{pages}}", self.flavour.pages());
            let file = folder.join(path);
            file.parent().map_or(Ok(()), fs::create_dir_all).map_err(not_written)?;
            fs::write(file, text).map_err(not_written)?;
            report += &format!("  {path}\n");
        }
        if let Some(warning) = source.warning() {
            report += &format!("\nwarning: {warning}\n");
        }
        Ok(format!("{report}\nIn that folder, {}.", self.flavour.first_step()))
    }
}

fn package_name(folder: &Path) -> Result<String, String> {
    let name = folder.file_name().unwrap_or(folder.as_os_str()).to_string_lossy();
    let allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    if !name.starts_with(|c: char| c.is_ascii_alphabetic()) || !name.chars().all(allowed) {
        return Err(format!("`{name}` cannot name a crate; use a letter, then letters, digits, `-` and `_`"));
    }
    if RESERVED.contains(&&*name) {
        return Err(format!("the name `{name}` is reserved; try `{name}-storms`"));
    }
    Ok(name.into_owned())
}

//! Reads the files that a scenario names: its bases, and the files beside it.

use std::path::{Path, PathBuf};

use stormglass_files::Source;
use stormglass_files::composed::sibling;
use stormglass_files::program_tables::runs_real_programs;

use super::Shipped;
use crate::containers::{self, Use};
use crate::exit::UsageError;

/// The same limit as that of the scenario itself.
const TEXT_MAX: u64 = 16 << 20;

/// Where the files of a scenario are.
#[derive(Clone, Debug)]
pub(super) enum Neighbors {
    /// In this folder.
    Folder(PathBuf),
    /// Inside the program, next to the scenario with this name.
    Shipped(Shipped, String),
}

impl Neighbors {
    /// The neighbors of a real file.
    pub(super) fn of(file: &Path) -> Neighbors {
        Neighbors::Folder(file.with_file_name(""))
    }

    /// The file at this path from the folder of the scenario, or why it cannot be read.
    pub(super) fn read(&self, path: &str) -> Result<Source, String> {
        match self {
            Neighbors::Folder(folder) => read_text(&folder.join(path)),
            Neighbors::Shipped(files, scenario) => {
                files.source(&sibling(scenario, path)).ok_or_else(|| "no such file is shipped".to_owned())
            }
        }
    }

    /// The same for a file in `extends`, which can be a Compose file. `fail` gets an error in that.
    pub(super) fn read_base(
        &self,
        path: &str,
        purpose: Use,
        fail: &dyn Fn(UsageError),
    ) -> Result<Source, String> {
        match self {
            Neighbors::Folder(folder)
                if let Some(translated) = containers::translated(folder, path.as_ref(), purpose) =>
            {
                translated.map(|it| it.source).map_err(|error| {
                    fail(error);
                    "it is invalid".to_owned()
                })
            }
            _ => self.read(path),
        }
    }

    /// Whether a scenario or its base runs real programs.
    pub(super) fn names_programs(&self, scenario: Source) -> bool {
        runs_real_programs(scenario, &|path| self.read_base(path, Use::Listed, &drop))
    }
}

/// A real file, or why it cannot be read.
pub(super) fn read_text(path: &Path) -> Result<Source, String> {
    // A pipe or a device may never end.
    let metadata = path.metadata().map_err(|error| error.to_string())?;
    if !metadata.is_file() {
        return Err("it is not a regular file".to_owned());
    }
    if metadata.len() > TEXT_MAX {
        return Err(format!(
            "it has more than {} MiB, the limit for a part of a scenario; `from` takes files of any size",
            TEXT_MAX >> 20
        ));
    }
    let bytes = std::fs::read(path).map_err(|error| error.to_string())?;
    let text = stormglass_files::text::decode(bytes).map_err(|error| error.to_string())?;
    Ok(Source::new(path.display().to_string(), text))
}

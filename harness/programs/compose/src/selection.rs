//! Chooses the Compose files of a project, and the files with its variables.

use std::path::{Path, PathBuf};

use stormglass_files::variables::expansion::Variables;

use crate::keys::Notes;
use crate::node::{Result, cleaned, portable};
use crate::size::Size;
use crate::texts;
use crate::variables::Scope;

/// Both are in the order in which Compose prefers them.
const USUAL: [&str; 4] = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDES: [&str; 4] = [
    "compose.override.yml",
    "compose.override.yaml",
    "docker-compose.override.yml",
    "docker-compose.override.yaml",
];
const DISABLE: &str = "COMPOSE_DISABLE_ENV_FILE";

/// How the user has named a project.
#[derive(Clone, Debug)]
pub enum Files {
    /// Not at all, so it is the one that Compose finds.
    Found,
    /// By one file, which stands for all files in `COMPOSE_FILE` if it is one of them, and else for itself and its override.
    Named(PathBuf),
    /// By exactly these files, as with `-f`. There is at least one.
    Listed(Vec<PathBuf>),
}

/// Where a command has started.
pub(crate) struct Shell<'s> {
    /// The absolute path of the working directory.
    pub(crate) folder: &'s Path,
    pub(crate) environment: &'s Variables,
}

impl Shell<'_> {
    /// The absolute paths of the files, of which there is at least one, and the variables of the project.
    pub(crate) fn select(
        &self,
        files: &Files,
        size: &Size,
        notes: &mut Notes,
    ) -> Result<(Vec<PathBuf>, Scope)> {
        // Compose reads `.env` where it starts only if it has to look for the files.
        let (paths, start) = match files {
            Files::Listed(paths) => (Vec::from_iter(paths.iter().map(|path| self.absolute(path))), None),
            Files::Found => (self.found(notes)?, Some(self.folder.to_owned())),
            Files::Named(path) => self.named(&self.absolute(path), notes),
        };
        if paths.len() > 1 && !matches!(files, Files::Listed(_)) {
            let others = paths.iter().filter(|path| match files {
                Files::Named(named) => **path != self.absolute(named),
                _ => **path != paths[0],
            });
            others.for_each(|path| notes.add(format!("{} applies too", portable(path))));
        }
        let mut folders = Vec::from_iter(start.into_iter().chain([paths[0].with_file_name("")]));
        folders.dedup();
        Ok((paths, self.variables(&folders, size, notes)?))
    }

    fn absolute(&self, path: &Path) -> PathBuf {
        cleaned(&self.folder.join(path))
    }

    fn found(&self, notes: &mut Notes) -> Result<Vec<PathBuf>> {
        if let Some(paths) = self.in_variable(self.folder)? {
            return Ok(paths);
        }
        let first = self.folder.ancestors().find_map(|folder| first_in(folder, &USUAL)).ok_or_else(|| {
            texts::error(USUAL[0], "neither this folder nor one above it has a Compose file; name one")
        })?;
        let ignored =
            USUAL.iter().map(|name| first.with_file_name(name)).filter(|it| *it != first && it.exists());
        ignored.for_each(|path| notes.add(format!("{} does not apply, as in Compose", portable(&path))));
        Ok(with_override(&first))
    }

    /// Also returns the folder in which Compose would have to start to read `COMPOSE_FILE`.
    fn named(&self, path: &Path, notes: &mut Notes) -> (Vec<PathBuf>, Option<PathBuf>) {
        let mut is_set = false;
        for folder in [self.folder.to_owned(), path.with_file_name("")] {
            // An invalid `.env` is reported later if it belongs to the project.
            match self.in_variable(&folder) {
                Ok(Some(paths)) if paths.iter().any(|it| it == path) => return (paths, Some(folder)),
                other => is_set |= matches!(other, Ok(Some(_))),
            }
        }
        if is_set {
            notes.add("COMPOSE_FILE does not apply, because it does not list this file".to_owned());
        }
        (with_override(path), None)
    }

    /// The files in `COMPOSE_FILE` for a command that starts in this folder.
    fn in_variable(&self, folder: &Path) -> Result<Option<Vec<PathBuf>>> {
        let scope = self.variables(&[folder.to_owned()], &Size::new(), &mut Notes::default())?;
        let separator = scope.get("COMPOSE_PATH_SEPARATOR").filter(|it| !it.is_empty()).unwrap_or(":");
        let names = scope.get("COMPOSE_FILE").into_iter().flat_map(|all| all.split(separator));
        let paths = Vec::from_iter(names.filter(|it| !it.is_empty()).map(|name| cleaned(&folder.join(name))));
        Ok(Some(paths).filter(|it| !it.is_empty()))
    }

    /// Those of the environment, and of `COMPOSE_ENV_FILES` or else of `.env` in these folders. An earlier folder overrides a later one.
    fn variables(&self, folders: &[PathBuf], size: &Size, notes: &mut Notes) -> Result<Scope> {
        let mut scope = Scope { values: self.environment.clone(), ..Scope::default() };
        let named = self.environment.get("COMPOSE_ENV_FILES").into_iter().flat_map(|all| all.split(','));
        let named =
            Vec::from_iter(named.filter(|it| !it.is_empty()).map(|name| self.absolute(name.as_ref())));
        if !named.is_empty() {
            return scope.add_files(&named, None, size, notes).map(|()| scope);
        }
        let mut without_files = scope.clone();
        without_files.add_files(&[], None, size, notes)?;
        if is_disabled(&scope)? {
            return Ok(without_files);
        }
        for folder in folders {
            scope.add_usual_file(folder, None, size, notes)?;
            // Compose takes its own settings from `.env` first, so that file can disable its other variables.
            if is_disabled(&scope)? {
                without_files
                    .values
                    .extend(scope.values.into_iter().filter(|(name, _)| name.starts_with("COMPOSE_")));
                return Ok(without_files);
            }
        }
        Ok(scope)
    }
}

fn is_disabled(scope: &Scope) -> Result<bool> {
    match scope.get(DISABLE) {
        Some("1" | "t" | "T" | "true" | "True" | "TRUE") => Ok(true),
        None | Some("" | "0" | "f" | "F" | "false" | "False" | "FALSE") => Ok(false),
        Some(other) => {
            Err(texts::error(DISABLE, format!("this variable must be `true` or `false`, and is `{other}`")))
        }
    }
}

fn first_in(folder: &Path, names: &[&str]) -> Option<PathBuf> {
    names.iter().map(|name| folder.join(name)).find(|path| path.is_file())
}

/// The file that Compose finds in a folder can have any override. Another one with a usual name has only an override with its own name.
fn with_override(path: &Path) -> Vec<PathBuf> {
    let (folder, stem) = (path.with_file_name(""), path.file_stem().unwrap_or_default().to_string_lossy());
    let is_found = first_in(&folder, &USUAL).is_some_and(|found| found == path);
    let names = Vec::from_iter(
        OVERRIDES.into_iter().filter(|it| is_found || it.starts_with(&format!("{stem}.override."))),
    );
    [path.to_owned()].into_iter().chain(first_in(&folder, &names)).collect()
}

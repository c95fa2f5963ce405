//! Schedulers start workers on other machines. Each worker is one command: `stormglass fleet work FOLDER WORKER --workers N`.

pub mod slurm;
pub mod kubernetes;

use std::path::{Path, PathBuf};

use crate::fleet::{FleetError, Folder, Workers};

/// The command that runs a task, for a shell. `task` is its number, or an expression of the shell.
///
/// # Errors
/// If the path of this program or of the folder cannot be written in a shell.
pub fn command(folder: &Folder, task: &str) -> Result<String, FleetError> {
    Ok(format!("{} fleet work {} {task}", quoted(&program()?)?, quoted(folder.path())?))
}

/// The command that runs all tasks of a worker, for a shell. `worker` is its number, or an expression of the shell.
///
/// # Errors
/// As [`command`].
pub fn worker_command(folder: &Folder, worker: &str, workers: Workers) -> Result<String, FleetError> {
    Ok(format!("{} --workers {}", command(folder, worker)?, workers.count()))
}

fn program() -> Result<PathBuf, FleetError> {
    std::env::current_exe()
        .map_err(|error| FleetError::new(format!("this program cannot find its own file: {error}")))
}

fn quoted(path: &Path) -> Result<String, FleetError> {
    Ok(shlex::try_quote(path_text(path)?).expect("the path has no null character").into_owned())
}

/// Schedulers read their commands as lines of text.
fn path_text(path: &Path) -> Result<&str, FleetError> {
    path.to_str().filter(|text| !text.contains(['\n', '\0'])).ok_or_else(|| {
        FleetError::new(format!(
            "a scheduler cannot read the path {path:?}; use one in UTF-8 and without line breaks"
        ))
    })
}

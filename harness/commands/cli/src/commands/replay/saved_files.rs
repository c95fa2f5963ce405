//! `replay --at TIME --save-files FOLDER`: the files on the disks of nodes at a moment.

use std::io::{self, Write};
use std::path::Path;

use stormglass_core::disk::Disk;
use stormglass_core::id::Address;
use stormglass_explore::Walk;

use crate::exit::UsageError;
use crate::files;
use crate::output::{notice, print};

/// Rejects a folder with files, which would be mixed with the saved ones.
pub(super) fn check_target(folder: &Path) -> Result<(), UsageError> {
    if !cfg!(feature = "programs") {
        return Err(UsageError::needs_feature("--save-files", "programs"));
    }
    if folder.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
        let folder = folder.display();
        return Err(UsageError::new(format!(
            "`{folder}` is not empty; choose a new folder for --save-files"
        )));
    }
    files::check_folder(folder)
}

/// Saves the files of each of these nodes in a folder with its name; those of all nodes if there are none.
pub(super) fn save(
    walk: &Walk,
    hosts: &[Address],
    folder: &Path,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let all = walk.members().into_iter().filter(|host| host.node().is_some()).collect();
    for host in if hosts.is_empty() { all } else { hosts.to_vec() } {
        let Some(disk) = host.node().and_then(|node| walk.disk(node)) else {
            return Err(UsageError::new(format!("{host} has no disk, so its files cannot be saved")));
        };
        let target = folder.join(host.to_string());
        let saved = std::fs::create_dir_all(&target).and_then(|()| copy(disk, &target));
        saved.map_err(|error| files::not_written(&target, &error))?;
        print(out, &format!("saved the files of {host} in {}", target.display()))?;
    }
    notice("note: secrets are not masked in these files");
    Ok(())
}

#[cfg(feature = "programs")]
fn copy(disk: &Disk, folder: &Path) -> io::Result<()> {
    stormglass_programs::save_files(disk, folder)
}

#[cfg(not(feature = "programs"))]
fn copy(_: &Disk, _: &Path) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

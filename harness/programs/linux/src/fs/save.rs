//! Copies the files of a simulated disk to real files.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::net::Ipv4Addr;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileExt, OpenOptionsExt, symlink};
use std::path::Path;

use stormglass_core::disk::{Disk, FileId};

use super::{Content, FileSystem, Ino, Kind, Place, ROOT};
use crate::interface::Config;

/// Copies the files of a disk into an empty real folder, as `data/…`, `var/…` and so on. They have the content that programs would read.
///
/// # Errors
/// If a real file cannot be created.
pub fn save_files(disk: &Disk, folder: &Path) -> io::Result<()> {
    let mut disk = disk.clone();
    let fs = FileSystem::boot(&Config::new("", Ipv4Addr::UNSPECIFIED), &mut disk, 0, Default::default())
        .map_err(io::Error::other)?;
    let fs = FileSystem { disk, ..fs };
    save_folder(&fs, ROOT, folder)
}

fn save_folder(fs: &FileSystem, ino: Ino, real: &Path) -> io::Result<()> {
    let Kind::Folder(folder) = &fs.inode(ino).kind else { return Ok(()) };
    fs::create_dir_all(real)?;
    for (name, &ino) in
        folder.entries.iter().filter(|&(_, &ino)| fs.inode(ino).place == Place::Disk && fs.has_changes(ino))
    {
        let (inode, path) = (fs.inode(ino), real.join(OsStr::from_bytes(name)));
        match &inode.kind {
            Kind::Link(target) => symlink(OsStr::from_bytes(target), path)?,
            Kind::File(Content::Disk(file)) => {
                let mode = inode.attributes.permissions & 0o777 | 0o600;
                copy(
                    &fs.disk,
                    file.id,
                    &File::options().write(true).create_new(true).mode(mode).open(path)?,
                )?;
            }
            _ => save_folder(fs, ino, &path)?,
        }
    }
    Ok(())
}

/// Copies a file of the disk into an empty real file. Holes stay holes.
pub(super) fn copy(disk: &Disk, id: FileId, to: &File) -> io::Result<()> {
    let mut buffer = vec![0; 1 << 16];
    for extent in disk.extents(id) {
        for offset in extent.clone().step_by(buffer.len()) {
            let most = buffer.len().min((extent.end - offset) as usize);
            let len = disk.peek_at(id, offset, &mut buffer[..most]);
            to.write_all_at(&buffer[..len], offset)?;
        }
    }
    to.set_len(disk.len(id))
}

//! Follows a path through folders and symbolic links.

use nix::errno::Errno;

use crate::fs::{Ino, Kind, ROOT};
use crate::os::Os;
use crate::proc::{self, Destination};
use crate::tasks::Id;

const MOST_LINKS: u32 = 40;
const LONGEST_NAME: usize = 255;

/// Whether a symbolic link at the end of a path is followed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Follow {
    Yes,
    /// Only if a slash follows it.
    No,
    /// The call is about the name itself.
    Never,
}

/// Where a path leads.
#[derive(Clone, Debug)]
pub(crate) struct Found {
    pub(crate) folder: Ino,
    /// The last name. It is empty for the root.
    pub(crate) name: Vec<u8>,
    pub(crate) file: Option<Ino>,
    /// Whether the path ends with a slash.
    pub(crate) wants_folder: bool,
}

impl Found {
    pub(crate) fn existing(&self) -> Result<Ino, Errno> {
        self.file.ok_or(Errno::ENOENT)
    }

    /// The folder and the name of a new file, which is a folder if `is_folder` is true.
    pub(crate) fn free(&self, is_folder: bool) -> Result<(Ino, &[u8]), Errno> {
        match self.file {
            Some(_) => Err(Errno::EEXIST),
            None if self.wants_folder && !is_folder => Err(Errno::ENOENT),
            None => Ok((self.folder, &self.name)),
        }
    }

    /// Whether the path is the root, or ends with `.` or `..`.
    pub(crate) fn is_special(&self) -> bool {
        matches!(&self.name[..], b"" | b"." | b"..")
    }
}

/// Follows a path of a process. A relative one begins in the folder `start`.
pub(crate) fn walk(
    os: &mut Os,
    process: Id,
    start: Ino,
    path: &[u8],
    follow: Follow,
) -> Result<Found, Errno> {
    let root = os.tasks.processes.get(&process).map_or(ROOT, |process| process.root);
    let found = Walk { os, process, root, links: 0 }.path(start, path, follow)?;
    match found.file {
        Some(file) if found.wants_folder && follow != Follow::Never && !os.fs.inode(file).is_folder() => {
            Err(Errno::ENOTDIR)
        }
        _ => Ok(found),
    }
}

struct Walk<'a> {
    os: &'a mut Os,
    process: Id,
    root: Ino,
    links: u32,
}

impl Walk<'_> {
    fn path(&mut self, start: Ino, path: &[u8], follow: Follow) -> Result<Found, Errno> {
        let start = if *path.first().ok_or(Errno::ENOENT)? == b'/' { self.root } else { start };
        let wants_folder = path.ends_with(b"/");
        let mut found = Found { folder: start, name: Vec::new(), file: Some(start), wants_folder };
        let mut names = path.split(|&byte| byte == b'/').filter(|name| !name.is_empty()).peekable();
        while let Some(name) = names.next() {
            let folder = found.existing()?;
            found = Found { folder, name: name.to_vec(), file: self.child(folder, name)?, wants_folder };
            if names.peek().is_some() || follow == Follow::Yes || follow == Follow::No && wants_folder {
                found = self.through_link(found)?;
            }
        }
        Ok(found)
    }

    fn child(&mut self, folder: Ino, name: &[u8]) -> Result<Option<Ino>, Errno> {
        let inode = self.os.fs.inode(folder);
        if !inode.is_folder() {
            return Err(Errno::ENOTDIR);
        }
        self.os.fs.allows(folder, libc::X_OK)?;
        Ok(match name {
            b"." => Some(folder),
            b".." if folder == self.root => Some(folder),
            b".." => self.os.fs.parent(folder),
            _ if name.len() > LONGEST_NAME => return Err(Errno::ENAMETOOLONG),
            _ => {
                proc::refresh(self.os, folder);
                self.os.fs.child(folder, name)
            }
        })
    }

    fn through_link(&mut self, found: Found) -> Result<Found, Errno> {
        let target = match found.file.map(|file| &self.os.fs.inode(file).kind) {
            Some(Kind::Link(target)) => target.clone(),
            Some(&Kind::Proc(entry)) => match entry.destination(self.os, self.process) {
                Some(Destination::Path(target)) => target,
                Some(Destination::File(file)) => return Ok(Found { file: Some(file), ..found }),
                Some(Destination::Open(_)) | None => return Ok(found),
            },
            _ => return Ok(found),
        };
        self.links += 1;
        if self.links > MOST_LINKS {
            return Err(Errno::ELOOP);
        }
        let inner = self.path(found.folder, &target, Follow::Yes)?;
        Ok(Found { wants_folder: found.wants_folder || inner.wants_folder, ..inner })
    }
}

//! The files of archives, merged in memory. Their content is in numbered real files.
//!
//! No path of an archive reaches the real file system before all links in it have been followed here, with this tree as the root. So no entry
//! can write anywhere else.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Component, Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

const MOST_LINKS: u32 = 40;
const MOST_ENTRIES: usize = 2_000_000;
const LONGEST_PATH: usize = 3_072;
/// A file with this name hides all that earlier layers have in its folder.
const OPAQUE: &[u8] = b".wh..wh..opq";
/// Otherwise, this prefix removes the file with the rest of the name.
const WHITEOUT: &[u8] = b".wh.";

/// The user, the group and the permissions.
pub(super) type Attributes = [u32; 3];

pub(super) struct Tree {
    /// By their paths from the root, which have no links. Each one's folder is there too.
    entries: BTreeMap<PathBuf, Entry>,
    contents: PathBuf,
    added: usize,
    pub(super) layer: usize,
}

#[derive(Clone)]
struct Entry {
    kind: Kind,
    attributes: Attributes,
    /// The last layer that has it.
    layer: usize,
}

#[derive(Clone)]
pub(super) enum Kind {
    Folder,
    File(PathBuf),
    Link(PathBuf),
}

impl Tree {
    /// `contents` is an empty folder.
    pub(super) fn new(contents: PathBuf) -> Tree {
        let root = Entry { kind: Kind::Folder, attributes: [0, 0, 0o755], layer: 0 };
        Tree { entries: [(PathBuf::new(), root)].into(), contents, added: 0, layer: 0 }
    }

    /// Stores the content of the next file.
    pub(super) fn store(&self, content: &mut dyn Read, mode: u32, modified: u64) -> io::Result<Kind> {
        let path = self.contents.join(self.added.to_string());
        let mut file = File::create(&path)?;
        io::copy(content, &mut file)?;
        file.set_permissions(PermissionsExt::from_mode(usual_mode(mode)))?;
        // Python compares this time with that in a compiled module.
        file.set_modified(UNIX_EPOCH + Duration::from_secs(modified.min(u32::MAX.into())))?;
        Ok(Kind::File(path))
    }

    /// Adds an entry, or removes what a whiteout names. Without a kind, the entry is a device or a FIFO, and only hides what was there.
    pub(super) fn add(&mut self, path: &Path, kind: Option<Kind>, attributes: Attributes) -> io::Result<()> {
        self.added += 1;
        let path = self.follow(PathBuf::new(), path, false, &mut 0)?;
        if self.added.max(self.entries.len()) > MOST_ENTRIES || path.as_os_str().len() > LONGEST_PATH {
            return Err(io::Error::other(format!(
                "it has more than {MOST_ENTRIES} files, or a path of more than {LONGEST_PATH} bytes"
            )));
        }
        let (Some(folder), Some(name)) = (path.parent(), path.file_name()) else { return Ok(()) };
        for above in folder.ancestors() {
            let entry = self.entries.entry(above.to_owned()).or_insert(Entry {
                kind: Kind::Folder,
                attributes: [0, 0, 0o755],
                layer: 0,
            });
            entry.layer = self.layer;
            if !matches!(entry.kind, Kind::Folder) {
                return Err(io::Error::other(format!("{path:?} is inside of a file")));
            }
        }
        let layer = self.layer;
        match (name.as_bytes().strip_prefix(WHITEOUT), kind) {
            _ if name.as_bytes() == OPAQUE => self.remove(folder, layer),
            (Some(b"" | b"." | b".."), _) => {
                return Err(io::Error::other(format!("the whiteout {path:?} names no file")));
            }
            (Some(hidden), _) => self.remove(&folder.join(OsStr::from_bytes(hidden)), layer),
            (None, kind) => {
                if !matches!(
                    (&kind, self.entries.get(&path)),
                    (Some(Kind::Folder), Some(Entry { kind: Kind::Folder, .. }))
                ) {
                    self.remove(&path, usize::MAX);
                }
                self.entries.extend(kind.map(|kind| (path, Entry { kind, attributes, layer })));
            }
        }
        Ok(())
    }

    /// Gives a file another name.
    pub(super) fn link(&mut self, path: &Path, target: &Path) -> io::Result<()> {
        match self.entries.get(&self.follow(PathBuf::new(), target, false, &mut 0)?).cloned() {
            None | Some(Entry { kind: Kind::Folder, .. }) => Err(io::Error::other(format!(
                "{path:?} is a hard link to {target:?}, which is no file of the image"
            ))),
            Some(Entry { kind, attributes, .. }) => self.add(path, Some(kind), attributes),
        }
    }

    /// The real file with the content of a path.
    pub(super) fn content(&self, path: &Path) -> Option<PathBuf> {
        match &self.entries.get(&self.follow(PathBuf::new(), path, true, &mut 0).ok()?)?.kind {
            Kind::File(content) => Some(content.clone()),
            Kind::Folder | Kind::Link(_) => None,
        }
    }

    /// Removes a path and all below it, as far as it is from before this layer.
    fn remove(&mut self, path: &Path, layer: usize) {
        let inside = self.entries.range(path.to_owned()..).take_while(|(other, _)| other.starts_with(path));
        let old: Vec<PathBuf> =
            inside.filter(|(_, entry)| entry.layer < layer).map(|(other, _)| other.clone()).collect();
        old.iter().for_each(|other| drop(self.entries.remove(other)));
    }

    fn follow(
        &self,
        mut at: PathBuf,
        path: &Path,
        follows_last: bool,
        links: &mut u32,
    ) -> io::Result<PathBuf> {
        let mut parts = path.components().peekable();
        while let Some(part) = parts.next() {
            match part {
                Component::RootDir => at.clear(),
                Component::ParentDir => _ = at.pop(),
                Component::Normal(name) => match self.entries.get(&at.join(name)) {
                    Some(Entry { kind: Kind::Link(target), .. })
                        if follows_last || parts.peek().is_some() =>
                    {
                        *links += 1;
                        if *links > MOST_LINKS {
                            return Err(io::Error::other(format!("the links in {path:?} form a loop")));
                        }
                        at = self.follow(at, target, true, links)?;
                    }
                    _ => at.push(name),
                },
                Component::CurDir | Component::Prefix(_) => {}
            }
        }
        Ok(at)
    }

    /// Creates the folder `root` with all files. Their attributes become records with a zero byte after each.
    pub(super) fn write(&self, root: &Path, attributes: &mut dyn Write) -> io::Result<()> {
        for (path, Entry { kind, attributes: own @ [user, group, mode], .. }) in &self.entries {
            let real = root.join(path);
            let usual = match kind {
                Kind::Folder => fs::create_dir(real).map(|()| 0o755),
                Kind::File(content) => fs::hard_link(content, real).map(|()| usual_mode(*mode)),
                Kind::Link(target) => symlink(target, real).map(|()| 0o777),
            };
            if *own
                != [
                    0,
                    0,
                    usual
                        .map_err(|error| io::Error::other(format!("{path:?} cannot be created: {error}")))?,
                ]
            {
                attributes.write_all(
                    &[format!("{user} {group} {mode} ").as_bytes(), path.as_os_str().as_bytes(), &[0]]
                        .concat(),
                )?;
            }
        }
        attributes.flush()
    }
}

pub(super) fn read_attributes(records: &[u8]) -> Option<BTreeMap<PathBuf, Attributes>> {
    let record = |record: &[u8]| {
        let mut fields = record.splitn(4, |&byte| byte == b' ');
        let mut number = || str::from_utf8(fields.next()?).ok()?.parse().ok();
        let attributes = [number()?, number()?, number()?];
        Some((OsStr::from_bytes(fields.next()?).into(), attributes))
    };
    records.split(|&byte| byte == 0).filter(|it| !it.is_empty()).map(record).collect()
}

/// The permissions of the real file, and those that the model gives it without a record.
const fn usual_mode(mode: u32) -> u32 {
    if mode & 0o111 == 0 { 0o644 } else { 0o755 }
}

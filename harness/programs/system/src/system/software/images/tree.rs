//! The entries of archives, merged in memory.
//!
//! No path of an archive reaches the real file system before all links in it have been followed here, with this tree as the root. So no entry
//! can write anywhere else.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use super::entry::{Entry, Kind};

const MOST_LINKS: u32 = 40;
pub(super) const MOST_ENTRIES: usize = 2_000_000;
const LONGEST_PATH: usize = 3_072;
/// A file with this name hides all that earlier layers have in its folder.
const OPAQUE: &[u8] = b".wh..wh..opq";
/// Otherwise, this prefix removes the file with the rest of the name.
const WHITEOUT: &[u8] = b".wh.";

/// `C` says where the content of a file is.
pub(super) struct Tree<C> {
    /// By their paths from the root, which have no links. Each one's folder is there too.
    entries: BTreeMap<PathBuf, Named<C>>,
    implied: Rc<File<C>>,
    added: usize,
    pub(super) layer: usize,
}

/// What the names of a hard link share.
pub(super) struct File<C> {
    pub(super) entry: Entry,
    pub(super) content: C,
    /// Its position among the entries of all layers.
    pub(super) number: u64,
}

struct Named<C> {
    file: Rc<File<C>>,
    /// The last layer that has it.
    layer: usize,
}

impl<C: Default> Tree<C> {
    pub(super) fn new() -> Tree<C> {
        let implied = Rc::new(File { entry: Entry::implied_folder(), content: C::default(), number: 0 });
        let root = Named { file: implied.clone(), layer: 0 };
        Tree { entries: [(PathBuf::new(), root)].into(), implied, added: 0, layer: 0 }
    }
}

impl<C> Tree<C> {
    /// Adds an entry, or removes what a whiteout names. Only its name makes an entry a whiteout.
    pub(super) fn add(&mut self, entry: Entry, content: C) -> io::Result<()> {
        self.added += 1;
        let path = self.follow(PathBuf::new(), entry.path.as_path(), false, &mut 0)?;
        if self.added.max(self.entries.len()) > MOST_ENTRIES || path.as_os_str().len() > LONGEST_PATH {
            return Err(io::Error::other(format!(
                "it has more than {MOST_ENTRIES} files, or a path of more than {LONGEST_PATH} bytes"
            )));
        }
        let (Some(folder), Some(name), layer) = (path.parent(), path.file_name(), self.layer) else {
            return Ok(());
        };
        for above in folder.ancestors() {
            let named =
                self.entries.entry(above.to_owned()).or_insert(Named { file: self.implied.clone(), layer });
            named.layer = layer;
            if !named.file.is_folder() {
                return Err(io::Error::other(format!("{path:?} is inside of a file")));
            }
        }
        match name.as_bytes().strip_prefix(WHITEOUT) {
            _ if name.as_bytes() == OPAQUE => self.remove(folder, layer),
            Some(b"" | b"." | b"..") => {
                return Err(io::Error::other(format!("the whiteout {path:?} names no file")));
            }
            Some(hidden) => self.remove(&folder.join(OsStr::from_bytes(hidden)), layer),
            None => {
                let file = match &entry.kind {
                    Kind::HardLink(target) => self.linked(&path, target.as_path())?,
                    _ => Rc::new(File { entry, content, number: self.added as u64 }),
                };
                if !(file.is_folder() && self.entries.get(&path).is_some_and(|old| old.file.is_folder())) {
                    self.remove(&path, usize::MAX);
                }
                self.entries.insert(path, Named { file, layer });
            }
        }
        Ok(())
    }

    fn linked(&self, path: &Path, target: &Path) -> io::Result<Rc<File<C>>> {
        let named = self.entries.get(&self.follow(PathBuf::new(), target, false, &mut 0)?);
        named.map(|named| named.file.clone()).filter(|file| !file.is_folder()).ok_or_else(|| {
            io::Error::other(format!("{path:?} is a hard link to {target:?}, which is no file of the image"))
        })
    }

    /// The content of the regular file to which a path leads.
    pub(super) fn content(&self, path: &Path) -> Option<&C> {
        let file = &self.entries.get(&self.follow(PathBuf::new(), path, true, &mut 0).ok()?)?.file;
        matches!(file.entry.kind, Kind::File).then_some(&file.content)
    }

    /// All paths, with each folder before what it contains.
    pub(super) fn files(&self) -> impl Iterator<Item = (&Path, &File<C>)> {
        self.entries.iter().map(|(path, named)| (path.as_path(), &*named.file))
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
                Component::Normal(name) => {
                    match self.entries.get(&at.join(name)).map(|it| &it.file.entry.kind) {
                        Some(Kind::Link(target)) if follows_last || parts.peek().is_some() => {
                            *links += 1;
                            if *links > MOST_LINKS {
                                return Err(io::Error::other(format!("the links in {path:?} form a loop")));
                            }
                            at = self.follow(at, target.as_path(), true, links)?;
                        }
                        _ => at.push(name),
                    }
                }
                Component::CurDir | Component::Prefix(_) => {}
            }
        }
        Ok(at)
    }
}

impl<C> File<C> {
    const fn is_folder(&self) -> bool {
        matches!(self.entry.kind, Kind::Folder)
    }
}

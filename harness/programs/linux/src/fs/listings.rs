//! What the runs of a scenario have seen of real files. The names in a folder stay the same for all of them, although an editor or a
//! build may add files meanwhile.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::SystemTime;

type Names = Arc<[OsString]>;

static LISTED: Mutex<BTreeMap<PathBuf, u32>> = Mutex::new(BTreeMap::new());

#[doc(hidden)]
#[derive(Clone, Default)]
pub struct Listings(Arc<Mutex<Seen>>);

#[derive(Default)]
struct Seen {
    folders: BTreeMap<PathBuf, Names>,
    /// The length and the time of each file.
    files: BTreeMap<PathBuf, Option<(u64, SystemTime)>>,
    unlisted: Option<PathBuf>,
}

impl Listings {
    /// Those that others in this process hold under the same key, or else new ones. No listing has the path `unlisted`.
    #[must_use]
    pub fn shared(key: u64, unlisted: PathBuf) -> Listings {
        static HELD: Mutex<BTreeMap<u64, Weak<Mutex<Seen>>>> = Mutex::new(BTreeMap::new());
        let mut held = HELD.lock().unwrap_or_else(PoisonError::into_inner);
        held.retain(|_, seen| seen.strong_count() > 0);
        let new = || Arc::new(Mutex::new(Seen { unlisted: Some(unlisted), ..Seen::default() }));
        let seen = held.get(&key).and_then(Weak::upgrade).unwrap_or_else(new);
        held.insert(key, Arc::downgrade(&seen));
        Listings(seen)
    }

    /// The names that a folder had when it was first listed, in order.
    #[must_use]
    pub fn of(&self, folder: &Path) -> Names {
        let Seen { folders, unlisted, .. } = &mut *self.seen();
        let read = || {
            let entries = folder.read_dir().into_iter().flatten().flatten();
            let mut names: Vec<_> =
                entries.filter(|it| Some(it.path()) != *unlisted).map(|it| it.file_name()).collect();
            names.sort_unstable();
            LISTED
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .entry(folder.to_owned())
                .or_insert(checksum(&names));
            names.into()
        };
        folders.entry(folder.to_owned()).or_insert_with(read).clone()
    }

    /// The checksum of those names.
    #[must_use]
    pub fn checksum(&self, folder: &Path) -> u32 {
        checksum(&self.of(folder))
    }

    /// Every folder that this process has listed, with the first such checksum.
    #[must_use]
    pub fn all() -> BTreeMap<PathBuf, u32> {
        LISTED.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Whether a file is as it was when this was first asked, or a folder still has all its names.
    #[must_use]
    pub fn is_unchanged(&self, path: &Path) -> bool {
        let about = path.metadata().ok();
        let version = about.as_ref().and_then(|about| Some((about.len(), about.modified().ok()?)));
        let first = *self.seen().files.entry(path.to_owned()).or_insert(version);
        let has_all_names = || self.of(path).iter().all(|name| path.join(name).symlink_metadata().is_ok());
        first == version || about.is_some_and(|about| about.is_dir()) && has_all_names()
    }

    fn seen(&self) -> MutexGuard<'_, Seen> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn checksum(names: &[OsString]) -> u32 {
    crc32fast::hash(names.join("/".as_ref()).as_encoded_bytes())
}

/// It is no setting, so two configurations that differ only in it look the same.
impl fmt::Debug for Listings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Listings")
    }
}

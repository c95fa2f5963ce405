//! Remembers the costly results of runs without faults from one command to the next.
//!
//! An entry has the checksum of all that decides its result: the executable, the machine, the images and the plan. It also lists every real file at which
//! programs have looked. An entry that does not fit, or is damaged, is not used.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::fs::DirBuilder;
use std::io::Write;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use stormglass_linux::{Listings, looked_up, real_processor};
use stormglass_plan::plan::Plan;

use super::files_read;
use crate::system::settings::system::SystemSettings;
use crate::system::software::cache;

/// The oldest entries beyond this number are removed.
const MOST_ENTRIES: usize = 256;

/// The place of one result.
pub(crate) struct Memo<'s> {
    file: PathBuf,
    settings: &'s SystemSettings,
}

#[derive(Serialize, Deserialize)]
struct Entry<T> {
    stamps: BTreeMap<PathBuf, String>,
    listings: BTreeMap<PathBuf, u32>,
    /// The files that programs have read, which a hunt or a fleet must know too.
    read: BTreeSet<PathBuf>,
    value: T,
}

impl<'s> Memo<'s> {
    /// `what` tells apart the results of one plan. `None` for a test in Rust, whose closures may read anything.
    pub(crate) fn of(what: &str, plan: &Plan, settings: &'s SystemSettings) -> Option<Memo<'s>> {
        let folder = cache::of_user().filter(|_| settings.test.is_none())?.join("starts");
        settings.launches().flat_map(|it| it.named_files().into_values()).for_each(|it| looked_up::note(&it));
        let (program, linux) =
            (looked_up::stamp(Path::new("/proc/self/exe")), std::fs::read("/proc/version").ok()?);
        let place = (std::env::current_dir().ok()?, cache::folder().ok());
        let key =
            (what, program.rsplit_once(" to ")?.1, real_processor(), linux, place, settings.images(), plan);
        Some(Memo { file: folder.join(checksum(format!("{key:?}").as_bytes())), settings })
    }

    pub(crate) fn read<T: DeserializeOwned>(&self) -> Option<T> {
        let text = std::fs::read_to_string(&self.file).ok()?;
        let (_, text) = text.split_once('\n').filter(|(sum, text)| *sum == checksum(text.as_bytes()))?;
        let entry = serde_json::from_str::<Entry<T>>(text).ok().filter(|it| self.fits(it))?;
        entry.read.iter().for_each(|path| files_read::note(path));
        Some(entry.value)
    }

    /// If that fails, the next command only takes longer.
    pub(crate) fn write<T: Serialize + DeserializeOwned + Debug>(&self, value: &T) -> Option<()> {
        let entry =
            Entry { stamps: looked_up::all(), listings: Listings::all(), read: files_read::all(), value };
        let text = serde_json::to_string(&entry).ok().filter(|_| self.fits(&entry))?;
        let read: Entry<T> = serde_json::from_str(&text).ok()?;
        (format!("{:?}", read.value) == format!("{value:?}")).then_some(())?;
        let folder = self.file.parent()?;
        DirBuilder::new().recursive(true).mode(0o700).create(folder).ok()?;
        let mut file = tempfile::NamedTempFile::new_in(folder).ok()?;
        write!(file, "{}\n{text}", checksum(text.as_bytes())).ok()?;
        file.persist(&self.file).ok()?;
        let mut all = cache::sorted(folder);
        all.sort_by_cached_key(|it| std::cmp::Reverse(it.metadata().and_then(|it| it.modified()).ok()));
        all.iter().skip(MOST_ENTRIES).try_for_each(|it| std::fs::remove_file(it).ok())
    }

    fn fits<T>(&self, entry: &Entry<T>) -> bool {
        entry.stamps.iter().all(|(path, stamp)| looked_up::stamp(path) == *stamp)
            && entry.listings.iter().all(|(path, &sum)| self.settings.listings.checksum(path) == sum)
    }
}

fn checksum(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).collect()
}

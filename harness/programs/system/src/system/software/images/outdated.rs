//! What earlier versions of the cache of images have left. It is never read, only listed and removed.

use std::io;
use std::path::{Path, PathBuf};

use super::digits_of;
use crate::system::software::cache::{ALL_IMAGES, Work, sorted};

/// What an error adds if the cache has such entries.
pub(super) const REMARK: &str = "the cache has images of an earlier release, which must be unpacked again";

/// The folders of the first version, which had no folder of its own. Other files may be the user's.
pub(crate) fn entries(cache: &Path) -> Vec<PathBuf> {
    let is_outdated =
        |name: &str| ["layers", "names"].contains(&name) || digits_of(&name.replacen('-', ":", 1)).is_some();
    let mut paths = sorted(&cache.join(ALL_IMAGES));
    paths
        .retain(|path| path.is_dir() && path.file_name().and_then(|it| it.to_str()).is_some_and(is_outdated));
    paths
}

/// Removes those that no running command uses, and returns whether all are gone.
pub(crate) fn discard(cache: &Path, work: &Work) -> io::Result<bool> {
    entries(cache).iter().try_fold(true, |are_gone, entry| Ok(work.discard(entry)? && are_gone))
}

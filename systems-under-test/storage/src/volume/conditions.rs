//! The rare situations that a storm should reach.

use super::Settings;

pub(crate) const NEWER_CHUNK_ERASED: &str =
    "a repair erases a chunk that claims to be newer than the last commit";
pub(crate) const SEVERAL_DRIVES_REPAIRED: &str = "one repair writes to several drives";
pub(crate) const SCRUB_REPAIRS: &str = "a scrub finds chunks to repair";
pub(crate) const SCRUB_SKIPPED: &str = "a scrub is skipped because a read fails";
pub(crate) const SYNC_FAILED: &str = "the sync of a drive fails";
pub(crate) const DRIVE_REBUILT: &str = "a blank drive is rebuilt on a spare";
pub(crate) const DRIVE_DROPPED: &str = "a blank drive is dropped because there is no spare";
pub(crate) const VOLUME_LOST: &str = "a volume is lost";

/// The conditions that these settings can reach.
pub(crate) fn all(settings: &Settings) -> Vec<&'static str> {
    let mut all =
        vec![NEWER_CHUNK_ERASED, SEVERAL_DRIVES_REPAIRED, SCRUB_REPAIRS, SCRUB_SKIPPED, SYNC_FAILED];
    if settings.spares != Some(0) {
        all.push(DRIVE_REBUILT);
    }
    if settings.spares.is_some() {
        all.extend([DRIVE_DROPPED, VOLUME_LOST]);
    }
    all
}

//! The rare situations that a storm should reach, and the `buggify` points.

use super::Settings;

pub(crate) const TORN_ENTRY_CUT: &str = "recovery cuts a torn entry";
pub(crate) const UNCOMMITTED_ENTRY_CUT: &str = "recovery cuts an intact entry that was not committed";
pub(crate) const MARK_DAMAGED: &str = "recovery continues with a damaged commit mark";
pub(crate) const ENTRIES_SKIPPED: &str = "recovery skips entries that the checkpoint contains";
pub(crate) const SYNC_FAILED: &str = "a sync fails, so its step must be repeated";
pub(crate) const RENAME_REPEATED: &str = "a repeated rename finds the checkpoint already renamed";
pub(crate) const RETRY_FROM_SESSION: &str = "a retried command is answered from its session";
pub(crate) const CORRUPTION_FOUND: &str = "the server stops because committed data is damaged";

/// A `buggify` point: the server takes a checkpoint although its log is short.
pub(crate) const EARLY_CHECKPOINT: &str = "early-checkpoint";

/// The conditions that these settings can reach.
pub(crate) fn all(settings: &Settings) -> Vec<&'static str> {
    let mut all = vec![
        TORN_ENTRY_CUT,
        UNCOMMITTED_ENTRY_CUT,
        MARK_DAMAGED,
        ENTRIES_SKIPPED,
        SYNC_FAILED,
        RENAME_REPEATED,
        RETRY_FROM_SESSION,
    ];
    all.extend(settings.disk_may_rot.then_some(CORRUPTION_FOUND));
    all
}

//! The rare situations that a storm should reach.

use super::settings::Variant;

pub(super) const RESTART_READY: &str = "a site restarts while it is ready for a decision";
pub(super) const OLD_PROPOSAL: &str = "a site receives the proposal of a replaced coordinator";
pub(super) const ABORT_BEFORE_VOTE: &str =
    "a participant aborts because a backup coordinator reaches it before its vote";
pub(super) const COORDINATOR_YIELDS: &str = "a coordinator yields to one that was elected later";
pub(super) const BACKUP_PROPOSES_COMMIT: &str = "a backup coordinator proposes to commit";
pub(super) const BACKUP_PROPOSES_ABORT: &str = "a backup coordinator proposes to abort";
pub(super) const READ_LOST: &str = "a coordinator finishes a committed read without its balances";

pub(super) const SILENT_SITES_SKIPPED: &str = "a coordinator continues without the sites that are silent";
pub(super) const PROPOSALS_DIFFER: &str =
    "a backup coordinator finds sites that are ready for different decisions";

/// The conditions of a variant.
pub(super) fn all(variant: Variant) -> Vec<&'static str> {
    let of_variant = match variant {
        Variant::Textbook => SILENT_SITES_SKIPPED,
        Variant::Quorum => PROPOSALS_DIFFER,
    };
    vec![
        RESTART_READY,
        OLD_PROPOSAL,
        ABORT_BEFORE_VOTE,
        COORDINATOR_YIELDS,
        BACKUP_PROPOSES_COMMIT,
        BACKUP_PROPOSES_ABORT,
        READ_LOST,
        of_variant,
    ]
}

//! The rare situations that a storm should reach.

pub(crate) const STORE_FENCED: &str = "a copy refuses a store of an old epoch";
pub(crate) const SECOND_INCARNATION_FENCED: &str = "a copy refuses a second incarnation in one epoch";
pub(crate) const MOUNT_MISSED: &str = "a store reaches a copy that has missed the mount";
pub(crate) const ACK_WITHHELD: &str =
    "a copy withholds an acknowledgement because its owner changed during the sync";
pub(crate) const LATER_VERSION_FOUND: &str = "a mount finds a later version after an earlier one";
pub(crate) const BATCH_IN_DOUBT: &str = "a primary steps down with a batch in flight";
pub(crate) const FAILOVER_LIMITED: &str = "the limit on recent failovers holds one back";
pub(crate) const PRIMARY_REAPPOINTED: &str =
    "a controller proposes a new epoch for a live primary that does not serve";

pub(crate) const ALL: &[&str] = &[
    STORE_FENCED,
    SECOND_INCARNATION_FENCED,
    MOUNT_MISSED,
    ACK_WITHHELD,
    LATER_VERSION_FOUND,
    BATCH_IN_DOUBT,
    FAILOVER_LIMITED,
    PRIMARY_REAPPOINTED,
];

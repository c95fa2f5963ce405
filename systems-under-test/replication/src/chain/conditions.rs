//! The rare situations that a storm should reach, and the `buggify` points.

pub(crate) const OLD_EPOCH_IGNORED: &str = "a replica ignores a forward of an old epoch";
pub(crate) const LOG_REWOUND: &str = "a replica rewinds its log";
pub(crate) const SNAPSHOT_INSTALLED: &str = "a replica installs a snapshot";
pub(crate) const QUERY_RELAYED: &str = "the tail cannot answer a version query";
pub(crate) const SUCCESSOR_STALLED: &str = "a member finds that its successor has stalled";
pub(crate) const MASTER_RESTARTED: &str = "the master restarts while a new tail catches up";
pub(crate) const NEW_TAIL_REMOVED: &str = "the master removes a new tail that is still catching up";
pub(crate) const REMOVAL_POSTPONED: &str = "the master keeps a member whose lease has ended";

/// A `buggify` point: a replica takes a snapshot after a quarter of the usual number of entries.
pub(crate) const EARLY_SNAPSHOT: &str = "early-snapshot";

/// A `buggify` point: a member asks the tail about a read that is clean.
pub(crate) const NEEDLESS_QUERY: &str = "needless-version-query";

pub(crate) const ALL: &[&str] = &[
    OLD_EPOCH_IGNORED,
    LOG_REWOUND,
    SNAPSHOT_INSTALLED,
    QUERY_RELAYED,
    SUCCESSOR_STALLED,
    MASTER_RESTARTED,
    NEW_TAIL_REMOVED,
    REMOVAL_POSTPONED,
];

//! The rare situations that a storm should reach.

pub(crate) const OLD_TOKEN_REFUSED: &str = "the resource refuses an old fencing token";
pub(crate) const TOKEN_WRITE_FAILED: &str = "the resource fails to write a token";
pub(crate) const HOLDER_LOSES_SESSION: &str =
    "a client learns that its session has ended while it holds a lock";
pub(crate) const WAITER_LOSES_SESSION: &str =
    "a client learns that its session has ended while it is in a queue";
pub(crate) const RELEASED_IN_DOUBT: &str = "a client releases its lock because its session may have ended";
pub(crate) const USE_WITHHELD: &str = "a client does not use its lock because its session may have ended";
pub(crate) const LATE_USE_CONFIRMED: &str = "a use is confirmed after its client has given up the lock";
pub(crate) const OLD_GRANT_IGNORED: &str = "a queued client ignores the grant of an earlier request";

pub(crate) const ALL: &[&str] = &[
    OLD_TOKEN_REFUSED,
    TOKEN_WRITE_FAILED,
    HOLDER_LOSES_SESSION,
    WAITER_LOSES_SESSION,
    RELEASED_IN_DOUBT,
    USE_WITHHELD,
    LATE_USE_CONFIRMED,
    OLD_GRANT_IGNORED,
];

//! The rare situations that a storm should reach, and the `buggify` points.

use crate::Mode;

pub(crate) const VERSIONS_TIE: &str = "a node meets two writes with the same version";
pub(crate) const WRITE_OVERTAKEN: &str = "a write reaches a node that has a greater version";
pub(crate) const WRITE_IN_DOUBT: &str = "a client gives up a write that it has already sent";
pub(crate) const DELETED_VALUE_SEEN: &str = "a read gets both a tombstone and a value that it has deleted";
pub(crate) const WRITTEN_BACK: &str = "a read writes its result back";
pub(crate) const SEALED_WRITE_REFUSED: &str = "a node refuses a write with a sealed version";
pub(crate) const LATE_COPY_IGNORED: &str = "a node ignores a late copy of a settled version";
pub(crate) const HINT_REPLACED: &str = "a hint is replaced during its hand-off";
pub(crate) const STAND_IN_COUNTED: &str = "a quorum includes a node that is not a replica";
pub(crate) const REPAIRED_AFTER_READ: &str = "a client repairs a replica after its read";
pub(crate) const REPAIRED_BY_HINT: &str = "a hint repairs a replica";
pub(crate) const REPAIRED_BY_ANTI_ENTROPY: &str = "anti-entropy repairs a replica";

/// A `buggify` point: a client waits only half as long before it repeats a request.
pub(crate) const EARLY_TIMEOUT: &str = "early-attempt-timeout";

/// A `buggify` point: after an operation, a client leaves no hints and repairs no replicas.
pub(crate) const NO_FOLLOW_UP: &str = "no-follow-up";

/// The conditions that this mode can reach.
pub(crate) fn all(mode: Mode) -> Vec<&'static str> {
    let mut all = vec![VERSIONS_TIE, WRITE_OVERTAKEN, WRITE_IN_DOUBT, DELETED_VALUE_SEEN];
    match mode {
        Mode::Abd => all.push(WRITTEN_BACK),
        Mode::Strict | Mode::Sloppy => all.extend([
            SEALED_WRITE_REFUSED,
            LATE_COPY_IGNORED,
            HINT_REPLACED,
            REPAIRED_AFTER_READ,
            REPAIRED_BY_HINT,
            REPAIRED_BY_ANTI_ENTROPY,
        ]),
    }
    all.extend((mode == Mode::Sloppy).then_some(STAND_IN_COUNTED));
    all
}

/// The points that this mode visits.
pub(crate) fn points(mode: Mode) -> Vec<&'static str> {
    match mode {
        Mode::Abd => vec![EARLY_TIMEOUT],
        Mode::Strict | Mode::Sloppy => vec![EARLY_TIMEOUT, NO_FOLLOW_UP],
    }
}

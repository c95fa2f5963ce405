//! The rare situations that a storm should reach, and the `buggify` points that it may turn on.

pub(super) const RESTART_WITH_COMMIT: &str = "the coordinator restarts with an unfinished commit";
pub(super) const ABORT_PRESUMED: &str = "the coordinator answers an inquiry with a presumed abort";
pub(super) const INQUIRY_WHILE_DECIDING: &str = "an inquiry arrives while the commit record is being written";
pub(super) const RETRY_ANSWERED: &str = "the coordinator answers a repeated request that has committed";
pub(super) const RESTART_PREPARED: &str = "a participant restarts with a prepared transaction";
pub(super) const PREPARE_BEFORE_SYNC: &str = "a participant is asked again before its yes is on disk";
pub(super) const UNKNOWN_ABORT: &str =
    "a participant receives the abort of a transaction that it does not know";
pub(super) const BLOCKED: &str = "a participant is blocked without an answer to its inquiry";

pub(super) const ALL: &[&str] = &[
    RESTART_WITH_COMMIT,
    ABORT_PRESUMED,
    INQUIRY_WHILE_DECIDING,
    RETRY_ANSWERED,
    RESTART_PREPARED,
    PREPARE_BEFORE_SYNC,
    UNKNOWN_ABORT,
    BLOCKED,
];

/// A participant that has not voted yet votes no, as if it had lost a conflict for a lock.
pub(super) const VOTE_NO: &str = "vote-no";
/// The coordinator aborts the transactions that lack votes before their timeout.
pub(super) const EARLY_VOTE_TIMEOUT: &str = "early-vote-timeout";

pub(super) const POINTS: &[&str] = &[VOTE_NO, EARLY_VOTE_TIMEOUT];

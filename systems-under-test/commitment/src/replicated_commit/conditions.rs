//! The rare situations that a storm should reach.

pub(super) const DEPOSED_IN_ROUND: &str = "the coordinator loses its leader while it waits for a shard";
pub(super) const OUTCOME_RESUMED: &str =
    "a new leader of the coordinator announces the decision of an earlier one";
pub(super) const VOTE_TIMEOUT: &str = "the coordinator proposes an abort because a vote is overdue";
pub(super) const TIMEOUT_AFTER_VOTES: &str =
    "the coordinator proposes an abort while its commit is being replicated";
pub(super) const RETRY_ANSWERED: &str = "the coordinator answers a repeated request that is decided";
pub(super) const READ_LOST: &str = "the coordinator answers a committed read without its balances";
pub(super) const PREPARE_AFTER_ABORT: &str = "a shard is asked to prepare a transaction that it has aborted";
pub(super) const PREPARE_AFTER_COMMIT: &str =
    "a shard is asked to prepare a transaction that it has committed";
pub(super) const UNKNOWN_FINISH: &str =
    "the leader of a shard is asked to finish a transaction that it does not know";

pub(super) const ALL: &[&str] = &[
    DEPOSED_IN_ROUND,
    OUTCOME_RESUMED,
    VOTE_TIMEOUT,
    TIMEOUT_AFTER_VOTES,
    RETRY_ANSWERED,
    READ_LOST,
    PREPARE_AFTER_ABORT,
    PREPARE_AFTER_COMMIT,
    UNKNOWN_FINISH,
];

//! The rare situations that a storm should reach.

pub(super) const RESTART_WITH_PROMISE: &str = "an acceptor restarts with a promise but no accepted proposal";
pub(super) const PROPOSAL_REFUSED: &str =
    "an acceptor refuses a proposal because it has promised a higher ballot";
pub(super) const ACCEPTED_WITHOUT_PROMISE: &str = "an acceptor accepts a ballot that it has not promised";
pub(super) const VALUE_REPLACED: &str = "an acceptor replaces its accepted value by another";
pub(super) const PROPOSER_STARTS_AGAIN: &str = "a proposer starts again with a higher ballot";
pub(super) const VALUES_DIFFER: &str = "promises report different values to a proposer";
pub(super) const OLD_PROMISE: &str = "a proposer receives a promise of an earlier ballot";
pub(super) const OLD_ACCEPTANCE: &str = "a proposer receives an acceptance of an earlier ballot";

pub(super) const ALL: &[&str] = &[
    RESTART_WITH_PROMISE,
    PROPOSAL_REFUSED,
    ACCEPTED_WITHOUT_PROMISE,
    VALUE_REPLACED,
    PROPOSER_STARTS_AGAIN,
    VALUES_DIFFER,
    OLD_PROMISE,
    OLD_ACCEPTANCE,
];

//! The rare situations that a storm should reach.

pub(crate) const OLD_VIEW_IGNORED: &str = "a replica ignores an order of an old view";
pub(crate) const ROLLED_BACK: &str = "a replica rolls back tentative entries";
pub(crate) const SNAPSHOT_INSTALLED: &str = "a replica installs a snapshot";
pub(crate) const RETRY_FROM_SESSION: &str = "a retried command gets its answer from its session";
pub(crate) const SECOND_VIEW_CHANGE: &str = "a replica changes its view twice without hearing a sequencer";
pub(crate) const LOG_FETCHED: &str = "a new sequencer adopts the log of another replica";
pub(crate) const FETCHED_LOG_BEHIND: &str = "a fetched log is behind the best reported one";
pub(crate) const SEQUENCER_RESIGNED: &str = "a sequencer resigns";

pub(crate) const ALL: &[&str] = &[
    OLD_VIEW_IGNORED,
    ROLLED_BACK,
    SNAPSHOT_INSTALLED,
    RETRY_FROM_SESSION,
    SECOND_VIEW_CHANGE,
    LOG_FETCHED,
    FETCHED_LOG_BEHIND,
    SEQUENCER_RESIGNED,
];

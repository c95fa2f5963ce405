//! The rare situations that a storm should reach.

pub(super) const SECOND_VOTE_REFUSED: &str = "a Raft server refuses a second vote in a term";
pub(super) const RESTART_WITH_VOTE: &str = "a Raft server restarts with a vote in its term";
pub(super) const LOG_AHEAD_OF_TERM: &str = "a Raft server restarts with entries of a later term than its own";
pub(super) const LOG_TRUNCATED: &str = "a Raft follower truncates its log";
pub(super) const OLD_ACKNOWLEDGEMENT: &str = "a Raft leader ignores an acknowledgement of an earlier term";
pub(super) const COMMIT_HELD_BACK: &str =
    "a Raft leader may not yet commit an entry of an earlier term that a majority has";
pub(super) const RETRY_ANSWERED: &str = "a Raft leader answers a retried command from its session";
pub(super) const SNAPSHOT_INSTALLED: &str = "a Raft follower installs a snapshot";
pub(super) const SNAPSHOTS_OVERLAP: &str =
    "a Raft follower with a part of one snapshot receives a chunk of another";

pub(super) const CHANGE_TRUNCATED: &str = "a Raft follower truncates an administrative operation";
pub(super) const REMOVED_SERVER_CAMPAIGNS: &str =
    "a Raft server campaigns although its log removes it from the voters";
pub(super) const TRANSFER_ABORTED: &str = "a Raft leader aborts a transfer at its deadline";

/// The conditions of a system. Those of membership changes need an administrator.
pub(super) fn all(is_administered: bool) -> Vec<&'static str> {
    let mut all = vec![
        SECOND_VOTE_REFUSED,
        RESTART_WITH_VOTE,
        LOG_AHEAD_OF_TERM,
        LOG_TRUNCATED,
        OLD_ACKNOWLEDGEMENT,
        COMMIT_HELD_BACK,
        RETRY_ANSWERED,
        SNAPSHOT_INSTALLED,
        SNAPSHOTS_OVERLAP,
    ];
    if is_administered {
        all.extend([CHANGE_TRUNCATED, REMOVED_SERVER_CAMPAIGNS, TRANSFER_ABORTED]);
    }
    all
}

/// The conditions of a Raft that gets commands only from its host, and replaces its log by snapshots only if the settings say so.
#[must_use]
pub fn conditions_without_clients(settings: &super::Settings) -> Vec<&'static str> {
    let is_possible = |name: &&str| match *name {
        SNAPSHOT_INSTALLED | SNAPSHOTS_OVERLAP => settings.snapshot_after > 0,
        name => name != RETRY_ANSWERED,
    };
    all(false).into_iter().filter(is_possible).collect()
}

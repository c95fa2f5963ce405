//! The rare situations that a storm should reach, and the `buggify` points that it may turn on.

pub(super) const COMMANDS_DIFFER: &str =
    "promises report different commands for one instance to a Multi-Paxos candidate";
pub(super) const GAP_FILLED: &str = "a new Multi-Paxos leader fills a gap with a no-op";
pub(super) const OLD_ACCEPTANCE: &str = "a Multi-Paxos leader ignores an acceptance of an earlier ballot";
pub(super) const RETRY_ANSWERED: &str = "a Multi-Paxos leader answers a retried command from its session";
pub(super) const OTHER_BALLOT_HELD: &str =
    "a Multi-Paxos server cannot learn a chosen instance from its proposal of another ballot";
pub(super) const SNAPSHOT_FOR_PROMISE: &str =
    "a Multi-Paxos acceptor sends a candidate a snapshot instead of a promise";
pub(super) const SNAPSHOT_INSTALLED: &str = "a Multi-Paxos server installs a snapshot";

pub(super) const ACCEPTORS_CHANGE: &str =
    "a Multi-Paxos leader gives up its ballot because the acceptors change";

/// The conditions of a system. Those of membership changes need an administrator.
pub(super) fn all(is_administered: bool) -> Vec<&'static str> {
    let mut all = vec![
        COMMANDS_DIFFER,
        GAP_FILLED,
        OLD_ACCEPTANCE,
        RETRY_ANSWERED,
        OTHER_BALLOT_HELD,
        SNAPSHOT_FOR_PROMISE,
        SNAPSHOT_INSTALLED,
    ];
    if is_administered {
        all.push(ACCEPTORS_CHANGE);
    }
    all
}

/// The leader proposes only the first waiting command. The others follow after its next input.
pub(super) const BATCH_OF_ONE: &str = "batch-of-one";
/// A server trims before it has executed `snapshot-after` commands, unless that setting is 0.
pub(super) const EARLY_SNAPSHOT: &str = "early-snapshot";

pub(super) const POINTS: &[&str] = &[BATCH_OF_ONE, EARLY_SNAPSHOT];

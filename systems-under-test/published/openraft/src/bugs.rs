//! Planted bugs: wrong uses of openraft.

stormglass_core::bugs! {
    /// Planted bugs: wrong uses of openraft.
    pub enum OpenraftBug {
        /// The leader serves reads without checking that it is still the leader.
        ReadsWithoutQuorum {
            name: "reads-without-quorum",
            defect: "a server that believes it is the leader reads its state machine without `ensure_linearizable`",
            mirrors: "etcd before quorum reads were the default (Jepsen, 2014)",
            schedule: "the leader is cut off from the others but not from a client, a new leader accepts a write, the client reads from the old one",
            caught_by: ["linearizable"],
        },
        /// The log store reports entries as durable too early.
        FlushedBeforeSync {
            name: "flushed-before-sync",
            defect: "the log store reports entries as flushed when they are written, before they are synced",
            mirrors: "log stores that call back from the page cache; the relaxed durability modes of Redpanda and NATS",
            schedule: "a majority acknowledges an entry, enough of them crash before their syncs complete, and restart without it",
            caught_by: ["linearizable", "logs-agree"],
        },
        /// A restarted leader serves reads before its state machine has caught up.
        ReadsBeforeCaughtUp {
            name: "reads-before-caught-up",
            defect: "after a restart, a server reads its outdated state machine as soon as `ensure_linearizable` succeeds",
            mirrors: "an earlier version of this application: without a saved commit index, openraft requires a new commit before reads",
            schedule: "a leader acknowledges a write, restarts before an election begins, stays leader, and serves a read before its log is applied",
            caught_by: ["linearizable"],
        },
    }
}

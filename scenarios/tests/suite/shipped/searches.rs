//! The searches for planted bugs that take many seeds. The quick tests begin them shortly before the seed that finds the bug.

pub(crate) const LONG_SEARCHES: [(&str, u64); 10] = [
    ("balancing/bug-late-health", 11),
    ("balancing/bug-trust-after-pause", 1),
    ("chain-replication/bug-removed-during-lease", 300),
    ("lock/bug-expiry-put-off", 42),
    ("raft-admin/bug-learner-refuses-vote", 12),
    ("raft/bug-snapshot-chunks-mixed", 41),
    ("raft/bug-vote-compare-index-only", 286),
    ("replication/bug-promote-longest", 46),
    ("replication/bug-read-from-memory", 33),
    ("three-phase-commit/bug-any-pre-commit", 420),
];

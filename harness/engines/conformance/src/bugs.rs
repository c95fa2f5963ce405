//! Raft's planted bugs, each with a scenario that finds it.
//!
//! Most scenarios are shipped with the command and have their own nemesis. If a shipped scenario does not find a bug on every engine, this crate has
//! another one, which explains why.

/// A planted bug, and how to find it.
#[derive(Clone, Copy, Debug)]
pub struct Bug {
    /// The name of the bug in scenarios.
    pub name: &'static str,
    /// The scenario that finds it.
    pub text: &'static str,
}

macro_rules! shipped {
    ($name:literal) => {
        include_str!(concat!("../../../../scenarios/raft/bug-", $name, ".toml"))
    };
}

/// The storm of Raft, with a planted bug.
macro_rules! storm {
    ($name:literal) => {
        concat!("bug = \"", $name, "\"\n", include_str!("../../../../scenarios/raft/storm.toml"))
    };
}

/// All planted bugs of Raft.
pub const BUGS: &[Bug] = &[
    Bug { name: "vote-not-durable", text: shipped!("vote-not-durable") },
    Bug { name: "vote-compare-index-only", text: shipped!("vote-compare-index-only") },
    Bug { name: "stale-vote-response", text: shipped!("stale-vote-response") },
    Bug { name: "even-quorum", text: shipped!("even-quorum") },
    Bug { name: "commit-prior-term", text: shipped!("commit-prior-term") },
    Bug { name: "ack-before-fsync", text: shipped!("ack-before-fsync") },
    Bug { name: "leader-counts-volatile-self", text: shipped!("leader-counts-volatile-self") },
    Bug { name: "truncate-always", text: shipped!("truncate-always") },
    Bug { name: "stale-append-response", text: shipped!("stale-append-response") },
    Bug { name: "read-local-leader", text: shipped!("read-local-leader") },
    Bug { name: "read-own-round", text: shipped!("read-own-round") },
    Bug { name: "read-stale-round", text: include_str!("../scenarios/read-stale-round.toml") },
    Bug { name: "read-no-term-commit", text: shipped!("read-no-term-commit") },
    Bug { name: "lease-on-wall-clock", text: shipped!("lease-on-wall-clock") },
    Bug { name: "no-dedupe", text: shipped!("no-dedupe") },
    Bug { name: "term-not-durable", text: shipped!("term-not-durable") },
    Bug { name: "read-changes-session", text: shipped!("read-changes-session") },
    Bug { name: "recovered-not-synced", text: storm!("recovered-not-synced") },
    Bug { name: "round-outlives-term", text: storm!("round-outlives-term") },
    Bug { name: "vote-counted-twice", text: storm!("vote-counted-twice") },
    Bug { name: "vote-outlives-term", text: storm!("vote-outlives-term") },
    Bug { name: "snapshot-without-sessions", text: shipped!("snapshot-without-sessions") },
    Bug { name: "snapshot-chunks-mixed", text: shipped!("snapshot-chunks-mixed") },
    Bug { name: "snapshot-renamed-first", text: shipped!("snapshot-renamed-first") },
    Bug { name: "snapshot-sets-term", text: shipped!("snapshot-sets-term") },
    Bug { name: "lease-no-drift-margin", text: shipped!("lease-no-drift-margin") },
    Bug { name: "lease-from-response", text: shipped!("lease-from-response") },
    Bug { name: "lease-without-stickiness", text: shipped!("lease-without-stickiness") },
    Bug { name: "restart-forgets-lease", text: shipped!("restart-forgets-lease") },
    Bug { name: "checksum-header-only", text: shipped!("checksum-header-only") },
];

impl Bug {
    /// The same scenario without the bug.
    #[must_use]
    pub fn correct_version(&self) -> String {
        let wrong = |line: &&str| !line.starts_with("bug =") && !line.starts_with("expect =");
        self.text.lines().filter(wrong).flat_map(|line| [line, "\n"]).collect()
    }
}

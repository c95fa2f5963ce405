//! Optional features of a library, of the server and of the operator: the table `[params.features]`.

use std::num::NonZeroUsize;

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::KvOp;
use stormglass::prelude::{DrawnSetting, Duration};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(crate) struct Features {
    pub(crate) pre_vote: bool,
    pub(crate) check_quorum: bool,
    /// Whether nodes have different priorities in elections.
    pub(crate) priorities: bool,
    /// Whether election timeouts have a later and narrower range than the library's default.
    pub(crate) late_elections: bool,
    pub(crate) batch_append: bool,
    /// Whether followers learn of a commit only with the next append or heartbeat.
    pub(crate) lazy_commit: bool,
    pub(crate) message_bytes: u64,
    /// How many appends to one follower may be unanswered.
    pub(crate) in_flight: NonZeroUsize,
    pub(crate) uncommitted_bytes: u64,
    /// How much is applied in one round.
    pub(crate) apply_bytes: u64,
    /// Whether any node answers reads, without an entry in the log.
    pub(crate) read_index: bool,
    /// The same, but the leader trusts its lease.
    pub(crate) lease_reads: bool,
    /// Whether followers accept proposals.
    pub(crate) forwarding: bool,
    /// Whether the library takes inputs while earlier rounds are being synced.
    pub(crate) async_writes: bool,
    /// Until when the operator does the following, by the clock of each node. It must stop before recovery is judged.
    pub(crate) operate_until: Duration,
    pub(crate) compaction: bool,
    pub(crate) snapshot_requests: bool,
    pub(crate) transfers: bool,
    pub(crate) unreachable_reports: bool,
    pub(crate) simple_changes: bool,
    pub(crate) joint_changes: bool,
    /// Whether it puts nodes into groups, and turns on and off that an entry must reach two of them.
    pub(crate) group_commit: bool,
    /// Whether it changes `in_flight` for single followers.
    pub(crate) resizing: bool,
    /// Whether it proposes simple changes in the older message, `ConfChange`.
    pub(crate) legacy_changes: bool,
    /// Whether it empties the cache of entries, so that the library must wait for them.
    pub(crate) async_fetches: bool,
    /// Whether it starts elections and heartbeats before their timeouts.
    pub(crate) campaigns: bool,
    /// Whether it changes the other settings that the library can change while it runs.
    pub(crate) retuning: bool,
}

impl Default for Features {
    fn default() -> Features {
        Features {
            pre_vote: false,
            check_quorum: false,
            priorities: false,
            batch_append: false,
            lazy_commit: false,
            read_index: false,
            lease_reads: false,
            forwarding: false,
            async_writes: false,
            compaction: false,
            snapshot_requests: false,
            transfers: false,
            unreachable_reports: false,
            simple_changes: false,
            joint_changes: false,
            group_commit: false,
            resizing: false,
            late_elections: false,
            legacy_changes: false,
            async_fetches: false,
            campaigns: false,
            retuning: false,
            message_bytes: 4096,
            in_flight: NonZeroUsize::new(256).expect("it is not zero"),
            uncommitted_bytes: 65_536,
            apply_bytes: 4096,
            operate_until: Duration::from_secs(6),
        }
    }
}

impl Features {
    pub(crate) const DRAWN: &[DrawnSetting] = &[
        DrawnSetting::switch("features.pre-vote"),
        DrawnSetting::switch("features.check-quorum"),
        DrawnSetting::switch("features.priorities"),
        DrawnSetting::switch("features.batch-append"),
        DrawnSetting::switch("features.lazy-commit"),
        DrawnSetting::switch("features.read-index"),
        DrawnSetting::switch("features.forwarding"),
        DrawnSetting::switch("features.async-writes"),
        DrawnSetting::switch("features.compaction"),
        DrawnSetting::switch("features.snapshot-requests"),
        DrawnSetting::switch("features.transfers"),
        DrawnSetting::switch("features.unreachable-reports"),
        DrawnSetting::switch("features.simple-changes"),
        DrawnSetting::switch("features.joint-changes"),
        DrawnSetting::count("features.message-bytes", 1..=4096),
        DrawnSetting::count("features.in-flight", 1..=256),
        // At least an entry for each of three clients: otherwise one of them may always be refused.
        DrawnSetting::count("features.uncommitted-bytes", 144..=8192),
        DrawnSetting::count("features.apply-bytes", 1..=4096),
        DrawnSetting::switch("features.group-commit"),
        DrawnSetting::switch("features.resizing"),
        DrawnSetting::switch("features.lease-reads"),
        DrawnSetting::switch("features.late-elections"),
        DrawnSetting::switch("features.legacy-changes"),
        DrawnSetting::switch("features.async-fetches"),
        DrawnSetting::switch("features.campaigns"),
        DrawnSetting::switch("features.retuning"),
    ];

    /// Whether this operation is answered without an entry in the log.
    pub(crate) fn skips_log(&self, op: KvOp) -> bool {
        (self.read_index || self.lease_reads) && matches!(op, KvOp::Read { .. })
    }
}

//! The names that older programs use.

use crate::raft::RaftBug;

impl RaftBug {
    /// The bug with this name in the scenarios of a system that embeds Raft: `raft/even-quorum`. New code uses [`setup!`](stormglass_kit::setup).
    #[must_use]
    pub fn of_part(name: &str) -> Option<RaftBug> {
        RaftBug::named(name.strip_prefix("raft/")?)
    }
}

//! The votes that one server collects: for itself as a leader, or for one of its proposals.

use stormglass_core::id::NodeId;

/// The servers that have voted. A duplicate message does not count twice.
#[derive(Clone, Debug, Default)]
pub struct Votes(Vec<NodeId>);

impl Votes {
    /// The number of votes.
    #[must_use]
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Whether this server has voted.
    #[must_use]
    pub fn contains(&self, voter: NodeId) -> bool {
        self.0.contains(&voter)
    }

    /// Adds a vote, and returns the number of votes. A second vote of the same server counts only with `allow_duplicate`.
    pub fn add(&mut self, voter: NodeId, allow_duplicate: bool) -> usize {
        if allow_duplicate || !self.contains(voter) {
            self.0.push(voter);
        }
        self.0.len()
    }
}

//! Administrative operations, and the configuration of a group that they change.
//!
//! ```text
//!  spare ──add──▶ learner ──promote──▶ voter ◀── transfer: this one should lead
//!    ▲               │                   │
//!    └────remove─────┴───────────────────┘
//! ```
//!
//! The configuration is a part of the replicated state, and the operations are commands (Lamport, Malkhi and Zhou, *Reconfiguring a State
//! Machine*, 2010). So they need no messages or records of their own, sessions execute them once, and snapshots contain their result.
//! A protocol sees them through [`StateMachine::ADMINISTERED`](crate::StateMachine::ADMINISTERED) and the methods after it, and decides
//! when a configuration takes effect.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_core::random::mix;

/// What an administrator does to one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AdminAction {
    /// Makes a spare server a learner.
    Add,
    /// Makes a learner a voter.
    Promote,
    /// Makes a learner or a voter a spare server. The last voter stays.
    Remove,
    /// Asks the leader to hand over to a voter. The configuration does not change.
    Transfer,
}

impl AdminAction {
    /// All actions, in the order of their declaration.
    pub const ALL: [AdminAction; 4] =
        [AdminAction::Add, AdminAction::Promote, AdminAction::Remove, AdminAction::Transfer];
}

/// An administrative operation. A plan cannot know the configuration at the time of the operation, so it does not name a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AdminOp {
    /// What to do.
    pub action: AdminAction,
    /// To which of the servers that the action applies to: its position in ascending order of id, modulo their number.
    pub pick: u32,
}

/// The answer to an [`AdminOp`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AdminAnswer {
    /// The operation is committed, for this server. A transfer only begins now, and can still fail.
    Done(NodeId),
    /// The action applies to no server.
    NoCandidate,
    /// The leader gave up on this request before it reached the log. A duplicate of the request may still succeed.
    Aborted,
}

/// What a server is in a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberStatus {
    /// It is no member, but can be added.
    Spare,
    /// It receives the log, but counts in no quorum.
    Learner,
    /// It counts in quorums.
    Voter,
}

/// The status of each server of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Configuration(Vec<(NodeId, MemberStatus)>);

impl Configuration {
    /// The last `spares` servers of the group are spare, and the others are voters. The first is always a voter.
    #[must_use]
    pub fn new(group: &[NodeId], spares: usize) -> Configuration {
        let voters = group.len().saturating_sub(spares).max(1);
        let status = |position| if position < voters { MemberStatus::Voter } else { MemberStatus::Spare };
        Configuration(group.iter().enumerate().map(|(position, &id)| (id, status(position))).collect())
    }

    /// The voters, in ascending order of id.
    pub fn voters(&self) -> impl Iterator<Item = NodeId> {
        self.0.iter().filter(|server| server.1 == MemberStatus::Voter).map(|server| server.0)
    }

    /// The voters and learners, in ascending order of id.
    pub fn members(&self) -> impl Iterator<Item = NodeId> {
        self.0.iter().filter(|server| server.1 != MemberStatus::Spare).map(|server| server.0)
    }

    /// Whether a server is a voter.
    #[must_use]
    pub fn is_voter(&self, id: NodeId) -> bool {
        self.0.contains(&(id, MemberStatus::Voter))
    }

    /// The size of a majority of the voters.
    #[must_use]
    pub fn majority(&self) -> usize {
        self.voters().count() / 2 + 1
    }

    /// The server that an operation picks; `None` if the action applies to none.
    #[must_use]
    pub fn target(&self, op: AdminOp) -> Option<NodeId> {
        let several_voters = self.voters().count() > 1;
        let mut candidates = self.0.iter().filter(|server| match (op.action, server.1) {
            (AdminAction::Add, MemberStatus::Spare)
            | (AdminAction::Promote | AdminAction::Remove, MemberStatus::Learner)
            | (AdminAction::Transfer, MemberStatus::Voter) => true,
            (AdminAction::Remove, MemberStatus::Voter) => several_voters,
            _ => false,
        });
        let position = (op.pick as usize).checked_rem(candidates.clone().count())?;
        candidates.nth(position).map(|server| server.0)
    }

    /// Executes an operation. It changes the status of at most one server.
    pub fn apply(&mut self, op: AdminOp) -> AdminAnswer {
        let target = self.target(op);
        let Some((id, status)) = self.0.iter_mut().find(|server| Some(server.0) == target) else {
            return AdminAnswer::NoCandidate;
        };
        *status = match op.action {
            AdminAction::Add => MemberStatus::Learner,
            AdminAction::Promote | AdminAction::Transfer => MemberStatus::Voter,
            AdminAction::Remove => MemberStatus::Spare,
        };
        AdminAnswer::Done(*id)
    }

    /// A hash. Equal configurations of a group have equal hashes.
    #[must_use]
    pub fn digest(&self) -> u64 {
        self.0.iter().fold(0, |digest, server| mix(digest, server.1 as u64))
    }
}

impl fmt::Display for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |id| if self.is_voter(id) { format!("{id}") } else { format!("learner {id}") };
        write!(f, "{{{}}}", self.members().map(name).collect::<Vec<_>>().join(", "))
    }
}

impl fmt::Display for AdminOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let action = match self.action {
            AdminAction::Add => "add spare",
            AdminAction::Promote => "promote learner",
            AdminAction::Remove => "remove member",
            AdminAction::Transfer => "transfer to voter",
        };
        write!(f, "{action} #{}", self.pick)
    }
}

impl fmt::Display for AdminAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AdminAnswer::Done(id) => write!(f, "→ {id}"),
            AdminAnswer::NoCandidate => f.write_str("→ there is none"),
            AdminAnswer::Aborted => f.write_str("→ aborted"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_spare_server_replaces_a_voter_and_the_last_voter_stays() {
        let mut configuration = Configuration::new(&[NodeId(1), NodeId(2), NodeId(3)], 9);
        for (action, pick, result) in [
            (AdminAction::Promote, 0, "{n1}"),
            (AdminAction::Add, 3, "{n1, learner n3}"),
            (AdminAction::Transfer, 1, "{n1, learner n3}"),
            (AdminAction::Promote, 0, "{n1, n3}"),
            (AdminAction::Remove, 0, "{n3}"),
            (AdminAction::Remove, 0, "{n3}"),
        ] {
            configuration.apply(AdminOp { action, pick });
            assert_eq!(configuration.to_string(), result);
        }
    }
}

//! Configurations (dissertation §4.1): which servers vote, and which only learn.
//!
//! A change adds or removes at most one voter, so any majority of the old voters overlaps with any majority of the new ones. A server uses
//! the latest configuration in its log, committed or not. That is the configuration in its state machine, changed by the administrative
//! operations that it has not applied yet.
//!
//! If the state machine is not [`ADMINISTERED`](StateMachine::ADMINISTERED), all servers are voters forever.

use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_kit::{AdminOp, Configuration, Embeds, StateMachine};

use super::bugs::RaftBug;
use super::message::Message;
use super::part::Raft;
use super::progress::Peer;
use super::replica::{Replica, RoleState};
use super::types::{Command, Entry, Index, Term};

/// The servers that run this Raft, from the view of one server.
#[derive(Clone, Debug)]
pub(super) struct Members {
    /// This server.
    pub(super) me: NodeId,
    /// All servers, including spare ones, in ascending order of id.
    pub(super) group: Vec<NodeId>,
    /// The other voters and learners, in ascending order of id.
    pub(super) peers: Vec<NodeId>,
    /// The size of a majority of the voters.
    pub(super) majority: usize,
    /// The configuration in use.
    pub(super) configuration: Configuration,
    /// The index of the latest administrative operation. It can be zero if that is applied.
    pub(super) changed_at: Index,
    /// Whether this server was a voter before that operation.
    was_voter: bool,
}

impl Members {
    /// All servers of the group are voters.
    pub(super) fn new(me: NodeId, group: &[NodeId]) -> Members {
        Members {
            me,
            group: group.to_vec(),
            peers: group.iter().copied().filter(|&id| id != me).collect(),
            majority: group.len() / 2 + 1,
            configuration: Configuration::new(group, 0),
            changed_at: Index::ZERO,
            was_voter: true,
        }
    }

    /// Uses the configuration that results from `applied` and the later `changes`.
    fn set(&mut self, applied: &Configuration, changes: &[(Index, AdminOp)]) {
        (self.configuration, self.changed_at) = (applied.clone(), Index::ZERO);
        for &(index, op) in changes {
            (self.changed_at, self.was_voter) = (index, self.configuration.is_voter(self.me));
            self.configuration.apply(op);
        }
        self.peers = self.configuration.members().filter(|&id| id != self.me).collect();
        self.majority = self.configuration.majority();
    }
}

/// The administrative operation in an entry, if it has one.
#[inline]
pub(super) fn admin_op<M: StateMachine>(entry: &Entry<M::Command>) -> Option<AdminOp> {
    match entry.command {
        Command::Client { op, .. } | Command::Leader(op) => M::admin_op(op),
        Command::Noop => None,
    }
}

impl<M: StateMachine> Replica<M> {
    /// Whether a server counts in quorums.
    #[inline]
    pub(super) fn is_voter(&self, id: NodeId) -> bool {
        !M::ADMINISTERED || self.members.configuration.is_voter(id)
    }

    /// Whether this server may start an election. A removed voter may until it knows that its removal is committed: it can be the only
    /// server whose log is good enough (dissertation §4.2.2). Its own vote does not count.
    pub(super) fn may_campaign(&self) -> bool {
        if self.has(RaftBug::RemovedNeverCampaigns) {
            return self.is_voter(self.members.me);
        }
        self.is_voter(self.members.me)
            || self.members.was_voter && self.commit_index < self.members.changed_at
    }

    /// The entries that this server has not applied yet.
    pub(super) fn unapplied(&self) -> impl Iterator<Item = (Index, &Entry<M::Command>)> {
        (self.last_applied.next().0..).map(Index).map_while(|index| Some((index, self.log.entry(index)?)))
    }

    /// Finds the configuration after a restart.
    pub(super) fn recover_configuration(&mut self) {
        match self.machine.machine().configuration() {
            Some(applied) if self.has(RaftBug::RestartForgetsChanges) => self.members.set(applied, &[]),
            _ => self.reconfigure(),
        }
    }

    /// Switches to the latest configuration in the log. This follows every change of the log that can add or remove one.
    pub(super) fn reconfigure(&mut self) {
        if M::ADMINISTERED
            && let Some(applied) = self.machine.machine().configuration()
        {
            let changes = self.unapplied().filter_map(|(index, entry)| Some((index, admin_op::<M>(entry)?)));
            let changes: Vec<_> = changes.collect();
            self.members.set(applied, &changes);
            self.update_peers();
        }
    }

    /// A leader replicates to exactly the members.
    pub(super) fn update_peers(&mut self) {
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let peer = |&id: &NodeId| {
            let known = leader.peers.iter().find(|peer| peer.id == id).cloned();
            let voter = self.members.configuration.is_voter(id);
            Peer { voter, ..known.unwrap_or_else(|| Peer::new(id, self.log.last_index())) }
        };
        leader.peers = self.members.peers.iter().map(peer).collect();
    }

    /// Tells the spare servers who leads. A removed server receives no more entries, so its log may never show that it was removed.
    pub(super) fn notify_spares<S: Embeds<Raft<M>>>(&self, cx: &mut Context<'_, S>) {
        let Members { me, group, peers, .. } = &self.members;
        for &spare in group.iter().filter(|&id| id != me && !peers.contains(id)) {
            cx.send(spare, S::message(Message::NotMember { term: self.term() }));
        }
    }

    /// A spare server redirects clients to the leader, and does not disrupt it with elections (dissertation §4.2.3). Failed elections
    /// may have raised its own term, so only its log can show that the sender is outdated.
    pub(super) fn on_not_member<S: Embeds<Raft<M>>>(
        &mut self,
        leader: NodeId,
        term: Term,
        cx: &mut Context<'_, S>,
    ) {
        self.observe_term(term, cx);
        if term >= self.log.last().term && !self.is_leader() {
            self.follow_leader(leader, cx);
        }
    }
}

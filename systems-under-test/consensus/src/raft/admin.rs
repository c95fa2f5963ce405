//! The leader executes administrative operations, one at a time (dissertation §4.1, §4.2).
//!
//! 1. An operation waits until the previous one is committed, and also an entry of the current term. Without that entry, an uncommitted
//!    change of an earlier leader could still take effect (Ongaro, *bug in single-server membership changes*, raft-dev 2015).
//! 2. A promotion also waits until the learner has caught up. It is aborted if that takes an election timeout (§4.2.1).
//! 3. The leader appends the operation, and uses the new configuration at once.
//! 4. When the entry is committed, the leader replies. If it has removed itself, it steps down (§4.2.2).

use std::collections::VecDeque;

use stormglass_core::context::Context;
use stormglass_core::id::ClientId;
use stormglass_core::time::Time;
use stormglass_kit::{AdminAction, AdminAnswer, AdminOp, Embeds, OperationStatus, StateMachine};

use super::bugs::RaftBug;
use super::message::Message;
use super::part::Raft;
use super::replica::{Replica, RoleState};
use super::types::{Command, Index, Sequence};

/// The administrative operations that wait at a leader, in order of arrival.
pub(super) type AdminQueue<C> = VecDeque<AdminRequest<C>>;

/// An administrative operation that is not in the log yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct AdminRequest<C> {
    command: Command<C>,
    op: AdminOp,
    arrived: Time,
    /// The commit index at that time. A learner that has this index has caught up.
    commit: Index,
}

impl<M: StateMachine> Replica<M> {
    /// Accepts a new command with the operation `op`. Only administrative operations wait before they are appended.
    #[inline]
    pub(super) fn submit<S: Embeds<Raft<M>>>(
        &mut self,
        command: Command<M::Command>,
        op: M::Command,
        cx: &mut Context<'_, S>,
    ) {
        if !M::ADMINISTERED {
            return self.propose(command, cx);
        }
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        if let Some(handover) = leader.handover {
            // The log must stop growing, or the successor would never have all of it.
            if let Command::Client { client, sequence, .. } = command {
                cx.send(client, S::message(Message::NotLeader { sequence, leader: Some(handover.to) }));
            }
        } else if let Some(op) = M::admin_op(op) {
            leader.admin.push_back(AdminRequest {
                command,
                op,
                arrived: cx.elapsed(),
                commit: self.commit_index,
            });
        } else {
            self.propose(command, cx);
        }
    }

    /// Runs after every input of a leader: takes the steps that have become possible.
    pub(super) fn administer<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        self.apply(cx);
        if !self.is_voter(self.members.me) && self.members.changed_at <= self.commit_index {
            return self.resign(cx);
        }
        self.advance_handover(cx);
        while let Some(request) = self.next_request(cx.elapsed()) {
            match request.command {
                Command::Client { client, sequence, .. } if self.is_repeated(client, sequence) => {}
                command if !self.learner_lags(&request) => self.propose(command, cx),
                Command::Client { client, sequence, .. } => {
                    let ret =
                        M::admin_answer(AdminAnswer::Aborted).expect("the state machine is administered");
                    cx.send(client, S::message(Message::Reply { sequence, ret }));
                }
                _ => {}
            }
        }
    }

    /// Takes the first request from the queue, unless it must wait.
    fn next_request(&mut self, now: Time) -> Option<AdminRequest<M::Command>> {
        let RoleState::Leader(leader) = &self.role else {
            return None;
        };
        let request = leader.admin.front()?;
        let waits = leader.handover.is_some()
            || self.last_applied < self.change_barrier(leader.term_start)
            || self.learner_lags(request)
                && now.since(request.arrived) < self.setup.settings.election_timeout_min;
        match &mut self.role {
            RoleState::Leader(leader) if !waits => leader.admin.pop_front(),
            _ => None,
        }
    }

    /// The index that must be committed before the next change.
    fn change_barrier(&self, term_start: Index) -> Index {
        if self.has(RaftBug::ChangeBeforeTermCommit) {
            return self.members.changed_at;
        }
        if self.has(RaftBug::ConcurrentChanges) {
            return term_start;
        }
        term_start.max(self.members.changed_at)
    }

    /// Whether the session would skip this operation when it is applied. That is too late for an operation that takes effect when it is
    /// appended.
    pub(super) fn is_repeated(&self, of: ClientId, number: Sequence) -> bool {
        if self.has(RaftBug::RetriedChangeAppended) {
            return false;
        }
        let covers = |command| matches!(command, Command::Client { client, sequence, .. } if client == of && sequence >= number);
        self.machine.status(of, number) != OperationStatus::New
            || self.unapplied().any(|(_, entry)| covers(entry.command))
    }

    /// Whether the request promotes a learner that has not caught up. As a voter, it could block commits.
    fn learner_lags(&self, request: &AdminRequest<M::Command>) -> bool {
        let (AdminAction::Promote, RoleState::Leader(leader)) = (request.op.action, &self.role) else {
            return false;
        };
        let (learner, needed) =
            (self.members.configuration.target(request.op), request.commit.max(leader.term_start));
        leader.peers.iter().any(|peer| Some(peer.id) == learner && peer.match_index < needed)
    }
}

//! Leader transfer (dissertation §3.10).
//!
//! The leader stops accepting commands, waits until its successor has the whole log, and sends it TimeoutNow. The successor starts an
//! election at once, in which servers vote although they have a live leader. If the leader still leads after an election timeout, it
//! accepts commands again.

use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_kit::{AdminAction, Embeds, StateMachine};

use super::bugs::RaftBug;
use super::conditions;
use super::event::Event;
use super::membership::admin_op;
use super::message::{Ballot, Message};
use super::part::Raft;
use super::replica::{Replica, RoleState};
use super::types::{Entry, Term};

/// A leader transfer in progress.
#[derive(Clone, Copy, Debug)]
pub(super) struct Handover {
    /// The successor.
    pub(super) to: NodeId,
    deadline: Time,
    /// Whether TimeoutNow was sent.
    sent: bool,
}

impl<M: StateMachine> Replica<M> {
    /// Starts a transfer if the entry that was just applied asks this leader for one.
    pub(super) fn start_handover(&mut self, entry: &Entry<M::Command>, now: Time) {
        if let Some(op) = admin_op::<M>(entry)
            && op.action == AdminAction::Transfer
            && entry.term == self.term()
            && let Some(to) = self.members.configuration.target(op).filter(|&to| to != self.members.me)
            && let RoleState::Leader(leader) = &mut self.role
        {
            leader.handover =
                Some(Handover { to, deadline: now + self.setup.settings.election_timeout_max, sent: false });
        }
    }

    /// Sends TimeoutNow when the successor is ready, or aborts the transfer at its deadline.
    pub(super) fn advance_handover<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let Some(Handover { to, deadline, sent }) = leader.handover else {
            return;
        };
        if cx.elapsed() >= deadline && !self.setup.has(RaftBug::TransferNeverAborted) {
            cx.sometimes(conditions::TRANSFER_ABORTED, true);
            leader.handover = None;
            // The lease stays revoked, because TimeoutNow can still arrive.
            if self.setup.has(RaftBug::LeaseAfterAbortedTransfer) {
                leader.lease.revoked = false;
            }
        } else if !sent
            && leader.peers.iter().any(|peer| peer.id == to && peer.match_index == self.log.last_index())
        {
            leader.handover = Some(Handover { to, deadline, sent: true });
            leader.lease.revoked = !self.setup.has(RaftBug::LeaseSurvivesTransfer);
            self.send_timeout_now(to, cx);
        }
    }

    /// The leader tells the others what is committed, such as its removal, hands over to the voter with the longest log, and steps down.
    pub(super) fn resign<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        self.broadcast(cx);
        if let RoleState::Leader(leader) = &self.role
            && let Some(best) =
                leader.peers.iter().filter(|peer| peer.voter).max_by_key(|peer| peer.match_index)
        {
            self.send_timeout_now(best.id, cx);
            self.leader = Some(best.id);
        }
        self.become_follower(cx);
    }

    fn send_timeout_now<S: Embeds<Raft<M>>>(&self, to: NodeId, cx: &mut Context<'_, S>) {
        cx.emit(S::event(Event::HandedOver { to }));
        cx.send(to, S::message(Message::TimeoutNow { term: self.term() }));
    }

    /// Starts an election without a pre-vote. Only the leader of the current term can allow this, because only it has given up its lease.
    pub(super) fn on_timeout_now<S: Embeds<Raft<M>>>(&mut self, term: Term, cx: &mut Context<'_, S>) {
        let current = term == self.term() || self.has(RaftBug::StaleTimeoutNow);
        if current && !self.is_leader() && self.may_campaign() {
            self.leader = None;
            self.reset_election_timer(cx);
            self.become_candidate(Ballot::Transfer);
        }
    }
}

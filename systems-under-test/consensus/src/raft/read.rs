//! Linearizable reads without log entries: ReadIndex (§8; dissertation §6.4).
//!
//! 1. The leader takes its commit index as the *read index*. A new leader learns what is committed only when an entry of its own term
//!    is committed. So the read index is at least the index of its first entry.
//! 2. The leader starts a *round*: heartbeats with a number that the responses repeat. When a majority has responded, no other server
//!    can have been leader when the read arrived.
//!    It is also at least the index of the last command that the leader proposed by itself.
//! 3. The leader waits until it has applied the read index. Then it reads from its own state machine.
//!
//! A leader with a lease needs no round: see `lease`.

use stormglass_core::context::Context;
use stormglass_core::id::ClientId;
use stormglass_kit::{Embeds, StateMachine};

use super::bugs::RaftBug;
use super::event::Event;
use super::message::Message;
use super::part::Raft;
use super::replica::{Replica, RoleState};
use super::types::{Index, Sequence};

/// A read that waits for its round and its read index.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingRead<C> {
    client: ClientId,
    sequence: Sequence,
    op: C,
    index: Index,
    round: u64,
}

impl<M: StateMachine> Replica<M> {
    /// Handles a read at the leader.
    pub(super) fn on_read<S: Embeds<Raft<M>>>(
        &mut self,
        client: ClientId,
        sequence: Sequence,
        op: M::Command,
        cx: &mut Context<'_, S>,
    ) {
        if self.has(RaftBug::ReadLocalLeader) {
            return self.reply_to_read(client, sequence, op, cx);
        }
        if self.uses_lease() && self.lease_holds(cx) {
            if self.setup.settings.lease_reads {
                cx.emit(S::event(Event::LeaseRead { term: self.term() }));
            }
            return self.reply_to_read(client, sequence, op, cx);
        }
        let index = self.read_index();
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        leader.round += 1;
        leader.reads.push_back(PendingRead { client, sequence, op, index, round: leader.round });
        self.broadcast(cx);
    }

    /// The index that must be applied before a new read is served.
    pub(super) fn read_index(&self) -> Index {
        match &self.role {
            RoleState::Leader(_) if self.has(RaftBug::ReadNoTermCommit) => self.commit_index,
            // A client must not hear that its session is open while the leader is ending it.
            RoleState::Leader(leader) => {
                self.commit_index.max(leader.term_start).max(leader.own_commands.last())
            }
            _ => self.commit_index,
        }
    }

    /// Handles the response of a follower to a round. It also confirms all earlier rounds.
    pub(super) fn on_round_answered<S: Embeds<Raft<M>>>(
        &mut self,
        peer_index: usize,
        round: u64,
        cx: &mut Context<'_, S>,
    ) {
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let peer = &mut leader.peers[peer_index];
        if round > peer.round {
            peer.round = round;
            if self.uses_lease() {
                self.extend_lease(cx);
            }
            self.serve_reads(cx);
        }
    }

    /// Replies to the reads whose round is confirmed and whose read index is applied. Both increase from read to read.
    #[inline]
    pub(super) fn serve_reads<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        while let RoleState::Leader(leader) = &self.role
            && leader
                .reads
                .front()
                .is_some_and(|read| read.index <= self.last_applied && self.is_confirmed(leader, read.round))
            && let RoleState::Leader(leader) = &mut self.role
            && let Some(read) = leader.reads.pop_front()
        {
            self.reply_to_read(read.client, read.sequence, read.op, cx);
        }
    }

    fn reply_to_read<S: Embeds<Raft<M>>>(
        &mut self,
        client: ClientId,
        sequence: Sequence,
        op: M::Command,
        cx: &mut Context<'_, S>,
    ) {
        let Some(ret) = self.machine.machine().read(op) else {
            return;
        };
        if self.has(RaftBug::ReadChangesSession) {
            self.machine.remember(client, sequence, ret, self.last_applied);
        }
        cx.send(client, S::message(Message::Reply { sequence, ret }));
    }

    /// Tells the clients of all pending reads that this server is no longer the leader.
    pub(super) fn reject_pending_reads<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let RoleState::Leader(leader) = &self.role else {
            return;
        };
        for &PendingRead { client, sequence, .. } in &leader.reads {
            let leader = None;
            cx.send(client, S::message(Message::NotLeader { sequence, leader }));
        }
    }
}

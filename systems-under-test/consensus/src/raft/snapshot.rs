//! Snapshots (§7): a server replaces the applied start of its log by the state that it produced, with the sessions of the clients. A leader
//! sends its snapshot to a follower that needs entries from before it, in chunks.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::id::NodeId;
use stormglass_core::random::mix;
use stormglass_kit::{Embeds, ExactlyOnce, Snapshot, StateMachine};

use super::bugs::RaftBug;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::part::{Raft, RaftSetup};
use super::replica::{Replica, RoleState};
use super::types::{Entry, Index, Term};

/// A part of a snapshot.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Chunk<C> {
    /// The snapshot, with a part of its state.
    pub(super) part: Snapshot<Entry<C>>,
    /// Where this part begins.
    pub(super) offset: u64,
    /// The length of the whole state.
    pub(super) length: u64,
}

/// A leader's progress in sending a snapshot to a follower.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Transfer {
    /// The index of the snapshot.
    index: Index,
    /// How much of it the follower has.
    received: u64,
}

/// A state that will replace the entries up to its index, when enough others follow them. So followers that are only a little behind can
/// still get entries.
#[derive(Clone, Debug)]
pub(super) struct NextSnapshot {
    index: Index,
    state: Vec<u8>,
}

/// A snapshot that a follower has not received completely.
#[derive(Clone, Debug)]
pub(super) struct Incoming {
    index: Index,
    state: Vec<u8>,
}

/// Decodes the state of a snapshot.
pub(super) fn restore<M: StateMachine>(state: &[u8], setup: &RaftSetup) -> Option<ExactlyOnce<M>> {
    let machine = ExactlyOnce::restore(state).ok()?;
    if setup.has(RaftBug::SnapshotWithoutSessions) {
        return Some(machine.without_sessions());
    }
    Some(machine)
}

impl<M: StateMachine> Replica<M> {
    /// Replaces the start of the log by a snapshot, if enough entries have been applied since it was taken. Then it takes the next one.
    #[inline(never)]
    pub(super) fn compact_log<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let after = u64::from(self.setup.settings.snapshot_after);
        let taken = self.next_snapshot.as_ref().map_or(Index::ZERO, |next| next.index);
        if self.last_applied < taken.plus(after) || !self.log.can_compact() {
            return;
        }
        let state = self.machine.snapshot();
        cx.work(cost::reading(state.len() as u64));
        let next = NextSnapshot { index: self.last_applied, state };
        if let Some(NextSnapshot { index, state }) = self.next_snapshot.replace(next) {
            self.log.compact(index, state.into());
            cx.emit(S::event(Event::Compacted { index }));
        }
    }

    /// Sends the next chunk of the snapshot to a follower that needs entries which the snapshot has replaced.
    #[cold]
    pub(super) fn send_chunk<S: Embeds<Raft<M>>>(&mut self, peer_index: usize, cx: &mut Context<'_, S>) {
        let term = self.term();
        let size = self.setup.settings.snapshot_chunk as usize;
        let (RoleState::Leader(leader), Some(snapshot)) = (&mut self.role, self.log.snapshot()) else {
            return;
        };
        let (peer, round) = (&mut leader.peers[peer_index], leader.round);
        if peer.transfer.index != snapshot.index {
            peer.transfer = Transfer { index: snapshot.index, received: 0 };
        }
        let from = peer.transfer.received as usize;
        let until = snapshot.state.len().min(from + size);
        let part = Snapshot { state: Arc::from(&snapshot.state[from..until]), ..snapshot.clone() };
        let chunk = Chunk { part, offset: from as u64, length: snapshot.state.len() as u64 };
        cx.send(peer.id, S::message(Message::InstallSnapshot { term, round, chunk: Box::new(chunk) }));
    }

    /// Handles a chunk at a follower.
    #[cold]
    pub(super) fn on_install_snapshot<S: Embeds<Raft<M>>>(
        &mut self,
        leader: NodeId,
        term: Term,
        round: u64,
        chunk: &Chunk<M::Command>,
        cx: &mut Context<'_, S>,
    ) {
        if term < self.term() {
            return self.reject_old_leader(leader, chunk.part.index, round, cx);
        }
        if matches!(self.role, RoleState::Leader(_)) {
            return;
        }
        self.follow_leader(leader, cx);
        let index = chunk.part.index;
        let is_other = |incoming: &Incoming| incoming.index != index && !incoming.state.is_empty();
        if index > self.commit_index && self.incoming.as_ref().is_some_and(is_other) {
            cx.sometimes(conditions::SNAPSHOTS_OVERLAP, true);
        }
        let received = match index <= self.commit_index {
            // The log already has these entries. They are final, so they are equal.
            true => chunk.length,
            false => self.add_chunk(chunk),
        };
        if received == chunk.length && (index <= self.commit_index || self.install_snapshot(&chunk.part, cx))
        {
            self.queue_acknowledgement(leader, index, true, round);
        }
        if self.term_is_durable() {
            let term = self.term();
            cx.send(leader, S::message(Message::SnapshotReceived { term, round, index, received }));
        }
    }

    /// Adds a chunk to the incoming snapshot. Returns how much of it has been received.
    fn add_chunk(&mut self, chunk: &Chunk<M::Command>) -> u64 {
        let index = chunk.part.index;
        if !self.is_incoming(index) {
            self.incoming = Some(Incoming { index, state: Vec::new() });
        }
        let Some(Incoming { state, .. }) = &mut self.incoming else {
            return 0;
        };
        // The last chunk must wait until the log file can be replaced.
        let is_last = chunk.offset + chunk.part.state.len() as u64 == chunk.length;
        if chunk.offset == state.len() as u64 && (!is_last || self.log.can_compact()) {
            state.extend_from_slice(&chunk.part.state);
        }
        state.len() as u64
    }

    /// Whether the chunks that this server has belong to the snapshot at `index`.
    fn is_incoming(&self, index: Index) -> bool {
        if self.has(RaftBug::SnapshotChunksMixed) {
            return self.incoming.is_some();
        }
        self.incoming.as_ref().is_some_and(|incoming| incoming.index == index)
    }

    /// Replaces the state and the start of the log by the complete snapshot. Returns `false` if it cannot be decoded.
    fn install_snapshot<S: Embeds<Raft<M>>>(
        &mut self,
        part: &Snapshot<Entry<M::Command>>,
        cx: &mut Context<'_, S>,
    ) -> bool {
        let Some(Incoming { state, .. }) = self.incoming.take() else {
            return false;
        };
        let Some(machine) = restore(&state, &self.setup) else {
            return false;
        };
        cx.work(cost::reading(state.len() as u64));
        // "If existing log entry has same index and term as snapshot's last included entry, retain log entries following it."
        let keep = self.log.term_at(part.index) == Some(part.entry.term);
        self.log.install(Snapshot { state: state.into(), ..part.clone() }, keep);
        self.machine = machine;
        self.next_snapshot = None;
        (self.commit_index, self.last_applied) = (part.index, part.index);
        if !self.has(RaftBug::SnapshotKeepsConfiguration) {
            self.reconfigure();
        }
        if self.has(RaftBug::SnapshotSetsTerm) {
            self.term_and_vote.enter(part.entry.term, None);
        }
        cx.sometimes(conditions::SNAPSHOT_INSTALLED, true);
        let digest = mix(part.digest, self.machine.digest());
        cx.emit(S::event(Event::Installed { index: part.index, digest }));
        true
    }

    /// Handles the response to a chunk at the leader.
    #[cold]
    pub(super) fn on_snapshot_received<S: Embeds<Raft<M>>>(
        &mut self,
        from: NodeId,
        term: Term,
        round: u64,
        (index, received): (Index, u64),
        cx: &mut Context<'_, S>,
    ) {
        let current = self.term();
        let length = self.log.snapshot().map_or(0, |snapshot| snapshot.state.len() as u64);
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let Some(peer_index) = leader.peer(from).filter(|_| term == current) else {
            return;
        };
        let peer = &mut leader.peers[peer_index];
        peer.active = true;
        let news = index == peer.transfer.index && received != peer.transfer.received;
        if news {
            peer.transfer.received = received;
        }
        let complete = news && received == length;
        if complete {
            // The entries after the snapshot can follow. The snapshot itself counts when the follower acknowledges that it is durable.
            peer.next_index = peer.next_index.max(index.next());
            peer.window_start = peer.window_start.max(index);
        }
        self.on_round_answered(peer_index, round, cx);
        if news && !complete {
            self.send_chunk(peer_index, cx);
        } else if complete {
            self.replicate_to(peer_index, cx);
        }
    }
}

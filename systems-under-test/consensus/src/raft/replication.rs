//! The leader replicates its log (§5.3, Figure 2 "Leaders"). It sends entries without waiting for earlier responses (pipelining,
//! dissertation §10.2.2).

use std::collections::VecDeque;

use stormglass_core::context::Context;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_kit::{Embeds, Log, MachineCommand, OperationStatus, StateMachine};

use super::admin::AdminQueue;
use super::bugs::RaftBug;
use super::conditions;
use super::event::Event;
use super::handover::Handover;
use super::lease::Lease;
use super::membership::admin_op;
use super::message::{Entries, Message, Timer};
use super::own_commands::OwnCommands;
use super::part::Raft;
use super::progress::Peer;
use super::read::PendingRead;
use super::replica::{Replica, RoleState};
use super::types::{Command, Entry, Index, Position, Sequence, Term};

/// How many messages may be in flight to a follower that has refused one. A follower refuses each message that overtakes an earlier one.
/// If the leader answered with its whole window again, the messages would multiply.
const MESSAGES_AFTER_REFUSAL: u64 = 4;

/// "Volatile state on leaders (reinitialized after election)" (Figure 2).
#[derive(Clone, Debug)]
pub(super) struct Leader<M: StateMachine> {
    pub(super) peers: Vec<Peer>,
    /// The index of the no-op at the start of the term.
    pub(super) term_start: Index,
    /// The latest heartbeat round, which confirms reads. Responses repeat it.
    pub(super) round: u64,
    pub(super) reads: VecDeque<PendingRead<M::Command>>,
    pub(super) lease: Lease,
    pub(super) own_commands: OwnCommands,
    /// The last entries that were sent. Followers at the same index share them.
    batch: Batch<M::Command>,
    pub(super) admin: AdminQueue<M::Command>,
    pub(super) handover: Option<Handover>,
}

#[derive(Clone, Debug)]
struct Batch<C> {
    first: Index,
    entries: Entries<C>,
}

impl<M: StateMachine> Leader<M> {
    /// The number of other voters that have responded since the last call.
    pub(super) fn count_active(&mut self) -> usize {
        let mut active = 0;
        for peer in &mut self.peers {
            active += usize::from(peer.active && peer.voter);
            peer.active = false;
        }
        active
    }

    pub(super) fn peer(&mut self, id: NodeId) -> Option<usize> {
        self.peers.iter().position(|peer| peer.id == id)
    }
}

impl<C: MachineCommand> Batch<C> {
    /// Returns entries of the log. Copies them only if they differ from the last ones.
    fn of(&mut self, log: &Log<Entry<C>>, first: Index, count: u64) -> Entries<C> {
        if count == 0 {
            return Entries::NONE;
        }
        if self.first != first || self.entries.as_slice().len() as u64 != count {
            *self = Batch { first, entries: log.entries(first, count) };
        }
        self.entries.clone()
    }
}

impl<M: StateMachine> Replica<M> {
    /// Becomes leader. The new leader appends a no-op, because it learns what is committed only from an entry of its own term (§5.4.2, §8).
    #[cold]
    pub(super) fn become_leader<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        tracing::info!(term = ?self.term(), "became leader");
        let last = self.log.last_index();
        self.role = RoleState::Leader(Leader {
            peers: Vec::new(),
            term_start: last.next(),
            round: 0,
            reads: VecDeque::new(),
            lease: Lease::default(),
            own_commands: OwnCommands::new(cx.elapsed()),
            batch: Batch { first: Index::ZERO, entries: Entries::NONE },
            admin: VecDeque::new(),
            handover: None,
        });
        self.update_peers();
        self.leader = Some(self.members.me);
        cx.emit(S::event(Event::BecameLeader { term: self.term() }));
        cx.point("elected");
        cx.set_timer(S::timer(Timer::Heartbeat), self.setup.settings.heartbeat_interval);
        if self.setup.settings.check_quorum {
            cx.set_timer(S::timer(Timer::Election), self.setup.settings.election_timeout_max);
        } else {
            cx.cancel_timer(S::timer(Timer::Election));
        }
        self.propose(Command::Noop, cx);
    }

    /// "If command received from client: append entry to local log" (Figure 2, "Leaders").
    pub(super) fn propose<S: Embeds<Raft<M>>>(
        &mut self,
        command: Command<M::Command>,
        cx: &mut Context<'_, S>,
    ) {
        let entry = Entry { term: self.term(), command };
        let index = self.log.append(entry);
        cx.emit(S::event(Event::Appended { first: index, last: index }));
        if M::ADMINISTERED
            && let Some(op) = admin_op::<M>(&entry)
        {
            cx.emit(S::event(Event::ChangeProposed { index, op }));
            self.reconfigure();
        }
        self.replicate(cx);
    }

    /// Handles a client request. Only the leader can serve it (§8).
    pub(super) fn on_request<S: Embeds<Raft<M>>>(
        &mut self,
        client: ClientId,
        sequence: Sequence,
        op: M::Command,
        cx: &mut Context<'_, S>,
    ) {
        if !matches!(self.role, RoleState::Leader(_)) {
            let leader = self.leader;
            return cx.send(client, S::message(Message::NotLeader { sequence, leader }));
        }
        if self.machine.machine().read(op).is_some() {
            return self.on_read(client, sequence, op, cx);
        }
        match self.machine.status(client, sequence) {
            OperationStatus::Done(_, ret) => {
                cx.sometimes(conditions::RETRY_ANSWERED, true);
                cx.send(client, S::message(Message::Reply { sequence, ret }));
            }
            OperationStatus::Superseded => {}
            // Retries would lengthen the queue that causes them.
            OperationStatus::New if self.has_backlog() && self.is_repeated(client, sequence) => {}
            OperationStatus::New => self.submit(Command::Client { client, sequence, op }, op, cx),
        }
    }

    /// Whether more entries are uncommitted than can be in flight.
    fn has_backlog(&self) -> bool {
        self.log.last_index() > self.commit_index.plus(self.setup.settings.max_entries_in_flight.into())
    }

    /// Sends heartbeats. They prevent elections, and carry the commit index.
    pub(super) fn on_heartbeat_timer<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if !matches!(self.role, RoleState::Leader(_)) {
            return;
        }
        if self.uses_lease() {
            self.start_lease_renewal(cx);
        }
        if M::ADMINISTERED {
            self.notify_spares(cx);
        }
        self.propose_due_command(cx);
        cx.set_timer(S::timer(Timer::Heartbeat), self.setup.settings.heartbeat_interval);
        self.broadcast(cx);
    }

    /// Sends an AppendEntries to every follower, without entries if there are no new ones.
    pub(super) fn broadcast<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        for peer_index in 0..self.members.peers.len() {
            self.send_append(peer_index, cx);
        }
    }

    /// Sends missing entries to all followers, up to the limit of entries in flight.
    pub(super) fn replicate<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        for peer_index in 0..self.members.peers.len() {
            self.replicate_to(peer_index, cx);
        }
    }

    pub(super) fn replicate_to<S: Embeds<Raft<M>>>(&mut self, peer_index: usize, cx: &mut Context<'_, S>) {
        while let RoleState::Leader(leader) = &self.role
            && self.sendable(&leader.peers[peer_index]) > 0
        {
            self.send_append(peer_index, cx);
        }
    }

    /// How many entries the leader can send to a follower now.
    #[inline]
    fn sendable(&self, peer: &Peer) -> u64 {
        let missing = self.log.last_index().next().0.saturating_sub(peer.next_index.0);
        // Without the previous entry, the follower needs a snapshot first.
        if missing == 0 || self.log.term_at(peer.next_index.previous()).is_none() {
            return 0;
        }
        let settings = &self.setup.settings;
        let in_flight = peer.next_index.0.saturating_sub(peer.window_start.next().0);
        let room = peer.window.min(settings.max_entries_in_flight.into()).saturating_sub(in_flight);
        missing.min(room).min(u64::from(settings.max_entries_per_append))
    }

    fn send_append<S: Embeds<Raft<M>>>(&mut self, peer_index: usize, cx: &mut Context<'_, S>) {
        let RoleState::Leader(leader) = &self.role else {
            return;
        };
        let count = self.sendable(&leader.peers[peer_index]);
        let (term, commit) = (self.term(), self.commit_index);
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let peer = &mut leader.peers[peer_index];
        let index = peer.next_index.previous();
        let Some(previous_term) = self.log.term_at(index) else {
            // A snapshot has replaced the entry.
            return self.send_chunk(peer_index, cx);
        };
        let message = Message::AppendEntries {
            term,
            previous: Position { term: previous_term, index },
            entries: leader.batch.of(&self.log, peer.next_index, count),
            commit,
            round: leader.round,
        };
        peer.next_index = peer.next_index.plus(count);
        cx.send(peer.id, S::message(message));
    }

    pub(super) fn on_appended<S: Embeds<Raft<M>>>(
        &mut self,
        from: NodeId,
        term: Term,
        matched: Index,
        round: u64,
        cx: &mut Context<'_, S>,
    ) {
        if !self.is_current_response(term) {
            if self.is_leader() {
                cx.sometimes(conditions::OLD_ACKNOWLEDGEMENT, true);
            }
            return;
        }
        // A group that has lost all its disks uses its terms again, so this can answer a leader of its former life.
        if matched > self.log.last_index() && term == self.term() {
            return;
        }
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let Some(peer_index) = leader.peer(from) else {
            return;
        };
        let peer = &mut leader.peers[peer_index];
        peer.active = true;
        // Responses can arrive out of order, but matchIndex never decreases.
        let news = matched > peer.match_index.max(self.commit_index);
        peer.window = peer.window.saturating_add(matched.0.saturating_sub(peer.window_start.0));
        peer.match_index = peer.match_index.max(matched);
        peer.window_start = peer.window_start.max(matched);
        peer.next_index = peer.next_index.max(matched.next());
        self.on_round_answered(peer_index, round, cx);
        if news {
            self.advance_commit(cx);
        }
        self.replicate_to(peer_index, cx);
    }

    /// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry", by whole terms.
    pub(super) fn on_refused<S: Embeds<Raft<M>>>(
        &mut self,
        from: NodeId,
        term: Term,
        previous: Index,
        conflict: Position,
        round: u64,
        cx: &mut Context<'_, S>,
    ) {
        if !self.is_current_response(term) {
            return;
        }
        let retry = self.retry_index(conflict);
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let Some(peer_index) = leader.peer(from) else {
            return;
        };
        let peer = &mut leader.peers[peer_index];
        peer.active = true;
        // The response is outdated if the follower has accepted later entries, or if the leader has already moved nextIndex back.
        let news = previous > peer.match_index && previous < peer.next_index;
        if news {
            peer.next_index = retry.min(previous).max(peer.match_index.next());
            peer.window_start = peer.next_index.previous();
            peer.window = MESSAGES_AFTER_REFUSAL * u64::from(self.setup.settings.max_entries_per_append);
        }
        self.on_round_answered(peer_index, round, cx);
        if news {
            self.send_append(peer_index, cx);
        }
    }

    /// The new nextIndex after a conflict: the index after the leader's last entry of `conflict.term`, or `conflict.index` if the
    /// leader has no entry of that term.
    fn retry_index(&self, conflict: Position) -> Index {
        let after_term = self.log.first_index_of(conflict.term.next());
        let holds_term = self.log.term_at(after_term.previous()) == Some(conflict.term);
        if conflict.term > Term::default() && holds_term { after_term } else { conflict.index }
    }

    /// Whether a response to AppendEntries belongs to the current term.
    fn is_current_response(&self, term: Term) -> bool {
        if self.has(RaftBug::StaleAppendResponse) {
            return true;
        }
        term == self.term()
    }

    /// "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term ==
    /// currentTerm: set commitIndex = N" (Figure 2, "Leaders").
    pub(super) fn advance_commit<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let RoleState::Leader(leader) = &self.role else {
            return;
        };
        let index = self.quorum_matched(leader);
        if index > self.commit_index && self.may_commit(index) {
            self.commit_index = index;
            let (term, digest) = (self.term(), self.log.digest(index).unwrap_or_default());
            cx.emit(S::event(Event::Committed { index, term, digest }));
        } else if index > self.commit_index {
            cx.sometimes(conditions::COMMIT_HELD_BACK, true);
        }
    }

    /// Whether the leader may commit an entry that a majority has: only if the entry is of the current term. Entries of older terms
    /// could still be overwritten (§5.4.2, Figure 8). They are committed together with a later entry of the current term.
    fn may_commit(&self, index: Index) -> bool {
        if self.has(RaftBug::CommitPriorTerm) {
            return true;
        }
        self.log.term_at(index) == Some(self.term())
    }
}

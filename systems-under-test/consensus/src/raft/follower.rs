//! A follower stores the entries of its leader (§5.3, Figure 2 "AppendEntries RPC"), and acknowledges them when they are durable.

use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_kit::{Embeds, StateMachine};

use super::bugs::RaftBug;
use super::conditions;
use super::event::Event;
use super::membership::admin_op;
use super::message::{Entries, Message};
use super::part::Raft;
use super::replica::{Replica, RoleState};
use super::types::{Entry, Index, Position, Term};

/// The next acknowledgement for the leader of the current term. One acknowledgement for an index covers all earlier indexes, so one
/// is enough.
#[derive(Clone, Copy, Debug)]
pub(super) struct Acknowledgement {
    leader: NodeId,
    /// The index up to which the log matches the leader's log.
    matched: Index,
    /// The index up to which the follower has sent acknowledgements.
    sent: Index,
    /// The leader's latest round.
    round: u64,
    /// Whether to respond even if no new entries are durable.
    send_now: bool,
}

impl<M: StateMachine> Replica<M> {
    #[allow(clippy::too_many_arguments, reason = "the arguments of the RPC, as in Figure 2")]
    pub(super) fn on_append_entries<S: Embeds<Raft<M>>>(
        &mut self,
        leader: NodeId,
        term: Term,
        previous: Position,
        entries: &Entries<M::Command>,
        commit: Index,
        round: u64,
        cx: &mut Context<'_, S>,
    ) {
        if term < self.term() {
            return self.reject_old_leader(leader, previous.index, round, cx);
        }
        if matches!(self.role, RoleState::Leader(_)) {
            return;
        }
        self.follow_leader(leader, cx);
        if !self.log.matches(previous.index, previous.term) {
            return self.reject_entries(leader, previous.index, round, cx);
        }
        let verified = self.store_entries(previous.index, entries.as_slice(), cx);
        self.queue_acknowledgement(leader, verified, entries.as_slice().is_empty(), round);
        // Only up to `verified`: later entries in this log may differ from the leader's.
        self.commit_index = self.commit_index.max(commit.min(verified));
    }

    /// "If AppendEntries RPC received from new leader: convert to follower" (Figure 2, "Candidates").
    pub(super) fn follow_leader<S: Embeds<Raft<M>>>(&mut self, leader: NodeId, cx: &mut Context<'_, S>) {
        if !matches!(self.role, RoleState::Follower) {
            self.become_follower(cx);
        }
        self.leader = Some(leader);
        let now = cx.elapsed();
        self.election_timer.since = now;
        self.election_timer.leader_contact = Some(now);
    }

    /// "If an existing entry conflicts with a new one (same index but different terms), delete the existing
    /// entry and all that follow it; append any new entries not already in the log." Returns the index up to which the log now
    /// matches the leader's log.
    fn store_entries<S: Embeds<Raft<M>>>(
        &mut self,
        previous: Index,
        entries: &[Entry<M::Command>],
        cx: &mut Context<'_, S>,
    ) -> Index {
        let verified = previous.plus(entries.len() as u64);
        let matching = self.count_matching(previous, entries);
        let missing = &entries[matching..];
        if missing.is_empty() {
            return verified;
        }
        let first = previous.plus(matching as u64).next();
        if first <= self.log.last_index() {
            cx.sometimes(conditions::LOG_TRUNCATED, true);
            if M::ADMINISTERED && first <= self.members.changed_at {
                cx.sometimes(conditions::CHANGE_TRUNCATED, true);
            }
            self.log.truncate(first);
            cx.emit(S::event(Event::Truncated { from: first }));
            if !self.has(RaftBug::TruncateKeepsConfiguration) {
                self.reconfigure();
            }
        }
        for &entry in missing {
            self.log.append(entry);
        }
        if M::ADMINISTERED && missing.iter().any(|entry| admin_op::<M>(entry).is_some()) {
            self.reconfigure();
        }
        cx.emit(S::event(Event::Appended { first, last: verified }));
        cx.point("stored");
        verified
    }

    /// How many of the `entries` after `previous` are already in the log. The caller keeps everything that follows them in the log:
    /// the message may be old, and this follower may have acknowledged the later entries.
    fn count_matching(&self, previous: Index, entries: &[Entry<M::Command>]) -> usize {
        if self.has(RaftBug::TruncateAlways) {
            return 0;
        }
        let holds = |(entry, index): (&Entry<M::Command>, u64)| self.log.matches(Index(index), entry.term);
        entries.iter().zip(previous.next().0..).take_while(|&pair| holds(pair)).count()
    }

    /// The index that may be acknowledged: only durable entries count.
    fn acknowledgeable(&self, matched: Index) -> Index {
        if self.has(RaftBug::AckBeforeFsync) {
            return matched;
        }
        matched.min(self.durable_index())
    }

    /// Whether this server may acknowledge entries in the current term: only when the term is durable.
    #[inline]
    pub(super) fn may_acknowledge(&self) -> bool {
        if self.has(RaftBug::TermNotDurable) {
            return true;
        }
        self.term_is_durable()
    }

    pub(super) fn queue_acknowledgement(
        &mut self,
        leader: NodeId,
        verified: Index,
        heartbeat: bool,
        round: u64,
    ) {
        let before = self.acknowledgement.unwrap_or(Acknowledgement {
            leader,
            matched: Index::ZERO,
            sent: Index::ZERO,
            round: 0,
            send_now: false,
        });
        let matched = before.matched.max(verified);
        self.acknowledgement = Some(Acknowledgement {
            leader,
            matched,
            sent: before.sent,
            round: before.round.max(round),
            // New entries are acknowledged when they are durable. A heartbeat gets a response at once, and so do entries that are
            // durable already.
            send_now: before.send_now || heartbeat || self.acknowledgeable(matched) >= verified,
        });
    }

    /// Acknowledges the durable entries if there are new ones, or if the leader expects a response.
    #[inline]
    pub(super) fn send_acknowledgement<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let Some(acknowledgement) = self.acknowledgement else {
            return;
        };
        let matched = self.acknowledgeable(acknowledgement.matched);
        if matched <= acknowledgement.sent && !acknowledgement.send_now {
            return;
        }
        let Acknowledgement { leader, round, .. } = acknowledgement;
        self.acknowledgement = Some(Acknowledgement {
            sent: acknowledgement.sent.max(matched),
            send_now: false,
            ..acknowledgement
        });
        self.enter_term(cx);
        let term = self.term();
        cx.send(leader, S::message(Message::Appended { term, matched, round }));
    }

    /// "Reply false if term < currentTerm." The term in the response makes the old leader step down.
    pub(super) fn reject_old_leader<S: Embeds<Raft<M>>>(
        &self,
        leader: NodeId,
        previous: Index,
        round: u64,
        cx: &mut Context<'_, S>,
    ) {
        if self.has(RaftBug::ReadStaleRound) {
            return self.reject_entries(leader, previous, round, cx);
        }
        if self.term_is_durable() {
            let term = self.term();
            cx.send(leader, S::message(Message::Deposed { term }));
        }
    }

    /// Rejects entries, because the log does not contain the entry before them. The response says where the logs may start to differ,
    /// so that the leader does not have to try every index.
    fn reject_entries<S: Embeds<Raft<M>>>(
        &self,
        leader: NodeId,
        previous: Index,
        round: u64,
        cx: &mut Context<'_, S>,
    ) {
        if !self.term_is_durable() {
            return;
        }
        let conflict = match self.log.term_at(previous) {
            None => Position { term: Term::default(), index: self.log.last_index().next() },
            Some(term) => Position { term, index: self.log.first_index_of(term) },
        };
        let term = self.term();
        cx.send(leader, S::message(Message::Refused { term, previous, conflict, round }));
    }
}

//! Elections (§5.2) with the election restriction (§5.4.1), pre-vote (dissertation §9.6), check-quorum (dissertation §6.2) and
//! leader stickiness (dissertation §4.2.3).
//!
//! `docs/reference/systems/raft.md` repeats the experiment of the paper.

use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_core::time::{Duration, Time};
use stormglass_kit::{Embeds, StateMachine, Votes};

use super::bugs::RaftBug;
use super::conditions;
use super::event::Event;
use super::message::{Ballot, Message, Timer};
use super::part::Raft;
use super::replica::{Replica, RoleState};
use super::types::{Position, Term};

/// The election timeout of a follower. A heartbeat does not reset the timer itself: when the timer expires, the follower checks the
/// time of the last heartbeat, and waits for the rest of the timeout.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ElectionTimer {
    /// When the server last received a message from a leader or gave its vote, by the monotonic clock.
    pub(super) since: Time,
    /// When the server last received a message from a leader.
    pub(super) leader_contact: Option<Time>,
    /// The current timeout.
    timeout: Duration,
}

impl<M: StateMachine> Replica<M> {
    /// Resets the election timer with a new random timeout (§5.2).
    pub(super) fn reset_election_timer<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let settings = &self.setup.settings;
        let (min, max) = (settings.election_timeout_min, settings.election_timeout_max);
        self.election_timer.since = cx.elapsed();
        self.election_timer.timeout = Duration::from_nanos(cx.rng().between(min.as_nanos(), max.as_nanos()));
        cx.set_timer(S::timer(Timer::Election), self.election_timer.timeout);
    }

    pub(super) fn on_election_timer<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if matches!(self.role, RoleState::Leader(_)) {
            return self.check_quorum(cx);
        }
        let waited = cx.elapsed().since(self.election_timer.since);
        if waited < self.election_timer.timeout {
            return cx.set_timer(S::timer(Timer::Election), self.election_timer.timeout - waited);
        }
        self.leader = None;
        self.reset_election_timer(cx);
        // With a stalled disk, a server would enter term after term without asking for votes. Its refusals would carry these terms,
        // and end the elections of the others.
        if !self.may_campaign() || !self.term_is_durable() {
            return;
        }
        if !self.is_voter(self.members.me) {
            cx.sometimes(conditions::REMOVED_SERVER_CAMPAIGNS, true);
        }
        if self.setup.settings.pre_vote {
            self.start_pre_vote(cx);
        } else {
            self.become_candidate(Ballot::Real);
        }
    }

    /// Asks the other servers whether they would vote for this one. A pre-vote changes no state, so nothing must be durable.
    fn start_pre_vote<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let mut votes = Votes::default();
        let count = if self.is_voter(self.members.me) { votes.add(self.members.me, false) } else { 0 };
        self.role = RoleState::PreCandidate(votes);
        if count >= self.majority() {
            return self.become_candidate(Ballot::Real);
        }
        self.send_vote_requests(Ballot::Pre, self.term().next(), cx);
    }

    /// "Increment currentTerm, vote for self" (Figure 2, "Candidates"). [`request_votes`](Self::request_votes) follows when both are
    /// durable: otherwise the server could forget its vote in a crash, and vote twice in the same term.
    pub(super) fn become_candidate(&mut self, ballot: Ballot) {
        self.term_and_vote.enter(self.term().next(), Some(self.members.me));
        self.pending_vote = None;
        self.acknowledgement = None;
        self.role = RoleState::Candidate { votes: Votes::default(), ballot, requested: false };
        tracing::debug!(term = ?self.term(), "became candidate");
    }

    /// Sends RequestVote to the other servers, if this candidate has not done so yet. Its term and vote are durable.
    #[cold]
    pub(super) fn request_votes<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let voter = self.is_voter(self.members.me);
        let RoleState::Candidate { votes, ballot, requested } = &mut self.role else {
            return;
        };
        if *requested {
            return;
        }
        *requested = true;
        let (ballot, count) = (*ballot, if voter { votes.add(self.members.me, false) } else { 0 });
        let (term, candidate) = (self.term(), self.members.me);
        cx.emit(S::event(Event::Voted { term, candidate }));
        cx.point("voting");
        if count >= self.majority() {
            return self.become_leader(cx);
        }
        self.send_vote_requests(ballot, term, cx);
    }

    fn send_vote_requests<S: Embeds<Raft<M>>>(&self, ballot: Ballot, term: Term, cx: &mut Context<'_, S>) {
        let last = self.log.last();
        for &peer in self.members.peers.iter().filter(|&&peer| self.vote_counts(peer)) {
            cx.send(peer, S::message(Message::RequestVote { ballot, term, last }));
        }
    }

    /// Whether the vote of another server counts.
    fn vote_counts(&self, peer: NodeId) -> bool {
        if self.has(RaftBug::LearnerVoteCounts) {
            return true;
        }
        self.is_voter(peer)
    }

    /// Every server votes, whatever its configuration says: it may have been promoted without knowing it (dissertation §4.1).
    #[cold]
    pub(super) fn on_request_vote<S: Embeds<Raft<M>>>(
        &mut self,
        candidate: NodeId,
        ballot: Ballot,
        term: Term,
        last: Position,
        cx: &mut Context<'_, S>,
    ) {
        if !self.is_voter(self.members.me) && self.has(RaftBug::LearnerRefusesVote) {
            return self.deny_vote(candidate, ballot, cx);
        }
        // While there is a live leader, ignore the candidate and its term. Otherwise the higher term would make the leader step down.
        // A lease depends on this even if another message has already brought the candidate's term.
        let protected = term > self.term() || self.setup.settings.lease_reads;
        if protected && ballot != Ballot::Transfer && self.has_live_leader(cx.elapsed()) {
            return self.deny_vote(candidate, ballot, cx);
        }
        match ballot {
            Ballot::Pre if term > self.term() && self.is_up_to_date(last) => {
                let granted = true;
                cx.send(candidate, S::message(Message::Vote { ballot, term, granted }));
            }
            Ballot::Pre => self.deny_vote(candidate, ballot, cx),
            Ballot::Real | Ballot::Transfer => {
                self.observe_term(term, cx);
                let free = self.term_and_vote.vote().is_none_or(|vote| vote == candidate);
                if term < self.term() || !free || !self.is_up_to_date(last) {
                    if term == self.term() && !free {
                        cx.sometimes(conditions::SECOND_VOTE_REFUSED, true);
                    }
                    return self.deny_vote(candidate, ballot, cx);
                }
                self.term_and_vote.give_vote(candidate);
                self.pending_vote = Some(candidate);
                self.election_timer.since = cx.elapsed();
            }
        }
    }

    /// Denies a vote. This promises nothing, so it need not wait for the disk. The term in the response updates an outdated candidate.
    fn deny_vote<S: Embeds<Raft<M>>>(&self, candidate: NodeId, ballot: Ballot, cx: &mut Context<'_, S>) {
        let (term, granted) = (self.term(), false);
        cx.send(candidate, S::message(Message::Vote { ballot, term, granted }));
    }

    /// "If a server receives a RequestVote request within the minimum election timeout of hearing from a
    /// current leader, it does not update its term or grant its vote" (dissertation §4.2.3).
    pub(super) fn has_live_leader(&self, now: Time) -> bool {
        let settings = &self.setup.settings;
        let for_lease = settings.lease_reads && !self.has(RaftBug::LeaseWithoutStickiness);
        if !settings.check_quorum && !for_lease {
            return false;
        }
        let contact = self.election_timer.leader_contact;
        matches!(self.role, RoleState::Leader(_))
            || contact.is_some_and(|contact| now.since(contact) < settings.election_timeout_min)
    }

    /// Whether a candidate's log is at least as up-to-date as the log of this server (§5.4.1).
    fn is_up_to_date(&self, last: Position) -> bool {
        if self.has(RaftBug::VoteCompareIndexOnly) {
            return last.index >= self.log.last_index();
        }
        last >= self.log.last()
    }

    /// Whether the vote may be sent: only when it is durable.
    #[inline]
    pub(super) fn may_send_vote(&self) -> bool {
        if self.has(RaftBug::VoteNotDurable) {
            return true;
        }
        self.term_is_durable()
    }

    /// Sends the vote that waits for the disk, if there is one.
    #[inline]
    pub(super) fn send_pending_vote<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let Some(candidate) = self.pending_vote.take() else {
            return;
        };
        let (ballot, term, granted) = (Ballot::Real, self.term(), true);
        cx.emit(S::event(Event::Voted { term, candidate }));
        cx.send(candidate, S::message(Message::Vote { ballot, term, granted }));
    }

    #[cold]
    pub(super) fn on_vote<S: Embeds<Raft<M>>>(
        &mut self,
        voter: NodeId,
        ballot: Ballot,
        term: Term,
        granted: bool,
        cx: &mut Context<'_, S>,
    ) {
        if !granted {
            return self.observe_term(term, cx);
        }
        if !self.is_current_vote(ballot, term) || !self.vote_counts(voter) {
            return;
        }
        let (majority, allow_duplicate) = (self.majority(), self.has(RaftBug::VoteCountedTwice));
        let votes = match (ballot, &mut self.role) {
            (Ballot::Pre, RoleState::PreCandidate(votes))
            | (Ballot::Real, RoleState::Candidate { votes, .. }) => votes,
            _ => return,
        };
        if votes.add(voter, allow_duplicate) < majority {
            return;
        }
        match ballot {
            Ballot::Pre => self.become_candidate(Ballot::Real),
            Ballot::Real | Ballot::Transfer => self.become_leader(cx),
        }
    }

    /// Whether a granted vote belongs to the current election.
    fn is_current_vote(&self, ballot: Ballot, term: Term) -> bool {
        if self.has(RaftBug::StaleVoteResponse) {
            return true;
        }
        match ballot {
            Ballot::Pre => term == self.term().next(),
            Ballot::Real | Ballot::Transfer => term == self.term(),
        }
    }

    /// Becomes a follower, because there is a later term or another leader, or because a leader has lost its quorum.
    #[cold]
    pub(super) fn become_follower<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if let RoleState::Leader(_) = self.role {
            let term = self.term();
            tracing::info!(?term, "stepped down");
            cx.emit(S::event(Event::SteppedDown { term }));
            cx.cancel_timer(S::timer(Timer::Heartbeat));
            self.reject_pending_reads(cx);
            self.reset_election_timer(cx);
        }
        self.role = RoleState::Follower;
    }

    /// A leader steps down if it received no responses from a majority during an election timeout (dissertation §6.2).
    fn check_quorum<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let (majority, own) = (self.majority(), usize::from(self.is_voter(self.members.me)));
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        if own + leader.count_active() < majority {
            self.leader = None;
            return self.become_follower(cx);
        }
        cx.set_timer(S::timer(Timer::Election), self.setup.settings.election_timeout_max);
    }
}

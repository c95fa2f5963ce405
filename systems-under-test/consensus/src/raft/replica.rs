//! The state of a server (Figure 2, "State"), and the handling of its messages, timers and completed syncs.

use stormglass_core::prelude::*;
use stormglass_kit::{
    DISK_RETRY, DirectorySync, Embeds, ExactlyOnce, LOG_FILE, RecoveryError, StateMachine, Votes,
};

use super::bugs::RaftBug;
use super::conditions;
use super::election::ElectionTimer;
use super::event::Event;
use super::follower::Acknowledgement;
use super::membership::Members;
use super::message::{Ballot, Message, MessageOf, Timer};
use super::part::{Raft, RaftSetup};
use super::replication::Leader;
use super::snapshot::{Incoming, NextSnapshot, restore};
use super::term_and_vote::TermAndVote;
use super::types::{Index, Log, Term};

/// The role of a server (Figure 4), and the state that only this role needs.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "a server has one role, and a box would slow the leader down")]
pub(super) enum RoleState<M: StateMachine> {
    /// Responds to leaders and candidates.
    Follower,
    /// Asks the other servers for a pre-vote.
    PreCandidate(Votes),
    /// Asks the other servers for their votes. It sends the requests when its own vote is durable.
    Candidate { votes: Votes, ballot: Ballot, requested: bool },
    /// Replicates its log to the followers.
    Leader(Leader<M>),
}

/// A server that has read its disk.
#[derive(Clone, Debug)]
pub(super) struct Replica<M: StateMachine> {
    pub(super) setup: RaftSetup,
    pub(super) members: Members,

    // Persistent state on all servers.
    pub(super) term_and_vote: TermAndVote,
    pub(super) log: Log<M>,
    directory: DirectorySync,

    // Volatile state on all servers.
    pub(super) commit_index: Index,
    pub(super) last_applied: Index,
    pub(super) machine: ExactlyOnce<M>,
    pub(super) next_snapshot: Option<NextSnapshot>,
    pub(super) incoming: Option<Incoming>,
    pub(super) role: RoleState<M>,
    /// The leader of the current term, if known.
    pub(super) leader: Option<NodeId>,
    pub(super) election_timer: ElectionTimer,

    // Messages that wait until their data is durable.
    /// The candidate of a vote that is not sent yet.
    pub(super) pending_vote: Option<NodeId>,
    /// The acknowledgement for the leader of the current term.
    pub(super) acknowledgement: Option<Acknowledgement>,
    /// The latest term that the server has reported in an event.
    entered: Option<Term>,
}

impl<M: StateMachine> Replica<M> {
    /// Reads the persistent state from disk, and starts as a follower (§5.2).
    pub(super) fn recover<S: Embeds<Raft<M>>>(
        setup: RaftSetup,
        members: Members,
        machine: M,
        first_term: Term,
        cx: &mut Context<'_, S>,
    ) -> Result<Replica<M>, RecoveryError> {
        let mut term_and_vote = TermAndVote::open(S::FOLDER, cx)?;
        let log_file = format!("{}{LOG_FILE}", S::FOLDER);
        let mut log: Log<M> = match setup.has(RaftBug::RecoveredNotSynced) {
            true => Log::<M>::open_without_sync(&log_file, cx)?,
            false => Log::<M>::open(&log_file, cx)?,
        };
        if setup.has(RaftBug::SnapshotRenamedFirst) {
            log.rename_before_sync();
        }
        let (applied, machine) = match log.snapshot() {
            Some(snapshot) => {
                (snapshot.index, restore(&snapshot.state, &setup).ok_or(RecoveryError::Corrupt)?)
            }
            None => (Index::ZERO, ExactlyOnce::new(machine)),
        };
        // Entries of a new term can become durable before the term itself. The server has not sent anything in that term yet.
        if term_and_vote.term() < log.last().term {
            cx.sometimes(conditions::LOG_AHEAD_OF_TERM, true);
            term_and_vote.enter(log.last().term, None);
        }
        if term_and_vote.term() == Term(0) && first_term > Term(0) {
            term_and_vote.enter(first_term, None);
        }
        if term_and_vote.vote().is_some() {
            cx.sometimes(conditions::RESTART_WITH_VOTE, true);
        }
        cx.emit(S::event(Event::Started {
            term: term_and_vote.term(),
            vote: term_and_vote.vote(),
            last: log.last_index(),
        }));
        cx.point("recovered");
        let mut replica = Replica {
            setup,
            members,
            term_and_vote,
            log,
            directory: DirectorySync::start(cx),
            commit_index: applied,
            last_applied: applied,
            machine,
            next_snapshot: None,
            incoming: None,
            role: RoleState::Follower,
            leader: None,
            election_timer: ElectionTimer::default(),
            pending_vote: None,
            acknowledgement: None,
            entered: None,
        };
        replica.recover_configuration();
        if setup.settings.lease_reads && !setup.has(RaftBug::RestartForgetsLease) {
            // The server may have confirmed a lease just before it crashed.
            replica.election_timer.leader_contact = Some(cx.elapsed());
        }
        replica.reset_election_timer(cx);
        replica.persist_and_respond(cx);
        Ok(replica)
    }

    pub(super) fn on_message<S: Embeds<Raft<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        self.hear(from, cx);
        match from {
            Address::Client(client) => {
                if let Message::Request { sequence, op } = message {
                    self.on_request(client, sequence, op, cx);
                }
            }
            Address::Node(peer) => self.on_peer_message(peer, message, cx),
        }
        self.persist_and_respond(cx);
    }

    fn on_peer_message<S: Embeds<Raft<M>>>(
        &mut self,
        peer: NodeId,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        match message {
            Message::AppendEntries { term, previous, entries, commit, round } => {
                self.observe_term(term, cx);
                self.on_append_entries(peer, term, previous, &entries, commit, round, cx);
            }
            Message::Appended { term, matched, round } => {
                self.observe_term(term, cx);
                self.on_appended(peer, term, matched, round, cx);
            }
            Message::Refused { term, previous, conflict, round } => {
                self.observe_term(term, cx);
                self.on_refused(peer, term, previous, conflict, round, cx);
            }
            Message::Deposed { term } => self.observe_term(term, cx),
            Message::InstallSnapshot { term, round, chunk } => {
                self.observe_term(term, cx);
                self.on_install_snapshot(peer, term, round, &chunk, cx);
            }
            Message::SnapshotReceived { term, round, index, received } => {
                self.observe_term(term, cx);
                self.on_snapshot_received(peer, term, round, (index, received), cx);
            }
            Message::RequestVote { ballot, term, last } => {
                self.on_request_vote(peer, ballot, term, last, cx);
            }
            Message::Vote { ballot, term, granted } => self.on_vote(peer, ballot, term, granted, cx),
            Message::TimeoutNow { term } => self.on_timeout_now(term, cx),
            Message::NotMember { term } => {
                if M::ADMINISTERED {
                    self.on_not_member(peer, term, cx);
                }
            }
            Message::Request { .. }
            | Message::Reply { .. }
            | Message::Notice { .. }
            | Message::NotLeader { .. } => {}
        }
    }

    pub(super) fn on_timer<S: Embeds<Raft<M>>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match timer {
            Timer::Election => self.on_election_timer(cx),
            Timer::Heartbeat => self.on_heartbeat_timer(cx),
            // `persist_and_respond` tries again.
            Timer::Disk => {}
            Timer::Attempt | Timer::Deadline => {}
        }
        self.persist_and_respond(cx);
    }

    pub(super) fn on_synced<S: Embeds<Raft<M>>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.directory.on_synced(sync, result, cx);
        self.term_and_vote.on_synced(sync, result);
        self.log.on_synced(sync, result);
        self.advance_commit(cx);
        self.persist_and_respond(cx);
    }

    /// Runs after every input: writes changes to disk, sends the messages whose data is durable, and applies committed entries.
    #[inline]
    pub(super) fn persist_and_respond<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if self.term_is_durable() {
            self.enter_term(cx);
            if matches!(self.role, RoleState::Candidate { .. }) {
                self.request_votes(cx);
            }
        }
        if M::ADMINISTERED && self.is_leader() {
            self.administer(cx);
        }
        let written = self.term_and_vote.flush(cx).and(self.log.flush(cx));
        if written.is_err() {
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
        if self.may_send_vote() {
            self.send_pending_vote(cx);
        }
        if self.may_acknowledge() {
            self.send_acknowledgement(cx);
        }
        self.apply(cx);
    }

    /// "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower"
    /// (Figure 2, "All Servers").
    #[inline]
    pub(super) fn observe_term<S: Embeds<Raft<M>>>(&mut self, term: Term, cx: &mut Context<'_, S>) {
        if term > self.term() {
            self.become_follower(cx);
            self.term_and_vote.enter(term, None);
            self.leader = None;
            if !self.has(RaftBug::VoteOutlivesTerm) {
                self.pending_vote = None;
            }
            if !self.has(RaftBug::RoundOutlivesTerm) {
                self.acknowledgement = None;
            }
        }
    }

    #[inline]
    pub(super) const fn is_leader(&self) -> bool {
        matches!(self.role, RoleState::Leader(_))
    }

    /// The current term.
    #[inline]
    pub(super) fn term(&self) -> Term {
        self.term_and_vote.term()
    }

    /// Whether the term and the vote would survive a power failure. The server sends nothing in a new term before that.
    #[inline]
    pub(super) fn term_is_durable(&self) -> bool {
        self.directory.durable() && self.term_and_vote.durable()
    }

    /// The index up to which the log would survive a power failure.
    #[inline]
    pub(super) fn durable_index(&self) -> Index {
        if self.directory.durable() { self.log.durable() } else { Index::ZERO }
    }

    /// The size of a majority of the voters.
    #[inline]
    pub(super) fn majority(&self) -> usize {
        if self.has(RaftBug::EvenQuorum) {
            return self.members.peers.len() / 2 + 1;
        }
        self.members.majority
    }

    /// Whether this bug is planted.
    #[inline]
    pub(super) fn has(&self, bug: RaftBug) -> bool {
        self.setup.has(bug)
    }

    pub(super) fn role(&self) -> Role {
        match self.role {
            RoleState::Follower => Role::FOLLOWER,
            RoleState::PreCandidate(_) | RoleState::Candidate { .. } => Role::CANDIDATE,
            RoleState::Leader(_) => Role::LEADER,
        }
    }

    /// What this server waits for: a leader, votes, or acknowledgements of a majority.
    pub(super) fn awaits(&self) -> Option<Awaited> {
        let term = self.term();
        let waiting = |what: String| Some(Awaited { what, since: self.election_timer.since });
        match &self.role {
            RoleState::Follower if self.leader.is_none() => {
                waiting(format!("waits for a leader in term {term}"))
            }
            RoleState::Follower => None,
            RoleState::PreCandidate(votes) => waiting(format!(
                "asks for pre-votes for term {}, and has {} of {}",
                term.next(),
                votes.count(),
                self.majority()
            )),
            RoleState::Candidate { votes, .. } => waiting(format!(
                "is a candidate in term {term}, and has {} of {} votes",
                votes.count(),
                self.majority()
            )),
            RoleState::Leader(_) if self.commit_index < self.log.last_index() => waiting(format!(
                "leads in term {term}, has committed index {}, and waits for a majority to store index {}",
                self.commit_index,
                self.log.last_index()
            )),
            RoleState::Leader(_) => None,
        }
    }

    /// Reports the current term in an event, once.
    #[inline]
    pub(super) fn enter_term<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if self.entered != Some(self.term()) {
            self.entered = Some(self.term());
            cx.emit(S::event(Event::EnteredTerm { term: self.term() }));
        }
    }
}

//! A server that has read its disk: the state of its acceptor, its learner and its proposer, and the handling of its inputs.

use stormglass_kit::{DISK_RETRY, RecoveryError};

use super::acceptor::{Acceptor, Memory};
use super::leader::Leader;
use super::learner::Learner;
use super::prelude::*;
use super::take_over::TakeOver;

/// The role of a server, and the state that only this role needs.
#[derive(Clone, Debug)]
pub(super) enum RoleState<C> {
    Follower,
    /// Asks the acceptors for promises.
    Candidate(TakeOver<C>),
    /// Proposes commands.
    Leader(Leader<C>),
}

/// A server that has read its disk.
#[derive(Clone, Debug)]
pub(super) struct Replica<M: StateMachine> {
    pub(super) setup: MultiPaxosSetup,
    pub(super) me: NodeId,
    /// All servers, including this one.
    pub(super) servers: Vec<NodeId>,
    pub(super) acceptor: Acceptor<M>,
    pub(super) learner: Learner<M>,

    // The proposer.
    pub(super) role: RoleState<M::Command>,
    /// The leader that this server follows, or the server itself if it leads.
    pub(super) leader: Option<NodeId>,
    /// When the server last heard from its leader, promised a ballot or tried to lead, by the monotonic clock.
    pub(super) contact: Time,
}

impl<M: StateMachine> Replica<M> {
    /// Reads the state of the acceptor from disk. The learner starts from the snapshot, and executes the commands known to be chosen.
    pub(super) fn recover<S: Embeds<MultiPaxos<M>>>(
        setup: MultiPaxosSetup,
        me: NodeId,
        servers: Vec<NodeId>,
        cx: &mut Context<'_, S>,
    ) -> Result<Replica<M>, RecoveryError> {
        let (acceptor, state) = Acceptor::<M>::open(cx)?;
        let learner = match state.is_empty() {
            true => Learner::new(&servers, &setup.settings),
            false => Learner::restore(&state).ok_or(RecoveryError::Corrupt)?,
        };
        let Memory { promised, chosen, .. } = acceptor.memory;
        cx.emit(S::event(Event::Started { promised, chosen }));
        cx.point("recovered");
        let mut replica = Replica {
            setup,
            me,
            servers,
            acceptor,
            learner,
            role: RoleState::Follower,
            leader: None,
            contact: Time::ZERO,
        };
        replica.apply(cx);
        replica.reset_election_timer(cx);
        replica.persist_and_respond(cx);
        Ok(replica)
    }

    pub(super) fn on_message<S: Embeds<MultiPaxos<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        self.hear(from, cx);
        match (from, message) {
            (Address::Node(_), Message::Snapshot(snapshot)) => self.on_snapshot(&snapshot, cx),
            (Address::Node(server), message) => self.on_server_message(server, message, cx),
            (Address::Client(client), Message::Request { sequence, op }) => {
                self.on_request(client, sequence, op, cx);
            }
            (Address::Client(_), _) => {}
        }
        self.persist_and_respond(cx);
    }

    fn on_server_message(&mut self, from: NodeId, message: MessageOf<M>, cx: &mut impl Cx<M>) {
        match message {
            Message::Prepare { ballot, first } => self.on_prepare(from, ballot, first, cx),
            Message::Promise { ballot, accepted } => self.on_promise(from, ballot, &accepted, cx),
            Message::Accept { ballot, first, commands, chosen } => {
                self.on_accept(from, ballot, first, &commands, chosen, cx);
            }
            Message::Accepted { ballot, first, last } => self.on_accepted(from, ballot, first, last, cx),
            Message::Refused { promised } => self.on_refused(promised, cx),
            Message::Heartbeat { ballot, chosen } => self.on_heartbeat(from, ballot, chosen, cx),
            Message::Following { ballot, missing } => self.on_following(from, ballot, missing, cx),
            Message::Resign { successor } => self.on_resign(from, successor, cx),
            Message::Snapshot(_) | Message::Notice(_) => {}
            Message::Request { .. } | Message::Reply { .. } | Message::NotLeader { .. } => {}
        }
    }

    pub(super) fn on_timer<S: Embeds<MultiPaxos<M>>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match timer {
            Timer::Election if self.role() == Role::LEADER => self.check_quorum(cx),
            Timer::Election => self.take_over(cx),
            Timer::Heartbeat => self.on_heartbeat_timer(cx),
            // `persist_and_respond` tries again.
            Timer::Disk => {}
            Timer::Attempt | Timer::Deadline => {}
        }
        self.persist_and_respond(cx);
    }

    /// Runs after every input: proposes waiting commands, sends the messages whose records are durable, and writes new records.
    pub(super) fn persist_and_respond<S: Embeds<MultiPaxos<M>>>(&mut self, cx: &mut Context<'_, S>) {
        self.enter_next_configuration(cx);
        self.queue_due_command(cx);
        self.propose(cx);
        self.send_durable(cx);
        self.trim(cx);
        if self.acceptor.outbox.flush(cx).is_err() {
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
    }

    /// How many acceptors are a majority.
    pub(super) fn majority(&self) -> usize {
        self.acceptors().len() / 2 + 1
    }

    /// Whether this bug is planted.
    pub(super) fn has(&self, bug: MultiPaxosBug) -> bool {
        self.setup.has(bug)
    }

    pub(super) fn role(&self) -> Role {
        match self.role {
            RoleState::Follower => Role::FOLLOWER,
            RoleState::Candidate(_) => Role::CANDIDATE,
            RoleState::Leader(_) => Role::LEADER,
        }
    }

    /// What this server waits for: a leader, or responses of a majority.
    pub(super) fn awaits(&self) -> Option<Awaited> {
        let majority = self.majority();
        let what = match &self.role {
            RoleState::Follower if self.leader.is_none() => "waits for a leader".to_owned(),
            RoleState::Follower => return None,
            RoleState::Candidate(take_over) => format!(
                "tries to lead with ballot {}, and has {} of {majority} promises",
                take_over.ballot,
                take_over.promises.count()
            ),
            RoleState::Leader(leader) => {
                let (index, instance) = leader.open.first_key_value()?;
                format!(
                    "leads with ballot {}, and {} of {majority} acceptors have accepted the command at index {index}",
                    leader.ballot,
                    instance.acceptors.count()
                )
            }
        };
        Some(Awaited { what, since: self.contact })
    }
}

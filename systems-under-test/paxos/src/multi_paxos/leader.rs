//! The leader proposes commands (§2.2, phase 2a), each in the next instance. It can get `window` instances ahead (§3).
//!
//! Messages can be lost. With each heartbeat, the leader sends the commands again that an acceptor has not accepted, and the chosen
//! commands that a server lacks. This is safe: the leader proposes only one command in each instance, and a chosen command is the only one
//! that it could propose.

use std::collections::VecDeque;

use stormglass_kit::{Contacts, OperationStatus, Sequence, Votes};

use super::conditions;
use super::prelude::*;

/// The state of a leader.
#[derive(Clone, Debug)]
pub(super) struct Leader<C> {
    pub(super) ballot: Ballot,
    /// The acceptors that were asked to promise the ballot.
    pub(super) acceptors: Vec<NodeId>,
    /// The commands for the next free instances.
    waiting: VecDeque<Command<C>>,
    /// The next free instance.
    next: Index,
    /// The next free instance at the last heartbeat. Responses for earlier instances are overdue.
    overdue: Index,
    /// The commands up to this index are chosen.
    pub(super) chosen: Index,
    /// The later instances.
    pub(super) open: SortedMap<Index, Instance<C>>,
    /// The acceptors that have responded to a heartbeat since the last check.
    following: Votes,
    /// When the leader last heard from clients and servers.
    contacts: Contacts,
    /// The state machine is asked for commands after it has executed the command at this index.
    current: Index,
}

/// An instance in which the leader has proposed a command.
#[derive(Clone, Debug)]
pub(super) struct Instance<C> {
    command: Command<C>,
    /// The acceptors that have accepted the proposal.
    pub(super) acceptors: Votes,
}

impl<M: StateMachine> Replica<M> {
    /// The server leads with a ballot that a majority has promised. `waiting` has the commands for the instances that are left open.
    pub(super) fn become_leader(
        &mut self,
        ballot: Ballot,
        waiting: VecDeque<Command<M::Command>>,
        cx: &mut impl Cx<M>,
    ) {
        tracing::info!(?ballot, "became leader");
        let chosen = self.acceptor.memory.chosen;
        self.role = RoleState::Leader(Leader {
            ballot,
            next: chosen.next(),
            overdue: chosen.next(),
            chosen,
            open: SortedMap::new(),
            following: Votes::default(),
            contacts: Contacts::new(cx.elapsed()),
            current: chosen.plus(waiting.len() as u64),
            acceptors: self.acceptors().to_vec(),
            waiting,
        });
        self.leader = Some(self.me);
        cx.emit(Event::BecameLeader { ballot });
        cx.point("elected");
        cx.set_timer(Timer::Election, self.setup.settings.election_timeout_max);
        self.on_heartbeat_timer(cx);
    }

    /// Handles the request of a client.
    pub(super) fn on_request(
        &mut self,
        client: ClientId,
        sequence: Sequence,
        op: M::Command,
        cx: &mut impl Cx<M>,
    ) {
        let RoleState::Leader(leader) = &mut self.role else {
            return cx.send(client, Message::NotLeader { sequence, leader: self.leader });
        };
        if self.setup.has(MultiPaxosBug::ReadFromMemory)
            && let Some(ret) = self.learner.machine.machine().read(op)
        {
            return cx.send(client, Message::Reply { sequence, ret });
        }
        let command = Command::Client { client, sequence, op };
        match self.learner.machine.status(client, sequence) {
            OperationStatus::Done(_, ret) => {
                cx.sometimes(conditions::RETRY_ANSWERED, true);
                cx.send(client, Message::Reply { sequence, ret });
            }
            OperationStatus::New if !leader.waiting.contains(&command) => leader.waiting.push_back(command),
            OperationStatus::New | OperationStatus::Superseded => {}
        }
    }

    /// Proposes a batch of waiting commands, in instances that are known to have the acceptors of this leader. No-ops fill the instances
    /// before a new configuration, so that it takes effect without further requests.
    pub(super) fn propose(&mut self, cx: &mut impl Cx<M>) {
        let RoleState::Leader(Leader { ballot, acceptors, waiting, next, chosen, open, .. }) = &mut self.role
        else {
            return;
        };
        let (ballot, chosen, first) = (*ballot, *chosen, *next);
        let (settings, configurations) = (&self.setup.settings, &self.learner.configurations);
        let known = self.learner.applied.plus(settings.window.into());
        let is_single = waiting.len() > 1 && cx.buggify(conditions::BATCH_OF_ONE);
        let batch = if is_single { 1 } else { settings.max_commands_per_message };
        while (!waiting.is_empty() || *next < configurations.latest().0)
            && (*next <= known || self.setup.has(MultiPaxosBug::ProposeBeyondWindow))
            && configurations.at(*next) == acceptors
            && *next < first.plus(batch.into())
        {
            let command = waiting.pop_front().unwrap_or(Command::Noop);
            cx.emit(Event::Proposed { index: *next, proposal: Proposal { ballot, command } });
            open.insert(*next, Instance { command, acceptors: Votes::default() });
            *next = next.next();
        }
        if *next == first {
            return;
        }
        let commands = Entries::new(open.range(first..).map(|(_, instance)| instance.command));
        for &acceptor in &*acceptors {
            cx.send(acceptor, Message::Accept { ballot, first, commands: commands.clone(), chosen });
        }
    }

    /// Counts the acceptors of each proposal. A command is chosen when a majority has accepted it with the same ballot.
    pub(super) fn on_accepted(
        &mut self,
        acceptor: NodeId,
        ballot: Ballot,
        first: Index,
        last: Index,
        cx: &mut impl Cx<M>,
    ) {
        let (majority, setup) = (self.majority(), self.setup);
        let RoleState::Leader(leader) = &mut self.role else { return };
        if ballot != leader.ballot && !setup.has(MultiPaxosBug::StaleAccepted) {
            cx.sometimes(conditions::OLD_ACCEPTANCE, true);
            return;
        }
        if !leader.acceptors.contains(&acceptor) && !setup.has(MultiPaxosBug::LearnerCounted) {
            return;
        }
        for (index, instance) in &mut leader.open {
            if (first..=last).contains(index) {
                instance.acceptors.add(acceptor, setup.has(MultiPaxosBug::AcceptedCountedTwice));
            }
        }
        while let Some((&index, instance)) = leader.open.first_key_value()
            && instance.acceptors.count() >= majority
        {
            let proposal = Proposal { ballot: leader.ballot, command: instance.command };
            cx.emit(Event::Chosen { index, proposal });
            leader.open.pop_first();
            leader.chosen = index;
        }
        let (ballot, chosen) = (leader.ballot, leader.chosen);
        self.learn(ballot, chosen, cx);
    }

    /// Sends heartbeats, and sends proposals again that are overdue.
    pub(super) fn on_heartbeat_timer(&mut self, cx: &mut impl Cx<M>) {
        let RoleState::Leader(leader) = &mut self.role else { return };
        cx.set_timer(Timer::Heartbeat, self.setup.settings.heartbeat_interval);
        let (ballot, chosen) = (leader.ballot, leader.chosen);
        let mut resend = Vec::new();
        for &server in self.servers.iter().filter(|&&server| server != self.me) {
            cx.send(server, Message::Heartbeat { ballot, chosen });
        }
        for &acceptor in &leader.acceptors {
            let mut overdue = leader.open.range(..leader.overdue);
            let missing = overdue.find(|(_, instance)| !instance.acceptors.contains(acceptor));
            resend.extend(missing.map(|(&index, _)| (acceptor, index)));
        }
        leader.overdue = leader.next;
        for (acceptor, first) in resend {
            self.send_again(acceptor, first, cx);
        }
    }

    /// Handles the response to a heartbeat.
    pub(super) fn on_following(
        &mut self,
        server: NodeId,
        ballot: Ballot,
        missing: Option<Index>,
        cx: &mut impl Cx<M>,
    ) {
        let RoleState::Leader(leader) = &mut self.role else { return };
        if ballot != leader.ballot {
            return;
        }
        if leader.acceptors.contains(&server) {
            leader.following.add(server, false);
        }
        if let Some(first) = missing
            && self.is_member(server)
            && !self.has(MultiPaxosBug::NoCatchUp)
        {
            self.send_again(server, first, cx);
        }
    }

    /// Sends one batch of commands, from `first` on: chosen ones, and proposals of this leader. A snapshot replaces trimmed ones.
    fn send_again(&self, to: NodeId, first: Index, cx: &mut impl Cx<M>) {
        let RoleState::Leader(leader) = &self.role else { return };
        let memory = &self.acceptor.memory;
        if first <= memory.trimmed && !self.has(MultiPaxosBug::TrimWithoutTransfer) {
            return self.send_snapshot(to, cx);
        }
        let command = |index| match leader.open.get(&index) {
            Some(instance) => Some(instance.command),
            None if index <= memory.chosen => Some(memory.accepted.get(&index)?.command),
            None => None,
        };
        let batch = self.setup.settings.max_commands_per_message as usize;
        let commands: Vec<Command<M::Command>> =
            (first.0..).map_while(|index| command(Index(index))).take(batch).collect();
        if !commands.is_empty() {
            let (ballot, chosen) = (leader.ballot, leader.chosen);
            let commands = Entries::new(commands.into_iter());
            cx.send(to, Message::Accept { ballot, first, commands, chosen });
        }
    }

    /// A leader steps down if a majority has not responded to its heartbeats during an election timeout.
    pub(super) fn check_quorum(&mut self, cx: &mut impl Cx<M>) {
        let majority = self.majority();
        let RoleState::Leader(leader) = &mut self.role else { return };
        if leader.following.count() + 1 < majority {
            return self.become_follower(None, cx);
        }
        leader.following = Votes::default();
        cx.set_timer(Timer::Election, self.setup.settings.election_timeout_max);
    }

    /// Records a message from a client or a server.
    pub(super) fn hear(&mut self, from: Address, cx: &impl Cx<M>) {
        if M::PROPOSES
            && let RoleState::Leader(leader) = &mut self.role
        {
            leader.contacts.hear(from, cx.elapsed());
        }
    }

    /// Queues the next command that the state machine asks for, such as the end of a silent session. The other servers execute it like
    /// all commands, so they need no clock.
    pub(super) fn queue_due_command(&mut self, cx: &impl Cx<M>) {
        let RoleState::Leader(leader) = &mut self.role else { return };
        if !M::PROPOSES || self.learner.applied < leader.current {
            return;
        }
        leader.contacts.advance(cx.elapsed());
        if let Some(command) = self.learner.machine.machine().due(&leader.contacts) {
            leader.current = leader.next.plus(leader.waiting.len() as u64);
            leader.waiting.push_back(Command::Leader(command));
        }
    }
}

//! Raft as a part of a system: it reads its files, and then runs a [`Replica`].

use stormglass_core::milestone::{Milestone, MilestoneKind, StateOf};
use stormglass_core::prelude::*;
use stormglass_core::settings::{all_of, require};
use stormglass_core::system::Checksum;
use stormglass_kit::{
    Boot, Configuration, Embeds, Group, Part, Protocol, ProtocolSettings, Response, Sequence, Setup,
    StateMachine, crc32c,
};

use super::bugs::RaftBug;
use super::client;
use super::conditions;
use super::event::Event;
use super::membership::Members;
use super::message::{Message, MessageOf, Timer};
use super::monitors;
use super::replica::{Replica, RoleState};
use super::settings::Settings;
use super::types::{Command, Index, Term};

/// The settings of Raft, and its planted bug.
pub type RaftSetup = Setup<Settings, RaftBug>;

/// One server of a Raft that replicates the state machine `M`.
///
/// [`Replicated<Raft<M>>`](stormglass_kit::Replicated) is a system that consists of such servers. A larger system embeds them: it
/// implements [`Embeds`], and passes every input of its nodes to the methods of [`Protocol`].
#[derive(Clone, Debug)]
pub struct Raft<M: StateMachine> {
    setup: RaftSetup,
    members: Members,
    /// The state at the start of the log.
    initial: M,
    /// The term in which a server begins if its disk has none.
    first_term: Term,
    replica: Boot<Replica<M>>,
}

impl<M: StateMachine> Raft<M> {
    /// Starts the log with this state instead of the default one. All servers must have the same.
    #[must_use]
    pub fn starting_from(self, initial: M) -> Raft<M> {
        Raft { initial, ..self }
    }

    /// Lets this server begin in the given term if its disk has none. After a loss of all disks, that term must be greater than all
    /// earlier ones, or a late message could pass for one of the present leader. Call it before the server starts.
    #[doc(hidden)]
    pub const fn set_first_term(&mut self, term: Term) {
        self.first_term = term;
    }

    /// The state of the protocol, for monitors; `None` before the disk has been read.
    pub(super) fn replica(&self) -> Option<&Replica<M>> {
        self.replica.running()
    }

    /// The state machine, with all entries that this server has applied; `None` before the disk has been read.
    #[must_use]
    pub fn machine(&self) -> Option<&M> {
        self.replica.running().map(|replica| replica.machine.machine())
    }

    /// The command at an index of the log; `None` if this server has none there.
    #[must_use]
    pub fn command(&self, index: Index) -> Option<Command<M::Command>> {
        self.replica.running()?.log.entry(index).map(|entry| entry.command)
    }

    /// Whether this server has neither entries nor a snapshot.
    #[doc(hidden)]
    #[must_use]
    pub fn is_blank(&self) -> bool {
        self.replica.running().is_some_and(|replica| replica.log.last_index() == Index::ZERO)
    }

    /// Lets a leader forget what a follower has acknowledged. Otherwise it would never send these entries again.
    #[doc(hidden)]
    pub fn forget_progress_of(&mut self, follower: NodeId) {
        if let Boot::Running(replica) = &mut self.replica
            && let RoleState::Leader(leader) = &mut replica.role
            && let Some(peer) = leader.peer(follower)
        {
            leader.peers[peer].match_index = Index::ZERO;
        }
    }

    /// The term in which this server is leader; `None` if it is not.
    #[must_use]
    pub fn leads(&self) -> Option<Term> {
        self.replica.running().filter(|replica| replica.is_leader()).map(Replica::term)
    }

    /// Adds a command to the log if this server is leader. The command may be lost if the leader changes. The caller sees its effect
    /// in [`Raft::machine`], and proposes it again if it is missing.
    pub fn propose<S: Embeds<Raft<M>>>(&mut self, command: M::Command, cx: &mut Context<'_, S>) {
        if let Boot::Running(replica) = &mut self.replica {
            replica.on_host_command(command, cx);
        }
    }

    /// Like [`Raft::propose`], for commands that follow each other in the log and share messages and syncs. If the leader changes, the
    /// last ones may be lost.
    pub fn propose_all<S: Embeds<Raft<M>>>(&mut self, commands: &[M::Command], cx: &mut Context<'_, S>) {
        if let Boot::Running(replica) = &mut self.replica {
            replica.on_host_commands(commands, cx);
        }
    }

    /// If this server leads, it hands over to the voter with the longest log.
    pub fn resign<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if let Boot::Running(replica) = &mut self.replica
            && replica.is_leader()
        {
            replica.resign(cx);
        }
    }

    /// The leader, as far as this server knows.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        self.replica.running()?.leader
    }

    fn recover<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let configuration = Configuration::new(&self.members.group, self.setup.settings.spares as usize);
        let initial = self.initial.clone().with_configuration(configuration);
        let replica = Replica::recover(self.setup, self.members.clone(), initial, self.first_term, cx);
        self.replica = Boot::after(replica, S::timer(Timer::Disk), S::event(Event::Unreadable), cx);
    }
}

impl<M: StateMachine> Part for Raft<M> {
    type Message = MessageOf<M>;
    type Timer = Timer;
    type Event = Event;

    fn milestone(event: &Event) -> Option<Milestone> {
        let (kind, text) = match event {
            Event::Voted { term, .. } => {
                let election =
                    Milestone::new(MilestoneKind::Detection, format!("votes in the election of term {term}"));
                return Some(election.state_of(StateOf::System));
            }
            Event::BecameLeader { term } => {
                (MilestoneKind::Promotion, format!("becomes leader in term {term}"))
            }
            Event::HandedOver { to } => (MilestoneKind::Failover, format!("hands over to {to}")),
            Event::ChangeProposed { op, .. } => (MilestoneKind::Change, format!("proposes: {op}")),
            _ => return None,
        };
        Some(Milestone::new(kind, text))
    }

    fn frequent_kind(event: &Event) -> Option<u8> {
        match event {
            Event::Appended { .. } => Some(0),
            Event::Committed { .. } => Some(1),
            Event::Applied { .. } => Some(2),
            Event::LeaseRead { .. } => Some(3),
            _ => None,
        }
    }
}

impl<M: StateMachine> Protocol for Raft<M> {
    const NAME: &'static str = "raft";
    const ROLES: &'static [Role] = &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, Role::STOPPED];
    const BUGS: &'static [Bug] = if M::ADMINISTERED { RaftBug::ADMINISTRATIVE } else { RaftBug::GENERAL };
    const ATTEMPT: Timer = Timer::Attempt;
    const DEADLINE: Timer = Timer::Deadline;

    type Machine = M;
    type Ret = M::Answer;
    type Settings = Settings;
    type Bug = RaftBug;

    fn bug(name: &str) -> Option<RaftBug> {
        RaftBug::named(name).filter(|_| Self::BUGS.iter().any(|bug| bug.name == name))
    }

    fn check(settings: &Settings) -> Result<(), SettingsError> {
        all_of(&[
            require(
                settings.spares == 0 || M::ADMINISTERED,
                "`spares` must be 0, because no operation can add a server",
            ),
            settings.check(),
        ])
    }

    fn new(setup: RaftSetup, me: NodeId, group: &[NodeId]) -> Raft<M> {
        Raft {
            setup,
            members: Members::new(me, group),
            initial: M::default(),
            first_term: Term(0),
            replica: Boot::Unread,
        }
    }

    fn on_start<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        self.recover(cx);
    }

    #[inline]
    fn on_message<S: Embeds<Raft<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        if let Boot::Running(replica) = &mut self.replica {
            cx.work(cost::MESSAGE);
            replica.on_message(from, message, cx);
        }
    }

    #[inline]
    fn on_timer<S: Embeds<Raft<M>>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match &mut self.replica {
            Boot::Running(replica) => replica.on_timer(timer, cx),
            _ => self.recover(cx),
        }
    }

    #[inline]
    fn on_synced<S: Embeds<Raft<M>>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        if let Boot::Running(replica) = &mut self.replica {
            replica.on_synced(sync, result, cx);
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.replica.running().and_then(Replica::awaits)
    }

    fn role(&self) -> Role {
        match &self.replica {
            Boot::Running(replica) => replica.role(),
            Boot::Unreadable => Role::STOPPED,
            Boot::Unread => Role::FOLLOWER,
        }
    }

    fn monitors<S: Embeds<Raft<M>>>(settings: &Settings, group: &Group) -> Vec<Box<dyn Monitor<S>>> {
        monitors::all::<M, S>(settings, group)
    }

    /// If a majority is running, it elects a leader after a few election timeouts, and serves all clients.
    fn recovers_within(settings: &Settings, nodes: usize, stopped: usize) -> Option<Duration> {
        let wait = settings.election_timeout_max * 10 + settings.client_deadline;
        // If the members change, any server can be the only voter.
        let has_majority = if M::ADMINISTERED { stopped == 0 } else { stopped * 2 < nodes };
        has_majority.then_some(wait)
    }

    fn conditions(_settings: &Settings) -> Vec<&'static str> {
        conditions::all(M::ADMINISTERED)
    }

    fn checksum(setup: &RaftSetup) -> Option<Checksum> {
        let checksum: Checksum = match setup.has(RaftBug::ChecksumHeaderOnly) {
            true => |bytes| crc32c(&bytes[..bytes.len().min(8)]),
            false => crc32c,
        };
        setup.settings.checksums.then_some(checksum)
    }

    fn request(sequence: Sequence, op: M::Command) -> MessageOf<M> {
        Message::Request { sequence, op }
    }

    fn response(message: MessageOf<M>) -> Option<Response<M::Answer>> {
        client::response(message)
    }
}

//! Multi-Paxos as a part of a system: it reads its file, and then runs a [`Replica`].

use stormglass_kit::{Boot, Group, Part, Protocol, Response, Sequence, Setup};

use super::conditions;
use super::monitors;
use super::prelude::*;

/// The settings of Multi-Paxos, and its planted bug.
pub type MultiPaxosSetup = Setup<Settings, MultiPaxosBug>;

/// One server of a Multi-Paxos that replicates the state machine `M`.
///
/// [`Replicated<MultiPaxos<M>>`](stormglass_kit::Replicated) is a system that consists of such servers. A larger system embeds them: it
/// implements [`Embeds`], and passes every input of its nodes to the methods of [`Protocol`].
#[derive(Clone, Debug)]
pub struct MultiPaxos<M: StateMachine> {
    setup: MultiPaxosSetup,
    me: NodeId,
    /// All servers, including this one.
    servers: Vec<NodeId>,
    boot: Boot<Replica<M>>,
}

impl<M: StateMachine> MultiPaxos<M> {
    /// The state of the protocol, for monitors; `None` before the disk has been read.
    pub(super) fn replica(&self) -> Option<&Replica<M>> {
        self.boot.running()
    }
}

impl<M: StateMachine> Part for MultiPaxos<M> {
    type Message = MessageOf<M>;
    type Timer = Timer;
    type Event = Event<M::Command>;
}

impl<M: StateMachine> Protocol for MultiPaxos<M> {
    const NAME: &'static str = "multi-paxos";
    const ROLES: &'static [Role] = &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, Role::STOPPED];
    /// The bugs of reconfiguration come last. Only a system with an administrator lists them, and it lists no others.
    const BUGS: &'static [Bug] = {
        let (fixed, changing) =
            MultiPaxosBug::TABLE.split_at(MultiPaxosBug::SnapshotWithoutAcceptors as usize);
        if M::ADMINISTERED { changing } else { fixed }
    };
    const ATTEMPT: Timer = Timer::Attempt;
    const DEADLINE: Timer = Timer::Deadline;

    type Machine = M;
    type Ret = M::Answer;
    type Settings = Settings;
    type Bug = MultiPaxosBug;

    fn bug(name: &str) -> Option<MultiPaxosBug> {
        MultiPaxosBug::named(name)
    }

    fn new(setup: MultiPaxosSetup, me: NodeId, group: &[NodeId]) -> MultiPaxos<M> {
        MultiPaxos { setup, me, servers: group.to_vec(), boot: Boot::Unread }
    }

    fn on_start<S: Embeds<Self>>(&mut self, cx: &mut Context<'_, S>) {
        let attempt = Replica::recover(self.setup, self.me, self.servers.clone(), cx);
        self.boot = Boot::after(attempt, S::timer(Timer::Disk), S::event(Event::Unreadable), cx);
    }

    fn on_message<S: Embeds<Self>>(&mut self, from: Address, message: MessageOf<M>, cx: &mut Context<'_, S>) {
        if let Boot::Running(replica) = &mut self.boot {
            cx.work(cost::MESSAGE);
            replica.on_message(from, message, cx);
        }
    }

    fn on_timer<S: Embeds<Self>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match &mut self.boot {
            Boot::Running(replica) => replica.on_timer(timer, cx),
            Boot::Unread => self.on_start(cx),
            Boot::Unreadable => {}
        }
    }

    fn on_synced<S: Embeds<Self>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        if let Boot::Running(replica) = &mut self.boot {
            replica.acceptor.outbox.on_synced(sync, result, cx);
            replica.persist_and_respond(cx);
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.replica()?.awaits()
    }

    fn role(&self) -> Role {
        match &self.boot {
            Boot::Running(replica) => replica.role(),
            Boot::Unread => Role::FOLLOWER,
            Boot::Unreadable => Role::STOPPED,
        }
    }

    fn monitors<S: Embeds<Self>>(settings: &Settings, group: &Group) -> Vec<Box<dyn Monitor<S>>> {
        monitors::all::<M, S>(settings, group)
    }

    /// If a majority is running, a server leads after a few election timeouts, and serves all clients.
    fn recovers_within(settings: &Settings, nodes: usize, stopped: usize) -> Option<Duration> {
        let wait = settings.election_timeout_max * 10 + settings.client_deadline;
        // An administrator can leave a single acceptor.
        let acceptors =
            if M::ADMINISTERED { 1 } else { nodes.saturating_sub(settings.spares as usize).max(1) };
        (stopped * 2 < acceptors).then_some(wait)
    }

    fn conditions(_settings: &Settings) -> Vec<&'static str> {
        conditions::all(M::ADMINISTERED)
    }

    fn buggify_points(_settings: &Settings) -> Vec<&'static str> {
        conditions::POINTS.to_vec()
    }

    fn request(sequence: Sequence, op: M::Command) -> MessageOf<M> {
        Message::Request { sequence, op }
    }

    fn response(message: MessageOf<M>) -> Option<Response<M::Answer>> {
        match message {
            Message::Reply { sequence, ret } => Some(Response::Completed(sequence, ret)),
            Message::NotLeader { sequence, leader } => Some(Response::Redirect(sequence, leader)),
            Message::Notice(answer) => Some(Response::Notice(answer)),
            _ => None,
        }
    }
}

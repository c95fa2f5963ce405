//! Chain replication as a part of a system: a node reads its disk, and then runs the master or a replica.

use stormglass_core::prelude::*;
use stormglass_kit::{Boot, Embeds, Group, Part, Protocol, Response, Sequence, Setup, StateMachine};

use super::master::Master;
use super::message::{Message, MessageOf};
use super::replica::{Replica, SPARE, TAIL};
use super::{ChainBug, Event, Settings, conditions, monitors};
use crate::common::{Members, Timer};

/// The settings, and the planted bug.
pub(super) type ChainSetup = Setup<Settings, ChainBug>;

/// One node of a group that replicates the state machine `M` along a chain.
#[derive(Clone, Debug)]
pub struct Chain<M: StateMachine> {
    setup: ChainSetup,
    members: Members,
    boot: Boot<Process<M>>,
}

#[derive(Clone, Debug)]
enum Process<M: StateMachine> {
    Master(Box<Master>),
    Replica(Box<Replica<M>>),
}

impl<M: StateMachine> Chain<M> {
    /// The state of a replica, for monitors; `None` before its disk has been read.
    pub(super) fn replica(&self) -> Option<&Replica<M>> {
        match self.boot.running()? {
            Process::Replica(replica) => Some(replica),
            Process::Master(_) => None,
        }
    }

    /// The same for the master.
    pub(super) fn master(&self) -> Option<&Master> {
        match self.boot.running()? {
            Process::Master(master) => Some(master),
            Process::Replica(_) => None,
        }
    }
}

impl<M: StateMachine> Part for Chain<M> {
    type Message = MessageOf<M>;
    type Timer = Timer;
    type Event = Event;
}

impl<M: StateMachine> Protocol for Chain<M> {
    const NAME: &'static str = "chain-replication";
    const ROLES: &'static [Role] = &[Role::LEADER, Role::FOLLOWER, TAIL, SPARE, Master::ROLE, Role::STOPPED];
    const BUGS: &'static [Bug] = ChainBug::TABLE;
    const ATTEMPT: Timer = Timer::Attempt;
    const DEADLINE: Timer = Timer::Deadline;
    const READS_IN_SESSION: bool = true;

    type Machine = M;
    type Ret = M::Answer;
    type Settings = Settings;
    type Bug = ChainBug;

    fn bug(name: &str) -> Option<ChainBug> {
        ChainBug::named(name)
    }

    fn new(setup: ChainSetup, me: NodeId, group: &[NodeId]) -> Self {
        Chain { setup, members: Members::new(me, group), boot: Boot::Unread }
    }

    fn on_start<S: Embeds<Self>>(&mut self, cx: &mut Context<'_, S>) {
        let members = self.members.clone();
        let attempt = match members.me == members.arbiter {
            true => Master::recover(self.setup, members, cx).map(Box::new).map(Process::Master),
            false => Replica::recover(self.setup, members, cx).map(Box::new).map(Process::Replica),
        };
        self.boot = Boot::after(attempt, S::timer(Timer::Disk), S::event(Event::Unreadable), cx);
    }

    fn on_message<S: Embeds<Self>>(&mut self, from: Address, message: MessageOf<M>, cx: &mut Context<'_, S>) {
        cx.work(cost::MESSAGE);
        match &mut self.boot {
            Boot::Running(Process::Master(master)) => master.on_message(from, message, cx),
            Boot::Running(Process::Replica(replica)) => replica.on_message(from, message, cx),
            Boot::Unread | Boot::Unreadable => {}
        }
    }

    fn on_timer<S: Embeds<Self>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match &mut self.boot {
            Boot::Running(Process::Master(master)) => master.on_timer(timer, cx),
            Boot::Running(Process::Replica(replica)) => replica.on_timer(timer, cx),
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
        match &mut self.boot {
            Boot::Running(Process::Master(master)) => master.on_synced(sync, result, cx),
            Boot::Running(Process::Replica(replica)) => replica.on_synced(sync, result, cx),
            Boot::Unread | Boot::Unreadable => {}
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.replica()?.awaits()
    }

    fn role(&self) -> Role {
        match &self.boot {
            Boot::Unreadable => Role::STOPPED,
            _ if self.members.me == self.members.arbiter => Master::ROLE,
            _ => self.replica().map_or(SPARE, Replica::role),
        }
    }

    fn monitors<S: Embeds<Self>>(settings: &Settings, group: &Group) -> Vec<Box<dyn Monitor<S>>> {
        monitors::all::<M, S>(settings, group)
    }

    /// A member may still be reported as stalled, and be removed when its lease ends. If a node is stopped forever, there is no limit: it
    /// may be the master or the last member.
    fn recovers_within(settings: &Settings, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(settings.lease * 4 + settings.client_deadline)
    }

    fn conditions(_settings: &Settings) -> Vec<&'static str> {
        conditions::ALL.to_vec()
    }

    fn buggify_points(_settings: &Settings) -> Vec<&'static str> {
        vec![conditions::EARLY_SNAPSHOT, conditions::NEEDLESS_QUERY]
    }

    fn request(sequence: Sequence, op: M::Command) -> MessageOf<M> {
        Message::Request { sequence, op }
    }

    fn response(message: MessageOf<M>) -> Option<Response<Self::Ret>> {
        match message {
            Message::Reply { sequence, answer } => Some(Response::Completed(sequence, answer)),
            Message::NotMember { sequence, member } => Some(Response::Redirect(sequence, member)),
            Message::Notice(answer) => Some(Response::Notice(answer)),
            _ => None,
        }
    }
}

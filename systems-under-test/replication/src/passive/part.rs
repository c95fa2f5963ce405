//! Passive replication as a part of a system: a node reads its disk, and then runs the arbiter or a replica.

use stormglass_core::prelude::*;
use stormglass_kit::{Boot, Embeds, Group, Part, Protocol, Response, Sequence, Setup, StateMachine};

use super::arbiter::{Arbiter, MAX_WAIT_FACTOR};
use super::message::{Message, MessageOf};
use super::replica::Replica;
use super::{Acknowledged, Event, PassiveBug, Settings, Timer, conditions, monitors};
use crate::common::Members;

/// The settings, and the planted bug.
pub(super) type PassiveSetup = Setup<Settings, PassiveBug>;

/// One node of a group that replicates the state machine `M` from a primary to its backups.
#[derive(Clone, Debug)]
pub struct Passive<M: StateMachine> {
    setup: PassiveSetup,
    members: Members,
    boot: Boot<Process<M>>,
}

#[derive(Clone, Debug)]
enum Process<M: StateMachine> {
    Arbiter(Box<Arbiter>),
    Replica(Box<Replica<M>>),
}

impl<M: StateMachine> Passive<M> {
    /// The state of a replica, for monitors; `None` before its disk has been read.
    pub(super) fn replica(&self) -> Option<&Replica<M>> {
        match self.boot.running()? {
            Process::Replica(replica) => Some(replica),
            Process::Arbiter(_) => None,
        }
    }

    /// The same for the arbiter.
    pub(super) fn arbiter(&self) -> Option<&Arbiter> {
        match self.boot.running()? {
            Process::Arbiter(arbiter) => Some(arbiter),
            Process::Replica(_) => None,
        }
    }
}

impl<M: StateMachine> Part for Passive<M> {
    type Message = MessageOf<M>;
    type Timer = Timer;
    type Event = Event<M::Command>;
}

impl<M: StateMachine> Protocol for Passive<M> {
    const NAME: &'static str = "passive-replication";
    const ROLES: &'static [Role] = &[Role::LEADER, Role::FOLLOWER, Arbiter::ROLE, Role::STOPPED];
    const BUGS: &'static [Bug] = PassiveBug::TABLE;
    const ATTEMPT: Timer = Timer::Attempt;
    const DEADLINE: Timer = Timer::Deadline;
    const READS_IN_SESSION: bool = true;

    type Machine = M;
    type Ret = Acknowledged<M::Answer>;
    type Settings = Settings;
    type Bug = PassiveBug;

    fn bug(name: &str) -> Option<PassiveBug> {
        PassiveBug::named(name)
    }

    fn new(setup: PassiveSetup, me: NodeId, group: &[NodeId]) -> Self {
        Passive { setup, members: Members::new(me, group), boot: Boot::Unread }
    }

    fn on_start<S: Embeds<Self>>(&mut self, cx: &mut Context<'_, S>) {
        let members = self.members.clone();
        let attempt = match members.me == members.arbiter {
            true => Arbiter::recover(self.setup, members, cx).map(Box::new).map(Process::Arbiter),
            false => Replica::recover(self.setup, members, cx).map(Box::new).map(Process::Replica),
        };
        self.boot = Boot::after(attempt, S::timer(Timer::Disk), S::event(Event::Unreadable), cx);
    }

    fn on_message<S: Embeds<Self>>(&mut self, from: Address, message: MessageOf<M>, cx: &mut Context<'_, S>) {
        cx.work(cost::MESSAGE);
        match &mut self.boot {
            Boot::Running(Process::Arbiter(arbiter)) => arbiter.on_message(from, message, cx),
            Boot::Running(Process::Replica(replica)) => replica.on_message(from, message, cx),
            Boot::Unread | Boot::Unreadable => {}
        }
    }

    fn on_timer<S: Embeds<Self>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match &mut self.boot {
            Boot::Running(Process::Arbiter(arbiter)) => arbiter.on_timer(timer, cx),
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
            Boot::Running(Process::Arbiter(arbiter)) => arbiter.on_synced(sync, result, cx),
            Boot::Running(Process::Replica(replica)) => replica.on_synced(sync, result, cx),
            Boot::Unread | Boot::Unreadable => {}
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        match &self.boot {
            Boot::Running(Process::Arbiter(arbiter)) => arbiter.awaits(),
            Boot::Running(Process::Replica(replica)) => replica.awaits(),
            Boot::Unread | Boot::Unreadable => None,
        }
    }

    fn role(&self) -> Role {
        match &self.boot {
            Boot::Unreadable => Role::STOPPED,
            _ if self.members.me == self.members.arbiter => Arbiter::ROLE,
            _ => self.replica().map_or(Role::FOLLOWER, Replica::role),
        }
    }

    fn monitors<S: Embeds<Self>>(settings: &Settings, group: &Group) -> Vec<Box<dyn Monitor<S>>> {
        monitors::all::<M, S>(settings, group)
    }

    /// The time for the slowest failover: the arbiter detects the failure, waits the maximum time for answers, tries once more, and
    /// clients find the new primary. If a node is stopped forever, there is no limit, because the arbiter may need its answer.
    fn recovers_within(settings: &Settings, _nodes: usize, stopped: usize) -> Option<Duration> {
        let Settings { failover_after, promotion_patience, in_sync_patience, client_deadline, .. } =
            *settings;
        let promotion = promotion_patience * (MAX_WAIT_FACTOR + 2);
        (stopped == 0).then_some(failover_after * 2 + promotion + in_sync_patience * 2 + client_deadline)
    }

    fn conditions(settings: &Settings) -> Vec<&'static str> {
        conditions::all(settings.mode)
    }

    fn request(sequence: Sequence, op: M::Command) -> MessageOf<M> {
        Message::Request { sequence, op }
    }

    fn response(message: MessageOf<M>) -> Option<Response<Self::Ret>> {
        match message {
            Message::Reply { sequence, answer } => Some(Response::Completed(sequence, answer)),
            Message::NotPrimary { sequence, primary } => Some(Response::Redirect(sequence, primary)),
            Message::Notice(answer) => Some(Response::Notice(answer)),
            _ => None,
        }
    }
}

//! Active replication as a part of a system: a node reads its disk, and then runs a replica.

use stormglass_core::prelude::*;
use stormglass_kit::{Boot, Embeds, Group, Part, Protocol, Response, Sequence, Setup, StateMachine};

use super::message::{Message, MessageOf};
use super::replica::Replica;
use super::view_change::MAX_WAIT_FACTOR;
use super::{ActiveBug, Event, Settings, conditions, monitors};
use crate::common::Timer;

/// The settings, and the planted bug.
pub(super) type ActiveSetup = Setup<Settings, ActiveBug>;

/// One replica of a group in which all execute and answer the commands of the state machine `M`.
#[derive(Clone, Debug)]
pub struct Active<M: StateMachine> {
    setup: ActiveSetup,
    me: NodeId,
    group: Vec<NodeId>,
    boot: Boot<Replica<M>>,
}

impl<M: StateMachine> Active<M> {
    /// The state of a replica, for monitors; `None` before its disk has been read.
    pub(super) fn replica(&self) -> Option<&Replica<M>> {
        self.boot.running()
    }
}

impl<M: StateMachine> Part for Active<M> {
    type Message = MessageOf<M>;
    type Timer = Timer;
    type Event = Event;
}

impl<M: StateMachine> Protocol for Active<M> {
    const NAME: &'static str = "active-replication";
    const ROLES: &'static [Role] = &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, Role::STOPPED];
    const BUGS: &'static [Bug] = ActiveBug::TABLE;
    const ATTEMPT: Timer = Timer::Attempt;
    const DEADLINE: Timer = Timer::Deadline;
    const READS_IN_SESSION: bool = true;

    type Machine = M;
    type Ret = M::Answer;
    type Settings = Settings;
    type Bug = ActiveBug;

    fn bug(name: &str) -> Option<ActiveBug> {
        ActiveBug::named(name)
    }

    fn new(setup: ActiveSetup, me: NodeId, group: &[NodeId]) -> Self {
        Active { setup, me, group: group.to_vec(), boot: Boot::Unread }
    }

    fn on_start<S: Embeds<Self>>(&mut self, cx: &mut Context<'_, S>) {
        let attempt = Replica::recover(self.setup, self.me, self.group.clone(), cx);
        self.boot = Boot::after(attempt, S::timer(Timer::Disk), S::event(Event::Unreadable), cx);
    }

    fn on_message<S: Embeds<Self>>(&mut self, from: Address, message: MessageOf<M>, cx: &mut Context<'_, S>) {
        cx.work(cost::MESSAGE);
        match &mut self.boot {
            Boot::Running(replica) => replica.on_message(from, message, cx),
            Boot::Unread | Boot::Unreadable => {}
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
        match &mut self.boot {
            Boot::Running(replica) => replica.on_synced(sync, result, cx),
            Boot::Unread | Boot::Unreadable => {}
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.replica()?.awaits()
    }

    fn role(&self) -> Role {
        match &self.boot {
            Boot::Unreadable => Role::STOPPED,
            _ => self.replica().map_or(Role::FOLLOWER, Replica::role),
        }
    }

    fn monitors<S: Embeds<Self>>(settings: &Settings, group: &Group) -> Vec<Box<dyn Monitor<S>>> {
        monitors::all::<M, S>(settings, group)
    }

    /// The current view may fail, and so does the view of each stopped replica. The next one starts.
    fn recovers_within(settings: &Settings, nodes: usize, stopped: usize) -> Option<Duration> {
        let views = settings.view_timeout * MAX_WAIT_FACTOR * (stopped as u64 + 2);
        (stopped * 2 < nodes).then_some(views + settings.client_deadline)
    }

    fn conditions(_settings: &Settings) -> Vec<&'static str> {
        conditions::ALL.to_vec()
    }

    fn request(sequence: Sequence, op: M::Command) -> MessageOf<M> {
        Message::Request { sequence, op }
    }

    fn response(message: MessageOf<M>) -> Option<Response<Self::Ret>> {
        match message {
            Message::Reply(reply) => Some(Response::Tentative(reply)),
            Message::NotSequencer { sequence, sequencer } => Some(Response::Redirect(sequence, sequencer)),
            Message::Notice(answer) => Some(Response::Notice(answer)),
            _ => None,
        }
    }
}

//! A node: one member of the group, once it has read its disk.

use stormglass_consensus::raft::Raft;
use stormglass_core::prelude::*;
use stormglass_kit::{Command, DISK_RETRY, Embeds, Index, Protocol};
use stormglass_state_machines::{Directory, DirectoryAnswer, DirectoryCommand};

use crate::Failover;
use crate::controller::Controller;
use crate::event::Event;
use crate::members::Members;
use crate::message::{Message, Timer};
use crate::replica::Replica;
use crate::resource::Resource;

/// The role of a copy of the resource in scenarios and plans.
pub(crate) const RESOURCE: Role = Role("resource");
/// The role of the leading controller in scenarios and plans.
pub(crate) const CONTROLLER: Role = Role("controller");
/// The role of the other controllers in scenarios and plans.
pub(crate) const OBSERVER: Role = Role("observer");

/// A node of a failover group.
#[derive(Clone, Debug)]
pub struct FailoverNode {
    system: Failover,
    id: NodeId,
    members: Members,
    state: State,
}

#[derive(Clone, Debug)]
enum State {
    /// The disk has not been read.
    Unread,
    Controller(Box<Controller>),
    Replica(Box<Replica>),
    Resource(Box<Resource>),
}

impl FailoverNode {
    pub(crate) fn new(system: Failover, id: NodeId, cluster: &Cluster) -> FailoverNode {
        FailoverNode { system, id, members: Members::of(cluster), state: State::Unread }
    }

    fn begin(&mut self, cx: &mut Context<'_, Failover>) {
        let (system, members) = (self.system, self.members.clone());
        if members.controllers.contains(&self.id) {
            self.state = State::Controller(Box::new(Controller::begin(system, self.id, members, cx)));
        } else if members.replicas.contains(&self.id) {
            self.state = State::Replica(Box::new(Replica::begin(system, members, cx)));
        } else if let Ok(resource) = Resource::recover(system, cx) {
            self.state = State::Resource(Box::new(resource));
        } else {
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
    }

    /// The controller in this node, for monitors.
    pub(crate) fn controller(&self) -> Option<&Controller> {
        if let State::Controller(controller) = &self.state { Some(controller) } else { None }
    }

    /// The replica in this node, for monitors.
    pub(crate) fn replica(&self) -> Option<&Replica> {
        if let State::Replica(replica) = &self.state { Some(replica) } else { None }
    }

    /// The resource in this node, for monitors.
    pub(crate) fn resource(&self) -> Option<&Resource> {
        if let State::Resource(resource) = &self.state { Some(resource) } else { None }
    }
}

impl Embeds<Raft<Directory>> for Failover {
    stormglass_kit::embed!(Raft<Directory>: Message::Directory, Timer::Directory, Event::Directory);

    fn part_of(node: &FailoverNode) -> Option<&Raft<Directory>> {
        if let State::Controller(controller) = &node.state { Some(&controller.directory) } else { None }
    }

    fn executed(
        index: Index,
        command: Command<DirectoryCommand>,
        _answer: Option<DirectoryAnswer>,
        _notices: &[(Address, DirectoryAnswer)],
    ) -> Option<Event> {
        let Command::Leader(command) = command else { return None };
        Some(Event::Executed { index, command })
    }
}

impl Node<Failover> for FailoverNode {
    fn on_start(&mut self, cx: &mut Context<'_, Failover>) {
        self.begin(cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Failover>) {
        cx.work(cost::MESSAGE);
        match &mut self.state {
            State::Controller(controller) => controller.on_message(from, message, cx),
            State::Replica(replica) => replica.on_message(from, message, cx),
            State::Resource(resource) => resource.on_message(from, message, cx),
            State::Unread => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Failover>) {
        match &mut self.state {
            State::Controller(controller) => controller.on_timer(timer, cx),
            State::Replica(replica) => replica.on_timer(timer, cx),
            State::Resource(resource) => resource.on_timer(cx),
            State::Unread => self.begin(cx),
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Failover>) {
        match &mut self.state {
            State::Controller(controller) => controller.directory.on_synced(sync, &result, cx),
            State::Resource(resource) => resource.on_synced(sync, &result, cx),
            State::Replica(_) | State::Unread => {}
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        match &self.state {
            State::Controller(controller) => controller.awaits(),
            _ => None,
        }
    }

    fn role(&self) -> Role {
        match &self.state {
            State::Replica(replica) => replica.role(),
            State::Controller(controller) if controller.directory.leads().is_some() => CONTROLLER,
            State::Controller(controller) if controller.directory.role() == Role::STOPPED => Role::STOPPED,
            State::Controller(_) => OBSERVER,
            _ if self.members.copies.contains(&self.id) => RESOURCE,
            _ if self.members.replicas.contains(&self.id) => Role::FOLLOWER,
            _ => OBSERVER,
        }
    }
}

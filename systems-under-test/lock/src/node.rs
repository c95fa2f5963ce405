//! A node: a server of the replicated lock table, or a resource.

use stormglass_consensus::raft::Raft;
use stormglass_core::prelude::*;
use stormglass_kit::{Command, Embeds, Index, Protocol};
use stormglass_state_machines::{LockAnswer, LockCommand, LockTable};

use crate::Lock;
use crate::event::{Event, Executed};
use crate::message::{Message, Timer};
use crate::resource::Resource;

/// A node of a lock service.
#[derive(Clone, Debug)]
pub enum LockNode {
    /// A server.
    Server(Box<Raft<LockTable>>),
    /// A resource that locks protect.
    Resource(Box<Resource>),
}

impl LockNode {
    /// The role of a resource in scenarios and plans.
    pub(crate) const RESOURCE: Role = Role("resource");

    pub(crate) fn new(system: Lock, id: NodeId, cluster: &Cluster) -> LockNode {
        let (servers, _) = system.split(cluster);
        if !servers.contains(&id) {
            return LockNode::Resource(Box::new(Resource::new(system)));
        }
        let server = Raft::new(system.table_setup(), id, servers).starting_from(system.table());
        LockNode::Server(Box::new(server))
    }
}

impl Embeds<Raft<LockTable>> for Lock {
    stormglass_kit::embed!(Raft<LockTable>: Message::Table, Timer::Table, Event::Table);

    fn part_of(node: &LockNode) -> Option<&Raft<LockTable>> {
        match node {
            LockNode::Server(server) => Some(server.as_ref()),
            LockNode::Resource(_) => None,
        }
    }

    fn executed(
        index: Index,
        command: Command<LockCommand>,
        answer: Option<LockAnswer>,
        notices: &[(Address, LockAnswer)],
    ) -> Option<Event> {
        let granted = notices.iter().filter_map(|(to, notice)| match *notice {
            LockAnswer::Granted(lock, token) => Some((to.client()?, lock, token)),
            _ => None,
        });
        Some(Event::Executed(Executed { index, command, answer, passed_on: granted.collect() }))
    }
}

impl Node<Lock> for LockNode {
    fn on_start(&mut self, cx: &mut Context<'_, Lock>) {
        match self {
            LockNode::Server(server) => server.on_start(cx),
            LockNode::Resource(resource) => resource.on_start(cx),
        }
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Lock>) {
        match (self, message) {
            (LockNode::Server(server), Message::Table(message)) => {
                if let (Some(client), Some(_)) = (from.client(), server.leads()) {
                    cx.emit(Event::Heard { client });
                }
                server.on_message(from, message, cx);
            }
            (LockNode::Resource(resource), Message::Use { number, lock, token }) => {
                resource.on_use(from, number, lock, token, cx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Lock>) {
        match (self, timer) {
            (LockNode::Server(server), Timer::Table(timer)) => server.on_timer(timer, cx),
            (LockNode::Resource(resource), _) => resource.on_timer(cx),
            _ => {}
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Lock>) {
        match self {
            LockNode::Server(server) => server.on_synced(sync, &result, cx),
            LockNode::Resource(resource) => resource.on_synced(sync, &result, cx),
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        match self {
            LockNode::Server(server) => server.awaits(),
            LockNode::Resource(_) => None,
        }
    }

    fn role(&self) -> Role {
        match self {
            LockNode::Server(server) => server.role(),
            LockNode::Resource(resource) => resource.role(),
        }
    }
}

//! One node: it reads its disk, and then runs a [`Server`].

use stormglass_core::prelude::*;
use stormglass_kit::Boot;

use super::Paxos;
use super::event::Event;
use super::message::{Message, Timer};
use super::server::Server;

/// A server with a proposal in progress.
pub(super) const PROPOSER: Role = Role("proposer");

/// One server of a Paxos cluster.
#[derive(Clone, Debug)]
pub struct PaxosNode {
    paxos: Paxos,
    me: NodeId,
    cluster: Cluster,
    server: Boot<Server>,
}

impl PaxosNode {
    pub(super) fn new(paxos: Paxos, me: NodeId, cluster: Cluster) -> PaxosNode {
        PaxosNode { paxos, me, cluster, server: Boot::Unread }
    }

    /// The state of the server, for monitors; `None` before the disk has been read.
    pub(super) const fn server(&self) -> Option<&Server> {
        self.server.running()
    }
}

impl Node<Paxos> for PaxosNode {
    fn on_start(&mut self, cx: &mut Context<'_, Paxos>) {
        let server = Server::recover(self.paxos, self.me, self.cluster.clone(), cx);
        self.server = Boot::after(server, Timer::Disk, Event::Unreadable, cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Paxos>) {
        if let Boot::Running(server) = &mut self.server {
            cx.work(cost::MESSAGE);
            server.on_message(from, message, cx);
        }
    }

    fn on_timer(&mut self, _timer: Timer, cx: &mut Context<'_, Paxos>) {
        match &mut self.server {
            Boot::Running(server) => server.persist_and_respond(cx),
            _ => self.on_start(cx),
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Paxos>) {
        if let Boot::Running(server) = &mut self.server {
            server.on_synced(sync, &result, cx);
        }
    }

    fn role(&self) -> Role {
        match &self.server {
            Boot::Running(server) if server.proposes() => PROPOSER,
            Boot::Unreadable => Role::STOPPED,
            _ => Role::MEMBER,
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.server.running().and_then(Server::awaits)
    }
}

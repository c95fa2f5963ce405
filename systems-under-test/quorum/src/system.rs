//! Quorum replication as a system under test, and its node.

use stormglass_core::prelude::*;
use stormglass_kit::Boot;

use crate::client::Coordinator;
use crate::message::{Event, Message, Timer};
use crate::replica::Replica;
use crate::storage::Storage;
use crate::{QuorumBug, RegisterOp, RegisterRet, Settings, conditions, monitors};

stormglass_kit::setup! {
    /// Registers that are read and written by quorums.
    pub struct Quorum {
        settings: Settings,
        bug: QuorumBug,
    }
}

impl System for Quorum {
    const NAME: &'static str = "quorum";
    type Node = QuorumNode;
    type Client = Coordinator;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = RegisterOp;
    type Ret = RegisterRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> QuorumNode {
        QuorumNode { system: *self, id, cluster: cluster.clone(), boot: Boot::Unread }
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> Coordinator {
        Coordinator::new(*self, cluster)
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        match self.settings.replicas {
            replicas if replicas as usize <= cluster.nodes().len() => Ok(()),
            replicas => Err(format!("`replicas = {replicas}` needs at least {replicas} nodes")),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Quorum>>> {
        monitors::all(self.settings)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.settings.drawn()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.settings.drawn()
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::all(self.settings.mode)
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        conditions::points(self.settings.mode)
    }

    /// There is no election. Operations from the time of the faults must end, and nodes must exchange their clocks.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then(|| self.settings.deadline * 2 + self.settings.anti_entropy * 3)
    }

    fn roles() -> &'static [Role] {
        &[Role::MEMBER, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

/// A node. It reads its disk, and then runs a replica.
#[derive(Clone, Debug)]
pub struct QuorumNode {
    system: Quorum,
    id: NodeId,
    cluster: Cluster,
    pub(crate) boot: Boot<Replica>,
}

impl Node<Quorum> for QuorumNode {
    fn on_start(&mut self, cx: &mut Context<'_, Quorum>) {
        let replica = Storage::open(cx).map(|mut storage| {
            storage.flush(cx);
            Replica::start(self.system, self.id, &self.cluster, storage, cx)
        });
        self.boot = Boot::after(replica, Timer::Disk, Event::Unreadable, cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Quorum>) {
        let Boot::Running(replica) = &mut self.boot else { return };
        cx.work(cost::MESSAGE);
        replica.on_message(from, message, cx);
        replica.storage.flush(cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Quorum>) {
        let Boot::Running(replica) = &mut self.boot else { return self.on_start(cx) };
        replica.on_timer(timer, cx);
        replica.storage.flush(cx);
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Quorum>) {
        let Boot::Running(replica) = &mut self.boot else { return };
        replica.storage.on_synced(sync, &result);
        replica.storage.flush(cx);
    }

    fn role(&self) -> Role {
        if matches!(self.boot, Boot::Unreadable) { Role::STOPPED } else { Role::MEMBER }
    }
}

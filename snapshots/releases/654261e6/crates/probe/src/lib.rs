//! A careless replicated store that prints every input of its nodes and clients. It uses the network, the disk and both clocks, so
//! every kind of fault changes what it prints.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass::core::disk::{DiskError, SyncId};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::prelude::*;
use stormglass::{Registry, linearizable_kv};

pub fn registry() -> Registry {
    Registry::new().with(linearizable_kv::<Probe>())
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Probe {}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Request(u64, KvOp),
    Reply(u64, KvRet),
    Beat(u64),
}

fn saw(host: impl std::fmt::Display, input: &str, cx: &Context<'_, Probe>) {
    let [elapsed, wall] = [cx.elapsed(), cx.wall_clock()].map(|time| time.since(Time::ZERO).as_nanos());
    let line = format!("saw {host} {elapsed} {wall} {input}");
    eprintln!("{line}");
}

#[derive(Clone, Debug)]
pub struct Server {
    id: NodeId,
    nodes: Vec<NodeId>,
    values: BTreeMap<u64, u64>,
    beats: u64,
}

impl Server {
    /// Reads the log from the medium, extends it, and returns a hash of what it read.
    fn use_disk(&self, cx: &mut Context<'_, Probe>) -> Result<u64, DiskError> {
        let mut disk = cx.disk();
        let file = disk.open("log")?;
        let add = |hash: u64, byte: &u8| hash.wrapping_mul(31).wrapping_add(u64::from(*byte));
        let hash = disk.read_direct(file)?.iter().fold(1, add);
        let hash = disk.read(file)?.iter().fold(hash, add);
        disk.append(file, &[self.beats as u8; 600])?;
        if self.beats % 3 == 1 {
            disk.sync(file);
            disk.sync_directory();
        }
        Ok(hash)
    }
}

impl Node<Probe> for Server {
    fn on_start(&mut self, cx: &mut Context<'_, Probe>) {
        self.on_timer(0, cx);
    }

    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Probe>) {
        self.beats += 1;
        saw(self.id, &format!("beat {}, disk {:?}", self.beats, self.use_disk(cx).ok()), cx);
        for &node in self.nodes.iter().filter(|&&node| node != self.id) {
            cx.send(node, Message::Beat(self.beats));
        }
        cx.set_timer(0, Duration::from_millis(50));
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Probe>) {
        saw(self.id, &format!("{from} {message:?}"), cx);
        cx.work(Duration::from_micros(50));
        if let Message::Request(request, op) = message {
            let ret = op.apply(&mut self.values);
            cx.point("before-reply");
            cx.send(from, Message::Reply(request, ret));
        }
    }

    fn on_synced(&mut self, _sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Probe>) {
        saw(self.id, &format!("synced {}", result.is_ok()), cx);
    }

    fn role(&self) -> Role {
        if self.id == self.nodes[0] { Role::LEADER } else { Role::FOLLOWER }
    }
}

#[derive(Clone, Debug)]
pub struct Customer {
    id: ClientId,
    nodes: Vec<NodeId>,
    request: u64,
}

impl Client<Probe> for Customer {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Probe>) {
        self.request += 1;
        for &node in &self.nodes {
            cx.send(node, Message::Request(self.request, op.clone()));
        }
        cx.set_timer(0, Duration::from_millis(200));
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Probe>) {
        saw(self.id, &format!("{from} {message:?}"), cx);
        if let Message::Reply(request, ret) = message
            && request == self.request
            && from == self.nodes[0].into()
        {
            self.request += 1;
            cx.cancel_timer(0);
            cx.complete(Outcome::Ok(ret));
        }
    }

    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Probe>) {
        self.request += 1;
        cx.complete(Outcome::Info("no answer".into()));
    }
}

impl System for Probe {
    const NAME: &'static str = "probe";
    type Node = Server;
    type Client = Customer;
    type Message = Message;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> Server {
        Server { id, nodes: cluster.nodes().to_vec(), values: BTreeMap::new(), beats: 0 }
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> Customer {
        Customer { id, nodes: cluster.nodes().to_vec(), request: 0 }
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER]
    }
}

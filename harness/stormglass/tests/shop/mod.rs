//! The system of a new user: a store on one node that acknowledges writes but keeps them only in memory.

#![allow(dead_code, unreachable_pub, reason = "each test uses a part")]

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::prelude::*;
use stormglass::{Registry, linearizable_kv};

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Shop {
    /// Whether the server panics at its third message.
    pub fragile: bool,
    /// Whether one run in a hundred ends its process.
    pub deadly: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Request(u64, KvOp),
    Response(u64, KvRet),
}

#[derive(Clone, Debug, Default)]
pub struct Store {
    values: BTreeMap<u64, u64>,
    fragile: bool,
    deadly: bool,
    messages: u64,
}

impl Node<Shop> for Store {
    fn on_start(&mut self, cx: &mut Context<'_, Shop>) {
        if self.deadly && cx.rng().below(100) == 0 {
            std::process::abort();
        }
    }
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Shop>) {}
    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Shop>) {
        let Message::Request(request, op) = message else { return };
        self.messages += 1;
        assert!(!self.fragile || self.messages < 3, "the shop is full");
        let ret = op.apply(&mut self.values);
        cx.send(from, Message::Response(request, ret));
    }
}

#[derive(Clone, Debug)]
pub struct Customer {
    server: NodeId,
    request: u64,
}

impl Client<Shop> for Customer {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Shop>) {
        self.request += 1;
        cx.send(self.server, Message::Request(self.request, op));
        cx.set_timer(0, Duration::from_millis(300));
    }
    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Shop>) {
        if let Message::Response(request, ret) = message
            && request == self.request
        {
            self.request += 1;
            cx.cancel_timer(0);
            cx.complete(Outcome::Ok(ret));
        }
    }
    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Shop>) {
        self.request += 1;
        cx.complete(Outcome::Info("timed out".into()));
    }
}

impl System for Shop {
    const NAME: &'static str = "shop";
    type Node = Store;
    type Client = Customer;
    type Message = Message;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Store {
        Store { fragile: self.fragile, deadly: self.deadly, ..Store::default() }
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> Customer {
        Customer { server: cluster.nodes()[0], request: 0 }
    }
}

pub fn registry() -> Registry {
    Registry::new().with(linearizable_kv::<Shop>())
}

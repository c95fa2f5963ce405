//! A store on three nodes whose code misbehaves in the place that a setting names.

#![allow(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "nodes that print are the subject of the tests"
)]

use std::collections::BTreeMap;
use std::fmt;
use std::hint::black_box;
use std::io::Write;

use serde::{Deserialize, Serialize};
use stormglass::core::bug::Bug;
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::prelude::*;
use stormglass::{Registry, linearizable_kv};

/// The request at which a node or client misbehaves.
const LAST: u64 = 3;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Unruly {
    /// The places that misbehave, separated by `+`.
    trouble: String,
    /// Whether the store forgets all writes, which gives a run a violation to explain.
    forgets: bool,
}

impl Unruly {
    fn has(&self, trouble: &str) -> bool {
        self.trouble.split('+').any(|one| one == trouble)
    }

    #[track_caller]
    fn pass(&self, place: &str) {
        assert!(!self.has(place), "trouble in {place}");
    }
}

/// Panics when it is dropped, if the system has this trouble.
#[derive(Clone, Debug)]
struct Guard(Unruly, &'static str);

impl Drop for Guard {
    fn drop(&mut self) {
        self.0.pass(self.1);
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum Message {
    Request(KvOp, bool),
    Response(KvRet),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Request(_, true) => panic!("trouble in debug"),
            Message::Request(op, false) => write!(f, "Request({op})"),
            Message::Response(ret) => write!(f, "Response({ret})"),
        }
    }
}

#[derive(Clone)]
pub(crate) struct Store {
    guard: Guard,
    values: BTreeMap<u64, u64>,
    requests: u64,
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.guard.0.pass("debug");
        self.values.fmt(f)
    }
}

fn recurse(depth: u64) -> u64 {
    if black_box(depth) == u64::MAX { 0 } else { black_box(recurse(depth + 1)) + 1 }
}

impl Node<Unruly> for Store {
    fn on_start(&mut self, _cx: &mut Context<'_, Unruly>) {
        if self.guard.0.has("prints") {
            println!("a line");
            eprintln!("another line");
            std::io::stdout().write_all(b"\xff\xfe\n").expect("the output is open");
            print!("no line break");
        }
    }

    fn on_timer(&mut self, _timer: (), _cx: &mut Context<'_, Unruly>) {}

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Unruly>) {
        let (Message::Request(op, _), system) = (message, &self.guard.0) else { return };
        self.requests += 1;
        cx.point("received");
        if self.requests == LAST {
            cx.emit("last words".to_owned());
            let _local = Guard(system.clone(), "local-drop");
            system.pass("message");
            if system.has("overflow") {
                recurse(0);
            }
            while system.has("loop") {}
        }
        let ret = op.apply(&mut self.values);
        self.values.retain(|_, _| !system.forgets);
        cx.send(from, Message::Response(ret));
    }

    fn role(&self) -> Role {
        self.guard.0.pass("role");
        Role::MEMBER
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Customer(Guard, u64);

impl Client<Unruly> for Customer {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Unruly>) {
        self.1 += 1;
        if self.1 == LAST {
            self.0.0.pass("invoke");
        }
        cx.send(NodeId(1), Message::Request(op, self.0.0.has("debug")));
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Unruly>) {
        if let Message::Response(ret) = message {
            cx.complete(Outcome::Ok(ret));
        }
    }
}

#[derive(Clone)]
struct Watcher(Guard);

impl Monitor<Unruly> for Watcher {
    fn name(&self) -> &'static str {
        "watcher"
    }

    fn on_event(&mut self, _: Time, _: NodeId, _: &String, _: &dyn View<Unruly>) -> Verdict {
        self.0.0.pass("event");
        Verdict::Ok
    }

    fn on_end(&mut self, _: Time, _: &dyn View<Unruly>) -> Verdict {
        self.0.0.pass("end");
        Verdict::Ok
    }
}

impl System for Unruly {
    const NAME: &'static str = "unruly";
    type Node = Store;
    type Client = Customer;
    type Message = Message;
    type Timer = ();
    type Event = String;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, _cluster: &Cluster) -> Store {
        if id == NodeId(3) {
            self.pass("node");
        }
        Store { guard: Guard(self.clone(), "node-drop"), values: BTreeMap::new(), requests: 0 }
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> Customer {
        self.pass("client");
        Customer(Guard(self.clone(), "client-drop"), 0)
    }

    fn check_cluster(&self, _cluster: &Cluster) -> Result<(), String> {
        self.pass("cluster");
        Ok(())
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Unruly>>> {
        self.pass("monitors");
        let watcher = Watcher(Guard(self.clone(), "monitor-drop"));
        vec![Box::new(watcher.clone()), Box::new(watcher)]
    }

    fn bugs() -> &'static [Bug] {
        &[Bug {
            name: "forgets",
            defect: "writes are lost",
            mirrors: "",
            schedule: "",
            caught_by: &["linearizable"],
        }]
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.forgets = bug == "forgets";
        self.forgets
    }
}

pub(crate) fn registry() -> Registry {
    let system = linearizable_kv::<Unruly>().run_judged_by("judge", "it has no trouble", |run| {
        run.system.pass("judge");
        Verdict::Ok
    });
    Registry::new().with(system)
}

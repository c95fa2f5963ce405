//! A key-value store on two nodes, with a planted bug. Replace it with your system.
//!
//! ```text
//! write:  client ──Request──▶ primary ──Update──▶ backup ──Response──▶ client
//! read:   client ──Request──────────────────────▶ backup ──Response──▶ client
//! ```
//!
//! It survives faults of the network. It keeps nothing on disk, so it does not survive a crash.

mod monitors;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::prelude::*;
use stormglass::{Registry, linearizable_kv};

/// The systems of this crate, with the checks of what their clients see.
pub fn registry() -> Registry {
    Registry::new().with(linearizable_kv::<Shop>())
}

/// The system. Its fields are its settings, which scenarios change in `[params]`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
struct Shop {
    #[serde(skip)]
    bug: Option<ShopBug>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Request { id: u64, op: KvOp },
    Update { state: State, client: Address, id: u64, result: KvRet },
    Response { id: u64, result: KvRet },
}

/// What nodes report to monitors. Timelines show it too.
#[derive(Clone, Debug, Serialize)]
enum Event {
    Stored { revision: u64 },
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct State {
    revision: u64,
    values: BTreeMap<u64, u64>,
}

#[derive(Clone, Debug)]
struct Server {
    backup: NodeId,
    state: State,
    /// The last write of each client.
    executed: BTreeMap<Address, u64>,
    bug: Option<ShopBug>,
}

impl Node<Shop> for Server {
    fn on_start(&mut self, _cx: &mut Context<'_, Shop>) {}

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Shop>) {
        match message {
            Message::Request { id, op: op @ KvOp::Read { .. } } => {
                let result = op.apply(&mut self.state.values);
                cx.send(from, Message::Response { id, result });
            }
            // A request may arrive twice.
            Message::Request { id, op } if self.executed.get(&from) < Some(&id) => {
                self.executed.insert(from, id);
                let result = op.apply(&mut self.state.values);
                self.state.revision += 1;
                cx.emit(Event::Stored { revision: self.state.revision });
                cx.send(self.backup, Message::Update { state: self.state.clone(), client: from, id, result });
                if self.bug == Some(ShopBug::EarlyAnswer) {
                    cx.send(from, Message::Response { id, result });
                }
            }
            Message::Update { state: update, client, id, result } => {
                if update.revision > self.state.revision {
                    self.state = update;
                    cx.emit(Event::Stored { revision: self.state.revision });
                }
                cx.send(client, Message::Response { id, result });
            }
            Message::Request { .. } | Message::Response { .. } => {}
        }
    }

    fn on_timer(&mut self, _timer: (), _cx: &mut Context<'_, Shop>) {}
}

/// A client sends one request at a time.
#[derive(Clone, Debug)]
struct Customer {
    primary: NodeId,
    backup: NodeId,
    request: u64,
}

impl Client<Shop> for Customer {
    fn on_start(&mut self, cx: &mut Context<'_, Shop>) {
        // After a crash, a client must use new ids. They can be smaller, because a clock can jump back.
        self.request = cx.wall_clock().as_nanos();
    }

    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Shop>) {
        let server = if matches!(op, KvOp::Read { .. }) { self.backup } else { self.primary };
        cx.send(server, Message::Request { id: self.request, op });
        cx.set_timer((), Duration::from_millis(300));
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Shop>) {
        // A response may be late or arrive twice.
        if let Message::Response { id, result } = message
            && id == self.request
        {
            self.request += 1;
            cx.cancel_timer(());
            cx.complete(Outcome::Ok(result));
        }
    }

    fn on_timer(&mut self, _timer: (), cx: &mut Context<'_, Shop>) {
        // The server may have executed the request: the outcome is unknown.
        self.request += 1;
        cx.complete(Outcome::Info("timed out".into()));
    }
}

impl System for Shop {
    const NAME: &'static str = "shop";
    type Node = Server;
    type Client = Customer;
    type Message = Message;
    type Timer = ();
    type Event = Event;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _id: NodeId, cluster: &Cluster) -> Server {
        Server {
            backup: cluster.nodes()[1],
            state: State::default(),
            executed: BTreeMap::new(),
            bug: self.bug,
        }
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> Customer {
        Customer { primary: cluster.nodes()[0], backup: cluster.nodes()[1], request: 0 }
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        if cluster.nodes().len() >= 2 { Ok(()) } else { Err("the shop needs two nodes".to_owned()) }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Shop>>> {
        vec![Box::new(monitors::RevisionGrows::default())]
    }

    /// This long after all faults have ended, every new operation must succeed.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        Some(Duration::from_secs(2))
    }

    fn bugs() -> &'static [Bug] {
        ShopBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = ShopBug::named(bug);
        self.bug.is_some()
    }
}

stormglass::core::bugs! {
    /// Mistakes that the storm must find.
    pub enum ShopBug {
        /// The primary does not wait for the backup.
        EarlyAnswer {
            name: "early-answer",
            defect: "the primary acknowledges a write before the backup has it",
            mirrors: "constructed: reads from an asynchronous replica",
            schedule: "an update is late or lost, and a client reads from the backup",
            caught_by: ["linearizable"],
        },
    }
}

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
use stormglass::async_nodes::{AsyncContext, AsyncProcess};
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

/// Runs from each start of a node until it crashes.
async fn server(cx: AsyncContext<Shop>, backup: NodeId, bug: Option<ShopBug>) {
    let mut state = State::default();
    // The last write of each client.
    let mut executed = BTreeMap::new();
    loop {
        let (from, message) = cx.recv().await;
        match message {
            Message::Request { id, op: op @ KvOp::Read { .. } } => {
                let result = op.apply(&mut state.values);
                cx.send(from, Message::Response { id, result });
            }
            // A request may arrive twice.
            Message::Request { id, op } if executed.get(&from) < Some(&id) => {
                executed.insert(from, id);
                let result = op.apply(&mut state.values);
                state.revision += 1;
                cx.emit(Event::Stored { revision: state.revision });
                cx.send(backup, Message::Update { state: state.clone(), client: from, id, result });
                if bug == Some(ShopBug::EarlyAnswer) {
                    cx.send(from, Message::Response { id, result });
                }
            }
            Message::Update { state: update, client, id, result } => {
                if update.revision > state.revision {
                    state = update;
                    cx.emit(Event::Stored { revision: state.revision });
                }
                cx.send(client, Message::Response { id, result });
            }
            Message::Request { .. } | Message::Response { .. } => {}
        }
    }
}

/// A client sends one request at a time.
async fn client(cx: AsyncContext<Shop>, primary: NodeId, backup: NodeId) {
    // After a crash, a client must use new ids. They can be smaller, because a clock can jump back.
    for request in cx.wall_clock().as_nanos()..u64::MAX {
        let op = cx.next_operation().await;
        let server = if matches!(op, KvOp::Read { .. }) { backup } else { primary };
        cx.send(server, Message::Request { id: request, op });
        let response = cx.timeout(Duration::from_millis(300), async {
            loop {
                match cx.recv().await {
                    (_, Message::Response { id, result }) if id == request => return result,
                    _late => {}
                }
            }
        });
        // After a timeout, the server may have executed the request: the outcome is unknown.
        cx.complete(response.await.map_or(Outcome::Info("timed out".into()), Outcome::Ok));
    }
}

impl System for Shop {
    const NAME: &'static str = "shop";
    const COPIES: bool = false;
    type Node = AsyncProcess<Shop>;
    type Client = AsyncProcess<Shop>;
    type Message = Message;
    type Timer = ();
    type Event = Event;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _id: NodeId, cluster: &Cluster) -> AsyncProcess<Shop> {
        AsyncProcess::new((), |cx| server(cx, cluster.nodes()[1], self.bug))
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> AsyncProcess<Shop> {
        AsyncProcess::new((), |cx| client(cx, cluster.nodes()[0], cluster.nodes()[1]))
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

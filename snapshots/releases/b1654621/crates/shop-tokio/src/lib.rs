//! A key-value service on axum, with a planted bug. Replace the routes with those of your service.

use std::collections::BTreeMap;
use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::{Json, Router, routing::post};
use serde::{Deserialize, Serialize};
use stormglass::prelude::*;
use stormglass::{Registry, linearizable_kv};
use stormglass_turmoil::prelude::*;
use tokio::sync::Mutex;

/// The application with its checks.
pub fn registry() -> Registry {
    Registry::new().with(linearizable_kv::<Hosted<Shop>>().engine(TurmoilHosts).without_kernel())
}

/// The settings: the table `[params]` of a scenario.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Shop {
    #[serde(skip)]
    bug: Option<ShopBug>,
}

impl Application for Shop {
    const NAME: &'static str = "shop";
    const NETWORK: Ipv4Addr = TEST_NETWORK;
    type Op = KvOp;
    type Ret = KvRet;
    type Event = Revision;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        serve(host, self.bug)
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let mut server = http::Client::new(host.servers()[0].1, 80).timeout(Duration::from_secs(1));
        http::for_each_op(host, async move |op| server.post("/", &op).await?.json())
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Hosted<Self>>>> {
        vec![Box::new(RevisionGrows::default())]
    }

    /// This long after all faults have ended, every new operation must succeed.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<VirtualDuration> {
        Some(VirtualDuration::from_secs(2))
    }

    fn bugs() -> &'static [Bug] {
        ShopBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = ShopBug::named(bug);
        self.bug.is_some()
    }
}

/// Runs from each boot until the next crash.
async fn serve(host: ServerHost<Shop>, bug: Option<ShopBug>) -> Result<(), BoxError> {
    // Storms aim many faults at the leader.
    host.set_role(Role::LEADER);
    let (journal, writes) = Journal::open(host.clone(), "journal").await;
    host.emit(Revision(writes.len()));
    let store = Arc::new(Mutex::new(Store { host: host.clone(), journal, writes, bug }));
    // The page of a run shows this as the state of the server.
    host.show("store", &store);
    http::serve(80, Router::new().route("/", post(handle)).with_state(store)).await
}

async fn handle(State(store): State<Arc<Mutex<Store>>>, Json(op): Json<KvOp>) -> Json<KvRet> {
    // axum drops a handler when its client disconnects. A task finishes the write.
    let task = tokio::spawn(async move { store.lock().await.execute(op).await });
    Json(task.await.expect("the task is never aborted"))
}

struct Store {
    host: ServerHost<Shop>,
    journal: Journal<Shop>,
    /// Keys and values, the oldest first.
    writes: Vec<(u64, u64)>,
    bug: Option<ShopBug>,
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        BTreeMap::from_iter(self.writes.iter().copied()).fmt(f)
    }
}

impl Store {
    async fn execute(&mut self, op: KvOp) -> KvRet {
        let current = self.writes.iter().rfind(|(key, _)| *key == op.key()).map(|&(_, value)| value);
        let (value, ret) = match op {
            KvOp::Read { .. } => return KvRet::Value(current),
            KvOp::Cas { expect, .. } if current != Some(expect) => return KvRet::Swapped(false),
            KvOp::Cas { value, .. } => (value, KvRet::Swapped(true)),
            KvOp::Write { value, .. } => (value, KvRet::Written),
        };
        self.write(op.key(), value).await;
        ret
    }

    async fn write(&mut self, key: u64, value: u64) {
        self.writes.push((key, value));
        let mut stored = self.journal.append(&(key, value));
        if stored.is_ok() && self.bug != Some(ShopBug::NoSync) {
            stored = self.journal.sync().await;
        }
        if stored.is_err() {
            self.journal.replace(&self.writes).await;
        }
        self.host.emit(Revision(self.writes.len()));
    }
}

/// How many writes a server has stored.
#[derive(Clone, Debug, Serialize)]
struct Revision(usize);

/// The revision of a server never decreases, not even in a crash.
#[derive(Clone, Default)]
struct RevisionGrows(BTreeMap<NodeId, usize>);

impl Monitor<Hosted<Shop>> for RevisionGrows {
    fn name(&self) -> &'static str {
        "revision-grows"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &HostEvent<Revision>,
        _: &dyn View<Hosted<Shop>>,
    ) -> Verdict {
        let &HostEvent::Emitted(Revision(now)) = event else { return Verdict::Ok };
        let before = self.0.insert(node, now).unwrap_or(0);
        if now >= before {
            return Verdict::Ok;
        }
        let summary = format!("{node} went back from revision {before} to {now}");
        Violation { at: Some(at), ..Violation::new(self.name(), summary) }.into()
    }
}

stormglass::core::bugs! {
    /// Mistakes that the storm must find.
    pub enum ShopBug {
        /// The server does not sync its journal.
        NoSync {
            name: "no-sync",
            defect: "the server acknowledges a write without syncing its journal",
            mirrors: "constructed: an acknowledgement from the page cache",
            schedule: "the server acknowledges a write, crashes, and restarts without it",
            caught_by: ["revision-grows", "linearizable"],
        },
    }
}

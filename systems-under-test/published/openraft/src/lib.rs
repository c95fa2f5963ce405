//! A replicated key-value store: `openraft`, with its log on the host's disk and its messages over HTTP.
//!
//! ```text
//!  client ── POST /op ──▶ leader ── POST /raft/append ──▶ followers: log, sync, reply
//!                           └── committed: apply to the state machine, reply
//! ```
//!
//! openraft implements the protocol. This crate contains the parts that every user of openraft writes: log storage, a state machine, a
//! network and a server. An operator changes the voters and starts elections.

mod bugs;
mod client;
mod log;
mod state_machine;
mod network;
mod monitors;
mod operator;
mod runtime;
mod server;

use std::io::Cursor;

use serde::{Deserialize, Serialize};
use stormglass::linearizable_kv;
use stormglass::subject::AnySystem;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::settings::{nonzero_counts, nonzero_spans};
use stormglass_engine_driver::{Application, BoxError, ClientHost, Hosted, ServerHost};
use stormglass_turmoil::TurmoilHosts;

pub use bugs::OpenraftBug;
use monitors::Event;

/// The application with its checks. It is compiled only here.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    vec![linearizable_kv::<Hosted<OpenraftKv>>().engine(TurmoilHosts).without_kernel().erased()]
}

/// The types that openraft is configured with.
mod types {
    use super::{Cursor, KvOp, KvRet, runtime};

    openraft::declare_raft_types!(
        /// The key-value store.
        pub(super) Types:
            D = KvOp,
            R = Option<KvRet>,
            SnapshotData = Cursor<Vec<u8>>,
            AsyncRuntime = runtime::SeededRuntime,
    );
}

use types::Types;

/// The cluster and its clients, with their settings.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
struct OpenraftKv {
    /// A server takes a snapshot after this many entries.
    snapshot_every: u32,
    /// How many entries of a snapshot stay in the log.
    keep_entries: u32,
    /// The maximum number of entries in a message.
    batch: u32,
    /// Whether the log store delays a purge until the snapshot that covers it is durable.
    purge_waits: bool,
    /// Whether the operator changes the voters.
    change_voters: bool,
    /// Whether the operator starts elections.
    elections: bool,
    /// The mean time between two actions of the operator.
    operate_every: Duration,
    /// When the operator stops, so that the cluster can recover.
    operate_until: Duration,
    #[serde(skip)]
    bug: Option<OpenraftBug>,
}

impl Default for OpenraftKv {
    fn default() -> OpenraftKv {
        OpenraftKv {
            snapshot_every: 5_000,
            keep_entries: 1_000,
            batch: 300,
            purge_waits: true,
            change_voters: false,
            elections: false,
            operate_every: Duration::from_secs(1),
            operate_until: Duration::from_secs(10),
            bug: None,
        }
    }
}

/// The port of the servers.
const PORT: u16 = 80;

/// The reply of a server to an operation.
#[derive(Clone, Debug, Serialize, Deserialize)]
enum Reply {
    /// The operation took effect.
    Done(KvRet),
    /// This server is not the leader. Contains the leader, if it is known.
    NotLeader(Option<u64>),
    /// The operation was proposed, and its outcome is unknown.
    Unknown(String),
}

impl Application for OpenraftKv {
    const NAME: &'static str = "openraft";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = Event;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        server::serve(*self, host)
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        client::run(host)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Hosted<Self>>>> {
        monitors::all()
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::CANDIDATE, Role::FOLLOWER, server::LEARNER, Role::MEMBER]
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        vec![
            DrawnSetting::count("snapshot-every", 3..=200),
            DrawnSetting::count("keep-entries", 0..=20),
            DrawnSetting::count("batch", 4..=300),
            DrawnSetting::switch("change-voters"),
            DrawnSetting::switch("elections"),
            DrawnSetting::span("operate-every", Duration::from_millis(200)..=Duration::from_secs(3)),
        ]
    }

    fn check_cluster(&self, _cluster: &Cluster) -> Result<(), String> {
        nonzero_counts(&[("snapshot-every", self.snapshot_every), ("batch", self.batch)])
            .and(nonzero_spans(&[("operate-every", self.operate_every)]))
            .map_err(|error| error.to_string())
    }

    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(Duration::from_secs(8))
    }

    fn bugs() -> &'static [Bug] {
        OpenraftBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = OpenraftBug::named(bug);
        self.bug.is_some()
    }
}

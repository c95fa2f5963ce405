//! A sharded key-value store over gRPC: each key belongs to one server, and clients retry until they get a reply.
//!
//! ```text
//!  c0 ── Swap { token: (id of c0, 7), … } ──▶ owner of the key: journal, sync, apply ──✗ the reply is lost
//!  c0 ── Swap { token: (id of c0, 7), … } ──▶ known token: the same reply, and the change is not applied again
//! ```
//!
//! Tokens give exactly-once semantics, as in RIFL (Lee et al., *Implementing Linearizability at Large Scale and Low Latency*, SOSP 2015).
//! A token contains the client's id and a number, and is stored in the journal with the change.

mod bugs;
mod client;
pub mod messages;
mod server;
mod store;

use serde::{Deserialize, Serialize};
use stormglass_core::bug::Bug;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Duration;
use stormglass_engine_driver::{Application, BoxError, ClientHost, ServerHost};

pub use bugs::TonicBug;

/// The code that tonic generates from the description of the service.
#[allow(missing_docs, unreachable_pub, clippy::all, clippy::needless_pass_by_value, reason = "generated")]
mod generated {
    include!(concat!(env!("OUT_DIR"), "/stormglass.kv.KeyValue.rs"));
}

/// The service and its clients, with their settings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct TonicKv {
    #[serde(skip)]
    bug: Option<TonicBug>,
}

/// The port of the servers.
const PORT: u16 = 50_051;

/// The index of the server that owns a key.
fn owner_of(key: u64, servers: usize) -> usize {
    (key % servers as u64) as usize
}

impl Application for TonicKv {
    const NAME: &'static str = "tonic";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = String;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        server::serve(self.bug, host)
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        client::run(host)
    }

    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(Duration::from_secs(5))
    }

    fn bugs() -> &'static [Bug] {
        TonicBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = TonicBug::named(bug);
        self.bug.is_some()
    }
}

//! A key-value store over HTTP, built with axum: the first server is the primary for all changes, the others are replicas for reads.
//!
//! ```text
//!  PUT /kv/3 ──▶ n1: journal, sync, apply, reply      GET /kv/3 ──▶ n2: ask n1 for its log length ──▶ wait until caught up, reply
//!                  └────── GET /log/17 ◀── n2, n3: replicas, always slightly behind
//! ```
//!
//! The service uses only axum, hyper, tokio and serde, like any other. The only part of the harness that it uses is the disk.

mod bugs;
mod client;
mod server;
mod store;

use serde::{Deserialize, Serialize};
use stormglass_core::bug::Bug;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Duration;
use stormglass_engine_driver::{Application, BoxError, ClientHost, ServerHost};

pub use bugs::AxumBug;

/// The service and its clients, with their settings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct AxumKv {
    #[serde(skip)]
    bug: Option<AxumBug>,
}

/// The port of the servers.
const PORT: u16 = 80;

impl Application for AxumKv {
    const NAME: &'static str = "axum";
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
        AxumBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = AxumBug::named(bug);
        self.bug.is_some()
    }
}

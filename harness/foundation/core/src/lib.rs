//! The contract between Stormglass and a system under test, and the basic types that all crates share.
//!
//! A system under test is a set of *sans-IO* state machines. It implements three traits:
//!
//! - [`System`](system::System) names the types of the system and creates nodes and clients.
//! - [`Node`](system::Node) is a server. It reacts to messages, timers and completed syncs.
//! - [`Client`](system::Client) executes the operations of the workload: it sends requests and reports outcomes.
//!
//! Nodes and clients do no I/O themselves. They use the [`Context`](context::Context) of each step to read clocks, draw random
//! numbers, send messages, set timers and write to disk.
//!
//! # Example: a complete system
//!
//! ```
//! use std::fmt;
//! use serde::{Deserialize, Serialize};
//! use stormglass_core::prelude::*;
//!
//! /// One server counts pings. The fields of this type are the settings of the system.
//! #[derive(Clone, Serialize, Deserialize, Debug)]
//! struct PingPong { timeout: Duration }
//!
//! #[derive(Clone, Debug, Serialize, Deserialize)]
//! enum Message { Ping { request: u64 }, Pong { request: u64, count: u64 } }
//!
//! /// The operation that clients invoke.
//! #[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
//! struct Ping;
//! /// The result of the operation.
//! #[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
//! struct Count(u64);
//! # impl fmt::Display for Ping { fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.write_str("ping") } }
//! # impl fmt::Display for Count { fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { self.0.fmt(f) } }
//!
//! #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
//! enum Timer { Timeout }
//!
//! /// The count is in memory: it is lost when the server restarts. To keep it, write it to `cx.disk()`.
//! #[derive(Clone, Debug)]
//! struct Server { count: u64 }
//!
//! impl Node<PingPong> for Server {
//!     fn on_start(&mut self, _cx: &mut Context<'_, PingPong>) {}
//!     fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, PingPong>) {
//!         if let Message::Ping { request } = message {
//!             self.count += 1;
//!             cx.emit(self.count);
//!             cx.send(from, Message::Pong { request, count: self.count });
//!         }
//!     }
//!     fn on_timer(&mut self, _timer: Timer, _cx: &mut Context<'_, PingPong>) {}
//! }
//!
//! #[derive(Clone, Debug)]
//! struct Pinger { server: NodeId, timeout: Duration, request: u64, open: bool }
//!
//! impl Client<PingPong> for Pinger {
//!     fn on_invoke(&mut self, _op: Ping, cx: &mut Context<'_, PingPong>) {
//!         self.request += 1;
//!         self.open = true;
//!         cx.send(self.server, Message::Ping { request: self.request });
//!         cx.set_timer(Timer::Timeout, self.timeout);
//!     }
//!     fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, PingPong>) {
//!         match message {
//!             // Responses can be late or duplicated. Only the first response to the open request counts.
//!             Message::Pong { request, count } if self.open && request == self.request => {
//!                 self.open = false;
//!                 cx.cancel_timer(Timer::Timeout);
//!                 cx.complete(Outcome::Ok(Count(count)));
//!             }
//!             _ => {}
//!         }
//!     }
//!     fn on_timer(&mut self, _timer: Timer, cx: &mut Context<'_, PingPong>) {
//!         self.open = false;
//!         cx.complete(Outcome::Info("timed out".into())); // unknown: the server may have counted the ping
//!     }
//! }
//!
//! impl System for PingPong {
//!     const NAME: &'static str = "ping-pong";
//!     type Node = Server;
//!     type Client = Pinger;
//!     type Message = Message;
//!     type Timer = Timer;
//!     type Event = u64;
//!     type Op = Ping;
//!     type Ret = Count;
//!     fn node(&self, _id: NodeId, _cluster: &Cluster) -> Server { Server { count: 0 } }
//!     fn client(&self, _id: ClientId, cluster: &Cluster) -> Pinger {
//!         Pinger { server: cluster.nodes()[0], timeout: self.timeout, request: 0, open: false }
//!     }
//! }
//!
//! // An engine normally calls these methods. Here is one step by hand.
//! let system = PingPong { timeout: Duration::from_secs(1) };
//! let cluster = Cluster::dense(1, 1);
//! let mut server = system.node(NodeId(1), &cluster);
//! let (mut disk, mut effects) = (Disk::new(), Vec::new());
//! let clock = LocalClock::new();
//! let draws = Draws::new(CausalId::root(Seed(1), Purpose::Node), Purpose::Node);
//! let mut cx = Context::new(Time::ZERO, &clock, draws, &mut disk, &mut effects);
//! server.on_message(ClientId(0).into(), Message::Ping { request: 1 }, &mut cx);
//! assert!(matches!(&effects[..], [Effect::Emit(1), Effect::Send { message: Message::Pong { count: 1, .. }, .. }]));
//! ```
//!
//! # Modules
//!
//! | to | read |
//! |---|---|
//! | write a system | [`system`], [`context`], [`disk`], [`clock`], [`cluster`], [`id`], [`cost`], [`settings`] |
//! | use time and randomness | [`time`], [`random`] |
//! | reuse common parts | [`sorted`] and [`numbered`] (maps and sets), [`op`] (operations), [`retry`] (backoff), [`journal`] and [`durable_counters`] (storage) |
//! | check a run | [`history`], [`trace`], [`monitor`], [`verdict`], [`coverage`], [`evidence`], [`counts`], [`reach`], [`tolerance`] |
//! | measure a run | [`figure`], [`metric`], [`milestone`] |
//! | plant bugs | [`bug`] |
//!
//! This crate does not depend on engines, scenarios or checkers, and it does not read or write files.

pub mod operating_system;
pub mod system;
pub mod facts;

pub mod context;
#[doc(hidden)]
pub mod commons;
pub mod change;
pub mod cost;
pub mod clock;
pub mod disk;
pub mod cluster;
pub mod id;
pub mod time;
pub mod random;
pub mod retry;
pub mod settings;
mod settling;
pub mod sorted;
pub mod numbered;
mod nearly_sorted;
pub mod journal;
pub mod durable_counters;
pub mod history;
pub mod trace;
pub mod monitor;
pub mod verdict;
pub mod coverage;
pub mod evidence;
pub mod finding;
pub mod counts;
pub mod reach;
pub mod real;
pub mod tolerance;
pub mod excuse;
pub mod figure;
pub mod metric;
pub mod milestone;
pub mod op;
pub mod bug;
#[cfg(feature = "schema")]
mod schema;
#[doc(hidden)]
pub mod check_facts;
#[doc(hidden)]
pub mod cargo_layout;
#[doc(hidden)]
pub mod control_groups;
#[doc(hidden)]
pub mod network;
#[doc(hidden)]
pub mod platform;

/// Everything that a typical system needs: `use stormglass_core::prelude::*;`.
pub mod prelude {
    pub use crate::bug::Bug;

    pub use crate::clock::LocalClock;
    pub use crate::cluster::Cluster;
    pub use crate::context::{Context, Effect};
    pub use crate::cost;
    pub use crate::disk::{Disk, DiskError, FileId, SyncId};
    pub use crate::figure::Figure;
    pub use crate::history::{History, Outcome};
    pub use crate::id::{Address, ClientId, NodeId, ProcessId};
    pub use crate::metric::Metric;
    pub use crate::monitor::{Monitor, View};
    pub use crate::random::{CausalId, Draws, Purpose, Ratio, Seed};
    pub use crate::settings::{DrawnSetting, SettingsError};
    pub use crate::system::{Awaited, Client, Node, Role, System};
    pub use crate::time::{Duration, Skew, Time};
    pub use crate::verdict::{Verdict, Violation};
}

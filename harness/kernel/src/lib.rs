//! The simulator: runs a plan with one event queue, one virtual clock and one thread.
//!
//! ```text
//!            ┌─────────────────────── World ───────────────────────┐
//!  Plan ──▶  │ schedule ──▶ step of a host ──▶ effects ──▶ network │ ──▶ history, digest, trace
//!            │    ▲                                          │     │
//!            │    └──────────────────────────────────────────┘     │ ◀── monitors check each step
//!            └─────────────────────────────────────────────────────┘
//! ```
//!
//! The kernel never reads a real clock and never starts a thread. After its buffers have grown, it allocates no memory per message.
//! It knows nothing of checkers, files and terminals.
//!
//! Other engines use the same world through [`ExternalWorld`]: they decide when each host runs, and transmit the messages.
//!
//! # Stepping through a run
//!
//! [`Kernel`] runs a whole plan with the system's monitors. A [`World`] can also be paused, inspected and copied.
//!
//! ```
//! # use std::fmt;
//! use std::sync::Arc;
//!
//! use serde::{Deserialize, Serialize};
//! use stormglass_core::prelude::*;
//! use stormglass_kernel::World;
//! use stormglass_plan::engine::Tracing;
//! use stormglass_plan::fault::{Fault, Pause, Target};
//! use stormglass_plan::plan::{Plan, PlannedFault};
//!
//! /// Each node has a counter that it increments every 100 ms. There are no messages and no operations.
//! #[derive(Clone)]
//! struct Ticking;
//! #[derive(Clone, Debug, Default)]
//! struct Ticker { ticks: u64 }
//! #[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
//! struct Nothing;
//! # impl fmt::Display for Nothing { fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.write_str("nothing") } }
//!
//! const PERIOD: Duration = Duration::from_millis(100);
//!
//! impl Node<Ticking> for Ticker {
//!     fn on_start(&mut self, cx: &mut Context<'_, Ticking>) { cx.set_timer((), PERIOD); }
//!     fn on_message(&mut self, _from: Address, _message: Nothing, _cx: &mut Context<'_, Ticking>) {}
//!     fn on_timer(&mut self, _timer: (), cx: &mut Context<'_, Ticking>) {
//!         self.ticks += 1;
//!         cx.set_timer((), PERIOD);
//!     }
//! }
//! impl Client<Ticking> for Ticker {
//!     fn on_invoke(&mut self, _op: Nothing, cx: &mut Context<'_, Ticking>) { cx.complete(Outcome::Ok(Nothing)); }
//!     fn on_message(&mut self, _from: Address, _message: Nothing, _cx: &mut Context<'_, Ticking>) {}
//! }
//! impl System for Ticking {
//!     const NAME: &'static str = "ticking";
//!     type Node = Ticker;
//!     type Client = Ticker;
//!     type Message = Nothing;
//!     type Timer = ();
//!     type Event = ();
//!     type Op = Nothing;
//!     type Ret = Nothing;
//!     fn node(&self, _id: NodeId, _cluster: &Cluster) -> Ticker { Ticker::default() }
//!     fn client(&self, _id: ClientId, _cluster: &Cluster) -> Ticker { Ticker::default() }
//! }
//!
//! // Three nodes run for ten seconds. n2 is paused from 2 s to 4 s.
//! let second = |n| Time::ZERO + Duration::from_secs(n);
//! let pause = Fault::Pause(Pause { target: Target::Nodes(vec![NodeId(2)]) });
//! let plan = Plan {
//!     faults: vec![PlannedFault { id: 0, at: second(2), until: second(4), operations: 0, inject: pause }],
//!     ..Plan::quiet("ticking", Cluster::dense(3, 0), Duration::from_secs(10), Seed(1))
//! };
//!
//! let mut world = World::new(Ticking, Arc::new(plan), Tracing::Off);
//! world.run_until(second(3));
//! let ticks = |world: &World<Ticking>, node| world.node(NodeId(node)).map(|node| node.ticks);
//! assert_eq!((ticks(&world, 1), ticks(&world, 2)), (Some(30), Some(20)));
//!
//! // A copy continues exactly like the original.
//! let mut copy = world.clone();
//! world.run_until(second(10));
//! copy.run_until(second(10));
//! assert_eq!(world.digest(), copy.digest());
//! assert_eq!((ticks(&world, 1), ticks(&world, 2)), (Some(100), Some(81)));
//! ```

mod kernel;
mod monitored_run;
mod monitors;
mod external_world;
mod world;
mod schedule;
mod planned_events;
mod confinement;
mod queue;
mod hosts;
mod timers;
mod network;
mod encoding;
mod injected_faults;
mod role_changes;
mod operator;
mod triggers;
mod node_events;
mod message_kind;
mod ledger;
mod digest;
mod trace_buffer;
mod causes;
mod compiled_once;
mod user_values;
mod compat;

pub use compat::root::*;
pub use external_world::{ByteFate, ExternalWorld, OutgoingMessage};
pub use kernel::Kernel;
pub use monitored_run::MonitoredRun;
pub use network::Reset;
pub use triggers::Answer;
pub use world::{FileSnapshot, HostSnapshot, HostStatus, World};

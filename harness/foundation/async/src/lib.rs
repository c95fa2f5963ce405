//! Nodes and clients as async functions, with the same [`Context`](stormglass_core::context::Context) as state machines.
//!
//! Sequential code, such as a coordinator or a client, is easiest to read as an async function. [`AsyncProcess`] runs such a function as a node or a
//! client. It polls the function for every message, timer and completed sync, and then polls the woken tasks in order. No choice is random, so the same seed
//! gives the same run. An async node can crash, restart and pause like any other, but its state cannot be copied.
//!
//! ```
//! # use std::fmt;
//! # use std::sync::Arc;
//! use serde::{Deserialize, Serialize};
//! use stormglass_async::{AsyncContext, AsyncProcess};
//! use stormglass_core::prelude::*;
//! # use stormglass_kernel::World;
//! # use stormglass_plan::engine::Tracing;
//! # use stormglass_plan::plan::{Plan, PlannedOperation};
//! # use stormglass_plan::problem::Problem;
//! # use stormglass_plan::workload::{Operations, Schedule, Workload};
//!
//! #[derive(Clone)]
//! struct Counting;
//! #[derive(Clone, Debug, Serialize, Deserialize)]
//! enum Message { Add, Sum(u64) }
//! # #[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
//! # struct Add;
//! # #[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
//! # struct Sum(u64);
//! # impl fmt::Display for Add { fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.write_str("add") } }
//! # impl Operations for Add {
//! #     const WORKLOAD: &'static str = "custom";
//! #     fn draw(_: &Workload, _: &mut Schedule<'_, Add>) -> Result<(), Problem> { Ok(()) }
//! #     fn kind(&self) -> &'static str { "add" }
//! # }
//! # impl fmt::Display for Sum { fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { self.0.fmt(f) } }
//!
//! /// The whole server. Each sum is on disk before the reply.
//! async fn server(cx: AsyncContext<Counting>) {
//!     let file = cx.disk(|disk| disk.open("sum")).expect("a new disk has room");
//!     let mut sum = cx.disk(|disk| disk.len(file));
//!     loop {
//!         let (from, _) = cx.recv().await;
//!         sum += 1;
//!         cx.disk(|disk| disk.append(file, b"+")).expect("the disk has room");
//!         if cx.sync(file).await.is_ok() && cx.sync_directory().await.is_ok() {
//!             cx.send(from, Message::Sum(sum));
//!         }
//!     }
//! }
//!
//! /// The whole client.
//! async fn client(cx: AsyncContext<Counting>, server: NodeId) {
//!     loop {
//!         let Add = cx.next_operation().await;
//!         cx.send(server, Message::Add);
//!         match cx.timeout(Duration::from_millis(200), cx.recv()).await {
//!             Ok((_, Message::Sum(sum))) => cx.complete(Outcome::Ok(Sum(sum))),
//!             _ => cx.complete(Outcome::Info("no reply in time".into())),
//!         }
//!     }
//! }
//!
//! impl System for Counting {
//!     const NAME: &'static str = "counting";
//!     const COPIES: bool = false;
//!     type Node = AsyncProcess<Counting>;
//!     type Client = AsyncProcess<Counting>;
//!     type Message = Message;
//!     type Timer = (); // one timer is enough for all sleeps
//!     type Event = ();
//!     type Op = Add;
//!     type Ret = Sum;
//!     fn node(&self, _id: NodeId, _cluster: &Cluster) -> AsyncProcess<Counting> { AsyncProcess::new((), server) }
//!     fn client(&self, _id: ClientId, cluster: &Cluster) -> AsyncProcess<Counting> {
//!         let first = cluster.nodes()[0];
//!         AsyncProcess::new((), move |cx| client(cx, first))
//!     }
//! }
//! # let second = |n| Time::ZERO + Duration::from_secs(n);
//! # let asked = |id| PlannedOperation { id, at: second(1), client: ClientId(0), op: Add.into() };
//! # let quiet = Plan::quiet("counting", Cluster::dense(1, 1), Duration::from_secs(3), Seed(1));
//! # let plan = Plan { operations: (0..3).map(asked).collect(), ..quiet };
//! # let mut world = World::new(Counting, Arc::new(plan), Tracing::Off);
//! # world.run_until(second(3));
//! # let told: Vec<_> = world.history().operations().iter().map(|operation| operation.outcome.ok().cloned()).collect();
//! # assert_eq!(told, [Some(Sum(1)), Some(Sum(2)), Some(Sum(3))]);
//! ```
//!
//! Use [`select!`], [`race`] and [`AsyncContext::timeout`] to wait for several things at once. They are cancel safe. [`AsyncContext::spawn`] starts a task.
//! Channels, locks and combinators of other crates work too, if they need no runtime. The `select!` macros of tokio and futures draw from a generator that no
//! seed controls, so use `biased;` or `select_biased!`.
//!
//! Computing takes no virtual time, so a task that only yields would stop the clock. Therefore the fifth sleep of zero in one step lasts a
//! millisecond, and tasks that have woken each other a thousand times in one step continue a millisecond later.
//!
//! [`blocking()`] runs code that is not async, such as a storage engine, on the disk of the node.
//!
//! This crate does not depend on any engine.
//!
//! # Design
//!
//! **An async node is polled by its inputs.** The same protocol has the same digest, whether it is
//! written as a function or as a state machine.

mod process;
mod context;
mod tasks;
mod spawn;
mod sleep;
mod race;
mod journal;
pub mod records;
mod blocking;

#[doc(hidden)]
pub use blocking::Progress;
pub use blocking::{Cursor, File, Io, blocking};
pub use context::AsyncContext;
#[doc(hidden)]
pub use context::Shown;
pub use journal::Journal;
pub use process::AsyncProcess;
pub use race::{Either, Race, race};
pub use sleep::{Elapsed, Sleep, Timeout};
pub use spawn::JoinHandle;
#[doc(hidden)]
pub use tasks::Wakers;

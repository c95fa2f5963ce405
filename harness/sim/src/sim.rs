//! A test made of async functions and assertions.
//!
//! ```
//! # use stormglass_sim as stormglass;
//! let mut sim = stormglass::Sim::<u64>::new();
//! let server = sim.node(async |cx| {
//!     loop {
//!         let (from, number) = cx.recv().await;
//!         cx.reply(from, number + 1);
//!     }
//! });
//! sim.client(async move |cx, round| assert_eq!(cx.call(server, round).await, round + 1));
//! sim.run();
//! ```
//!
//! [`Sim`] collects the functions, and each of them gets a [`Context`]. With a [`Script`], the test decides when faults begin and end.
//!
//! # Doubts
//!
//! A test fails as undecided in these cases, and prints the line that would accept each of them:
//!
//! | doubt | meaning |
//! |---|---|
//! | `no run reached: n1 answers a call of c0` | The node was called, but never answered this client in time in any seed. Calls from all nodes count together, and so do all calls to one client. |
//! | `no run reached: n1 receives a message` | The node waited for a message or was sent one, but never read one in any seed. |
//! | `in most runs, the clients are done before the faults begin` | The faults begin after a second, or about ten rounds. One client that uses the network later settles this. |
//! | `no run reached: a client waits for an answer` | The test calls `require_answers`, but no client ever calls or receives. |
//! | `n1 no longer answered c0 in time` | The node answered before the faults, and not at the end of a run, although the client kept asking and no other node took its place. |
//! | `the monitor … got events until the faults, and none at the end` | The test has no client, and its nodes may wait for ever. |
//!
//! # Required answers
//!
//! After the faults, the nodes have five seconds to recover, and the run ends two seconds later. A round still succeeds if `cx.timeout` cancels its call, so
//! the check `keeps-answering` watches for a dead server. It is violated if a client keeps asking, with `cx.call` or with `cx.send` and `cx.recv`, and gets nothing after the faults. If
//! silence is expected, for example when a standby waits for a lock, add `sim.scenario(|it| it.checks(["-keeps-answering"]))`. The check has these limits:
//!
//! - It watches only clients, so it misses a dead backup if its primary answers without it.
//! - Any message ends a silence, also a reply that comes after its timeout. So a server that has become too slow, or a dead one beside a living one,
//!   only makes the test undecided. To require timely answers, leave out the timeout, or use a workload.
//! - It skips seeds whose network loses messages even without a fault.
//! - It judges a client only if the client sends a request in the first 0.75 seconds after the recovery time. A later request might not be answered before
//!   the run ends.
//!
//! # Failures and kept plans
//!
//! - The function of a node must not return, because that node would ignore all messages. If its work is done, end it with `std::future::pending::<()>().await`.
//! - The printed commands name the test after its thread, so do not call `sim.run()` on another thread. Add the features with which you ran `cargo test`.
//! - A minimized plan may use another seed than the run that failed.
//! - The folder of a kept plan has the name of its test, so rename both together. `STORMGLASS_SEED` skips the kept plans.
//! - A plan identifies nodes and clients by their order, so add new clients last. After you add or remove a node, change `cluster` in the plan too.
//! - `#[should_panic(expected = "VIOLATED")]` accepts a violation of any check, whereas [`Sim::expect_violation`] names one. Neither accepts `UNDECIDED`, or `INVALID`, which
//!   marks a run that left the simulation or did not repeat.
//!
//! A test with a workload has no `keeps-answering`, because its clients report their failures. Its runs continue for twice the recovery time after the faults, so that
//! a final read that never returns counts as stuck.

mod answers;
mod builder;
mod conditions;
mod context;
mod doubts;
mod dropouts;
mod envelope;
mod events;
mod exposure;
mod repeating;

mod returns;
mod round;
mod script;
mod slow_rounds;
mod standstill;
mod system;

pub use builder::Sim;
pub use context::Context;
pub use envelope::{Message, Sender};
pub use round::Round;
pub use script::{ActiveFault, HeldMessage, Members, Script, StoppedDisk};
pub use system::{SimSystem, Value};

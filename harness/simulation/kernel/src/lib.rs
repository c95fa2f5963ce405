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
//!     faults: vec![PlannedFault::new(0, second(2), second(4), pause)],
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
//!
//! # Design
//!
//! **A step returns a list of effects.** A node's step writes down what it wants: send, write, sync, set a timer. The engine executes the effects in order. A crash in the middle of a
//! step executes only the first part of the list.
//!
//! *Rejected*: effects that happen during the step. A crash could then only fall between steps.
//!
//! **Observing does not change a run.** An effect's id, which keys its delay and all later draws, counts the earlier effects of its step without the emitted events. So does
//! the position of a crash. The kernel reads a node's role after each of its steps, and takes one step at a time from its inbox, whether or not the node has emitted anything.
//! This does not hold for systems with an operating system, whose events come from the model.
//!
//! **One event queue, one clock, one thread.** A run is a plain value: it can be copied, forked and compared. Parallelism comes from running many seeds at once.
//!
//! **The event queue is a timing wheel with sorted slots.** A heap holds the far future. The order is exact, and inserting an event costs about as much as in a hash table. The width of the slots
//! changes only the speed.
//!
//! **A timer is one event, however often it is reset.** Postponing a timer changes only its deadline. If its event comes up before that deadline, the kernel queues it again.
//!
//! **Rare faults cost nothing while they are absent.** Links without faults take one draw per message. Pending crashes and slow hosts share one counter. A disk without faults skips all checks.
//!
//! **A busy client delays its next operations.** Operations whose phase is over are dropped, so that there is no traffic in the idle phase: some systems stall only then.
//!
//! **A restarted client remembers nothing.** Clients of replicated systems therefore number their operations from their monotonic clock.
//!
//! **A run that hangs ends the process.** It shares its thread with the sweep, and a thread cannot be stopped. Commands and tests print its seed after a minute of real time, and exit with 3 after two.
//!
//! **Work has no event of its own.** Nodes report how long their steps take (`Context::work`), and most are free again before the next input arrives. The end of work is an event only
//! if something waits for it. The fault `slow` reports how much longer inputs really waited.
//!
//! **An operating system outlives its process.** The TCP of a host answers with resets after its process was killed, and it acknowledges segments while the process is paused. So with
//! `System::OPERATING_SYSTEM` the kernel keeps the node in both cases, and tells it what has happened. For targets, monitors and measures, a killed node
//! is down. The setting is a constant, so other systems do not compile this code.
//!
//! *Rejected*: a second host for the operating system. Targets, links and regions would all need to know about it.
//!
//! **A killed process finishes its step.** The surviving TCP would send again what the crash has cut off. A power loss still falls between two effects. Timers do not count as
//! effects there, because they belong to the model and not to the program.
//!
//! **A monitor can stop a run at a limit.** A program can loop forever or use too much memory. The monitor that sees this reports `unknown` for the check `limits`. The run stops, and only the
//! verdicts of monitors so far count. Such a run has no digest, because the moment can depend on real time.
//!
//! **A fault on the next leader waits for it.** It begins when a node becomes leader. A plan cannot contain that time, because it is known only during the run.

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
mod exchanges;
mod points;
mod listing;
mod connections;
mod script;
mod message_kind;
mod ledger;
mod digest;
mod trace_buffer;
mod causes;
mod disk_notes;
mod compiled_once;
mod user_values;

pub use exchanges::Answer;
pub use external_world::{ByteFate, ExternalWorld, OutgoingMessage};
#[doc(hidden)]
pub use injected_faults::Preempted;
pub use kernel::Kernel;
pub use monitored_run::MonitoredRun;
pub use network::Reset;
pub use script::STEP_MARK;
#[doc(hidden)]
pub use trace_buffer::Tap;
pub use world::director::{Director, Held};
pub use world::script::Steps;
pub use world::{FileSnapshot, HostSnapshot, HostStatus, World};

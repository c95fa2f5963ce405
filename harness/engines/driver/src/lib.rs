//! Shared code of all engines that have their own scheduler, clock and sockets.
//!
//! ```text
//!  Plan ──▶ HostDriver (shared by the tasks of an engine) ◀── drive(lane): one task for each host, one for the nemesis
//!             ▲                  │
//!             └─ receive(bytes) ─┴─▶ bytes to send        the engine's sockets connect the two
//! ```
//!
//! An engine adapter binds sockets, spawns tasks, and kills and restarts hosts. Faults, the network and disks are simulated by the
//! [`ExternalWorld`], so a fault has the same meaning on every engine. This crate opens no socket and reads no clock.
//!
//! # Design
//!
//! **The fault model is the same code on every engine.** Loss, delay, cuts, pauses, clocks, disks, crashes and the budget come from the kernel. Another engine schedules the hosts, carries
//! the bytes and provides the time. So it tests scheduling, transport, encoding and time a second time, but not the faults themselves.
//!
//! **The engines are a workspace of their own.** `--cfg madsim` would rebuild everything else. The kernel needs no flag and no tokio.
//!
//! **In real time, only time in which the run had a processor counts.** On real sockets the clock counts at most 20 ms between two readings, and stops while a timer is overdue. Time in which the machine had no processor for a run does not happen in
//! that run, so checks of recovery mean the same on a busy machine.
//!
//! **Conformance compares verdicts and effects.** For each kind of fault and each planted bug of Raft, every engine must agree with the kernel, or a written reason explains the difference.
//!
//! **An ordinary program has a node in the simulation.** `Hosted<A>` is a `System` whose nodes store operations and completed syncs until the program reads them. Operations, history, crashes, disks and clocks need no
//! second form.
//!
//! **turmoil holds every link, and the plan releases each segment.** turmoil's own latency and partitions differ from the plan's. A lost segment is sent again after a timeout that doubles, as TCP
//! would. A held link can neither deliver a segment twice nor corrupt it, so these faults are rejected with an error.
//!
//! **Sockets and files have tokio's signatures.** They find their host through the current tokio runtime. Tests compile one source against tokio and against them, and compare the results.
//! What is not simulated is left out, so that the compiler reports it. `ToSocketAddrs` is turmoil's trait, which released signatures name.
//! A file operation of a crashed host never completes, because no real program sees an error after its machine has lost power.
//!
//! **An application chooses its network.** Applications send and store addresses as text. Every reserved range has longer addresses than 10.0.0.1, and lengths decide what limited bandwidth and
//! torn writes do. A new default would change saved plans, so only generated crates and applications that ask for it use 198.18.0.0.
//!
//! **Pages and blame repeat the run with a probe.** Only the kernel can pause and copy a run. turmoil instead takes a `Probe`, which reads states between steps, or changes the random choices from a given time.
//! That is slow, so minimizing does not look for the decisive event there. An engine without probes, such as madsim, has a page from its trace alone.
//! On turmoil, each attempt to send a packet is a message. Its cause is not recorded, because the engine
//! cannot see which input a task has reacted to.
//!
//! **madsim has two transports.** With datagrams messages can overtake each other, but take at least two milliseconds. With connections they arrive when the plan says, and cost less
//! in a small cluster. In a large one, the connections between all pairs of nodes cost more than they save.
//!
//! **A simulated service is the first node of its cluster.** As a node, the service can be the target of faults. madsim's etcd forgets everything when it dies, so a proxy writes its state to the host's disk before each answer leaves.
//!
//! **An engine exists for all systems or for one.** A program can have its own engine, by implementing `EngineFor<S>`. A minimized plan keeps the engine on which it failed.
//!
//! **A panic of the tested program ends its run where it happens.** Engines swallow panics, wrap them or abort a task. A panic hook reports host and time first.
//! turmoil makes tokio shut down at a panic, and that shutdown can abort. POSIX keeps a process alive while its handler of SIGABRT runs, so the handler
//! delivers the verdict and parks the thread (`threads/src/aborts.rs`). Only runs that would abort are leaked.
//!
//! *Rejected*: blocking the thread in the panic hook. That holds a lock that the test harness needs at its end.
//!
//! *Rejected*: interrupting the shutdown from a task's destructor. That depends on how tokio drops tasks, which has changed between its releases.
//!
//! **An application is compiled in its own crate.** Async functions are compiled in each crate that runs them. So applications export `systems()`, and tests use only these trait objects.

mod clock;
mod background;
mod application;
mod hosted;
mod host;
mod shown;
mod disk;
mod shared_run;
mod encoding;
mod host_driver;
mod thread;

pub use application::{Application, BoxError, TEST_NETWORK};
pub use background::run_with_background;
pub use clock::{Clock, STARTUP_TIME};
pub use disk::HostDisk;
pub use encoding::{decode, encode};
pub use host::{ClientHost, Host, ServerHost};
pub use host_driver::HostDriver;
pub use hosted::{ClientInbox, HostEvent, Hosted, Never, ServerInbox};
pub use shared_run::{SharedRun, ip};
pub use stormglass_kernel::{ByteFate, ExternalWorld, OutgoingMessage, Reset};
pub use thread::{REAL_TIME_LIMIT, RunFn, ThreadExit, run_on_own_thread, run_with_exit};

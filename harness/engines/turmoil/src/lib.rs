//! Runs a plan's nodes and clients on turmoil. Each host has its own tokio runtime, which turmoil advances in steps of a millisecond.
//!
//! Every host has an address and a UDP socket. A crash drops its runtime, and a restart creates a new one. The driver simulates the network and all
//! faults, as for every engine. turmoil adds a time resolution of one millisecond, and a random order of hosts in each step.
//!
//! Ordinary tokio applications run on this engine too; see [`TurmoilHosts`]. They open their own connections, and the plan's network decides when
//! each segment arrives. The features `http` and `grpc` provide servers and clients for axum and tonic.
//!
//! [`net`], [`fs`] and [`task`] replace tokio's modules with these names. On Linux, the clocks of `std` are virtual and random numbers follow the
//! seed, and a run fails if it uses a real socket, writes a real file or starts a thread: see [`Real`](stormglass_core::real::Real).
//!
//! # The page and blame of an application
//!
//! The state of a host shows the values that it has passed to `host.show` and not dropped, printed with `Debug`. They are read at the end of each millisecond in which the
//! host has an event on the page. A mutex that is held then shows `<locked>`, and a millisecond that ends in a panic has no state. `Debug` runs outside of the
//! host, so it must not read a clock. If it changes the run, the page leaves out all states and says so.
//!
//! The page and `blame` name the faults that a failure needs, and the moment from which it was inevitable. Each attempt repeats the
//! run from its beginning, so a run of several seconds may need `blame --effort more`. The attempts vary the network, the disks and new calls of `host.draws()`.
//! They do not vary `select!`, `thread_rng` or a generator that the host already has, so a failure that depends on these can wrongly look inevitable.
//!
//! # Panics in an application
//!
//! A panic in any task violates the check `panic`, even if the program catches it. The run ends, and the next seed runs. An error returned by `serve`
//! or `client` violates the same check.
//!
//! Destructors run when a host crashes and when the run ends. Their panics are violations too, unless a destructor tried to use the disk, which is
//! gone by then.
//!
//! If a destructor panics while another panic unwinds, Rust prints `aborting` and aborts. tokio can cause that too, when it drops connected tasks
//! after a panic. On Unix, only the thread of that run stops: the run is a violation with its first panic, and the next seed runs. The memory of
//! such a run is never freed, so run many failing seeds with `fleet`.

mod current;
pub mod fs;
#[cfg(feature = "grpc")]
pub mod grpc;
mod host;
#[cfg(feature = "http")]
pub mod http;
mod hosted;
mod journal;
mod machine;
pub mod net;
mod packet_text;
mod packets;
mod panics;
pub mod prelude;
mod run;
mod seeding;
pub mod task;

use std::sync::Arc;
use std::time::Duration;

use stormglass_core::system::System;
use stormglass_engine_driver::{REAL_TIME_LIMIT, run_with_exit};
use stormglass_plan::engine::{Engine, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;

pub use hosted::TurmoilHosts;
pub use journal::Journal;

/// The engine.
#[derive(Clone, Copy, Debug, Default)]
pub struct Turmoil;

impl Turmoil {
    /// Runs a plan, and gives up after `time_limit` of real time, because code that never yields never ends.
    ///
    /// # Panics
    /// If the system panics.
    pub fn run_within<S: System>(
        &self,
        time_limit: Duration,
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
    ) -> Run<S::Op, S::Ret> {
        Turmoil::run_on_own_thread(time_limit, system, plan, tracing, Probe::default())
    }

    fn run_on_own_thread<S: System>(
        time_limit: Duration,
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
        probe: Probe,
    ) -> Run<S::Op, S::Ret> {
        run_with_exit(Self::NAME, system, plan, tracing, time_limit, |system, plan, tracing, _| {
            run::run(system, plan, tracing, probe)
        })
    }
}

impl Engine for Turmoil {
    const NAME: &'static str = "turmoil";
    const PROBES: bool = true;

    fn lacks(&self, _kind: Kind) -> Option<&'static str> {
        None
    }

    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        self.run_within(REAL_TIME_LIMIT, system, plan, tracing)
    }

    fn run_probed<S: System>(
        &self,
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
        probe: Probe,
    ) -> Run<S::Op, S::Ret> {
        Turmoil::run_on_own_thread(REAL_TIME_LIMIT, system, plan, tracing, probe)
    }
}

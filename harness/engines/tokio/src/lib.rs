//! Runs a plan's nodes and clients on tokio, over real sockets on the loopback interface, in real time.
//!
//! All hosts run on one thread, each with its own UDP socket. The driver simulates the network and all faults, as for every engine: it is the proxy
//! between the hosts. A crash stops a host's tasks and closes its socket. The same seed gives the same plan, but not the same run, because timing
//! depends on the machine. While the operating system suspends the run, the plan's clock stops.

mod clock;
mod host;
mod run;

use std::sync::Arc;
use std::time::Duration;

use stormglass_core::system::System;
use stormglass_engine_driver::{REAL_TIME_LIMIT, run_on_own_thread};
use stormglass_plan::engine::{Engine, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;

/// The engine.
#[derive(Clone, Copy, Debug, Default)]
pub struct Tokio;

impl Tokio {
    /// Runs a plan, and gives up when it takes `time_limit` longer than its virtual time, because code that never yields never ends.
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
        // This engine runs in real time.
        let time_limit = time_limit + Duration::from_nanos(plan.timeline.end.as_nanos());
        run_on_own_thread(Self::NAME, system, plan, tracing, time_limit, run::run)
    }
}

impl Engine for Tokio {
    const NAME: &'static str = "tokio";
    const REPEATS: bool = false;

    fn lacks(&self, _kind: Kind) -> Option<&'static str> {
        None
    }

    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        self.run_within(REAL_TIME_LIMIT, system, plan, tracing)
    }
}

//! The kernel as an engine.

use std::sync::Arc;

use stormglass_core::system::System;
use stormglass_plan::engine::{Engine, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_threads::outside::{Real, on_fresh_thread};

use crate::monitored_run::MonitoredRun;

/// The default engine: a deterministic simulator with one event queue, one virtual clock and one thread.
#[derive(Clone, Copy, Debug, Default)]
pub struct Kernel;

impl Engine for Kernel {
    const NAME: &'static str = "kernel";

    fn lacks(&self, _kind: Kind) -> Option<&'static str> {
        None
    }

    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        let run = || MonitoredRun::new(system, plan, tracing).finish();
        if system.allows(Real::Randomness) { run() } else { on_fresh_thread(run) }
    }
}

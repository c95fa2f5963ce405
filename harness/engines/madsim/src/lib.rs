//! Runs a plan's nodes and clients on madsim, which provides the executor, the clock and the sockets.
//!
//! Every host is a madsim node with its own address and endpoint. A crash kills the node, and a restart starts it again. The driver simulates the
//! network and all faults, as for every engine. madsim adds a random choice among ready tasks, 50 to 100 ns for every poll, and the delay of its
//! sockets.
//!
//! [`Madsim`] sends datagrams. Each send and each receive takes at least a millisecond, so every message takes at least two, and messages can be
//! reordered. [`MadsimConnections`] uses connections, like madsim's TCP. Messages arrive when the plan says, except for the one or two milliseconds
//! that it takes to open a connection. A run of Raft costs two thirds as much.
//!
//! A host receives at most 4,000 datagrams in a virtual second, or 1,000 messages on each connection. Further messages wait.

#[cfg(madsim)]
mod host;
#[cfg(madsim)]
mod run;
#[cfg(madsim)]
mod runtime;
#[cfg(madsim)]
mod transport;
mod hosted;

use std::sync::Arc;
use std::time::Duration;

use stormglass_core::system::System;
use stormglass_engine_driver::{REAL_TIME_LIMIT, RunFn, run_on_own_thread};
use stormglass_plan::engine::{Engine, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;

pub use hosted::MadsimHosts;

/// The engine that sends datagrams.
#[derive(Clone, Copy, Debug, Default)]
pub struct Madsim;

/// The engine that uses connections.
#[derive(Clone, Copy, Debug, Default)]
pub struct MadsimConnections;

impl Madsim {
    /// Runs a plan, and gives up after `time_limit` of real time, because code that never yields never ends.
    ///
    /// # Panics
    /// If the crate was built without `--cfg madsim`, or if the system panics.
    pub fn run_within<S: System>(
        &self,
        time_limit: Duration,
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
    ) -> Run<S::Op, S::Ret> {
        run_with_limit(Self::NAME, datagrams, time_limit, system, plan, tracing)
    }
}

impl Engine for Madsim {
    const NAME: &'static str = "madsim";

    fn lacks(&self, _kind: Kind) -> Option<&'static str> {
        None
    }

    fn unavailable(&self) -> Option<&'static str> {
        missing_flag()
    }

    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        self.run_within(REAL_TIME_LIMIT, system, plan, tracing)
    }
}

impl Engine for MadsimConnections {
    const NAME: &'static str = "madsim-connections";

    fn lacks(&self, _kind: Kind) -> Option<&'static str> {
        None
    }

    fn unavailable(&self) -> Option<&'static str> {
        missing_flag()
    }

    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        run_with_limit(Self::NAME, connections, REAL_TIME_LIMIT, system, plan, tracing)
    }
}

fn run_with_limit<S: System>(
    engine: &'static str,
    work: RunFn<S>,
    time_limit: Duration,
    system: &S,
    plan: &Arc<Plan>,
    tracing: Tracing,
) -> Run<S::Op, S::Ret> {
    if let Some(why) = missing_flag() {
        panic!("{engine} cannot run {}: {why}", plan.scenario);
    }
    run_on_own_thread(engine, system, plan, tracing, time_limit, work)
}

const fn missing_flag() -> Option<&'static str> {
    #[cfg(madsim)]
    return None;
    #[cfg(not(madsim))]
    return Some(
        "it was built without `--cfg madsim`: the environment variable RUSTFLAGS, or another .cargo/config.toml, overrides \
         harness/engines/.cargo/config.toml; add the flag there, or build inside harness/engines",
    );
}

#[cfg(madsim)]
fn datagrams<S: System>(system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
    run::run(system, plan, tracing, transport::TransportKind::Datagrams)
}

#[cfg(madsim)]
fn connections<S: System>(system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
    run::run(system, plan, tracing, transport::TransportKind::Connections)
}

#[cfg(not(madsim))]
use unavailable as datagrams;
#[cfg(not(madsim))]
use unavailable as connections;

#[cfg(not(madsim))]
fn unavailable<S: System>(_system: &S, plan: &Arc<Plan>, _tracing: Tracing) -> Run<S::Op, S::Ret> {
    unreachable!("{} was rejected before", plan.scenario)
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use super::*;

    /// `just engines-without-flags` builds the crate without its flag.
    #[test]
    fn without_its_flag_the_engine_rejects_every_run_with_a_reason() {
        let why = Madsim.unavailable().expect("the flag is missing");
        assert!(why.contains("built without `--cfg madsim`") && why.contains("RUSTFLAGS"), "{why}");
    }
}

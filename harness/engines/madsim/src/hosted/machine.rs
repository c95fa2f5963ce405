//! Keeps an application on madsim from the real machine. madsim itself simulates the clocks of `std`, and random numbers.

use std::cell::OnceCell;
use std::panic::catch_unwind;

use madsim::task::NodeId;
use stormglass_core::clock::LocalClock;
use stormglass_core::cluster::Cluster;
use stormglass_core::id::Address;
use stormglass_core::time::Time;
use stormglass_engine_driver::{Application, Clock as _};
use stormglass_threads::outside::{Machine, Real};

use crate::host::MadsimClock;

/// The machine of the host whose task is running.
pub(super) struct HostMachine<'r, A> {
    pub(super) application: &'r A,
    pub(super) cluster: &'r Cluster,
    /// The clock, and madsim's node of each host, once the run has started.
    pub(super) started: OnceCell<(MadsimClock, Vec<NodeId>)>,
}

impl<A: Application> Machine for HostMachine<'_, A> {
    fn allows(&self, real: Real) -> bool {
        self.application.allows(real)
    }

    fn address(&self) -> Option<Address> {
        let (_, nodes) = self.started.get().filter(|_| !std::thread::panicking())?;
        // This panics outside of tasks, and madsim has no other way to ask.
        let node = catch_unwind(madsim::plugin::node).ok()?;
        Some(self.cluster.address_at(nodes.iter().position(|&other| other == node)?))
    }

    fn clocks(&self) -> (Time, Time) {
        let started = self.started.get().filter(|_| madsim::time::TimeHandle::try_current().is_some());
        let now = started.map_or(Time::ZERO, |(clock, _)| clock.now());
        (now, LocalClock::new().wall(now))
    }
}

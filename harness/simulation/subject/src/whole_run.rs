//! A finished run with its types, for judges and measurements that need more than the history.

use stormglass_availability::Down;
use stormglass_core::cluster::Cluster;
use stormglass_core::excuse::Disturbance;
use stormglass_core::figure::Figure;
use stormglass_core::history::History;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::plan::Plan;

/// Everything that is known about a run when it has ended.
pub struct WholeRun<'r, S: System> {
    /// The system with its settings.
    pub system: &'r S,
    /// The plan.
    pub plan: &'r Plan,
    /// The nodes and clients with their regions.
    pub cluster: &'r Cluster,
    /// What clients observed.
    pub history: &'r History<S::Op, S::Ret>,
    /// The faults that began, in order.
    pub injected_faults: &'r [InjectedFault],
    /// When nodes were down.
    pub downs: &'r [Down],
    /// The figures of the monitors. Judges also see all other figures.
    pub figures: &'r [Figure],
    /// The time of the last event.
    pub ended: Time,
}

impl<S: System> WholeRun<'_, S> {
    /// The faults that had a target, in order, with what they did.
    #[must_use]
    pub fn disturbances(&self) -> Vec<Disturbance> {
        let hit = self.injected_faults.iter().filter(|injected| !injected.on.is_empty());
        hit.map(|injected| self.plan.disturbance(injected)).collect()
    }
}

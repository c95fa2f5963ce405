//! What a fault of a plan does to a system, in the terms in which systems state their fault model.

use stormglass_core::excuse::Disturbance;
use stormglass_core::monitor::KnownFault;
use stormglass_core::time::Duration;

use crate::engine::InjectedFault;
use crate::fault::Fault;
use crate::plan::{Network, Plan};
use crate::topology::Topology;

impl Plan {
    /// A fault of this plan that has begun, with what it has done so far. A cut that has lost no message is harmless, and a limit of the
    /// bandwidth that has lost none is a delay.
    #[must_use]
    pub fn disturbance(&self, injected: &InjectedFault) -> Disturbance {
        let (inject, cluster) = (&self.faults[injected.fault].inject, &self.cluster);
        let latency = &|| longest_latency(&self.network, self.topology.as_ref());
        let milder = inject.impact_without_losses(&injected.effect).filter(|_| injected.effect.dropped == 0);
        let nodes = injected.on.iter().filter_map(|&host| cluster.nodes().get(host).copied()).collect();
        let fault = KnownFault { kind: inject.name(), at: injected.at, until: injected.until, nodes };
        let disturbance =
            Disturbance::new(fault, milder.unwrap_or_else(|| inject.impact(latency)), inject.harms());
        match inject.unlimited() {
            Fault::Delay(delay) => disturbance.delaying(delay.rate),
            _ => disturbance,
        }
    }
}

/// The longest time that a message takes without faults.
pub(crate) fn longest_latency(network: &Network, topology: Option<&Topology>) -> Duration {
    let Some(topology) = topology else { return network.link.latency.longest() };
    let count = topology.regions.len();
    let between = (0..count * count).filter_map(|pair| topology.between(pair / count, pair % count));
    between.fold(topology.between_zones, Duration::max)
}

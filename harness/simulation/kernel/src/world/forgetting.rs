//! The fault `forget`: which connections it takes, and what becomes of their packets.

use stormglass_core::network::Flow;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::System;
use stormglass_core::trace::DropReason;
use stormglass_plan::fault::Forget;

use super::World;
use super::effects::Step;
use crate::network::Reset;

impl<S: System> World<S> {
    /// Forgets each connection on these links that is idle at all its ends. Each one is an effect of the fault, even if it is never used again.
    pub(super) fn forget(&mut self, links: &Reset, fault: &Forget) {
        let Some(os) = S::OPERATING_SYSTEM else { return };
        let is_idle = |end: Flow| {
            end.idle.is_some_and(|it| it >= fault.idle)
                && end.probes_after.is_none_or(|it| it >= fault.timeout)
        };
        let mut found = SortedMap::new();
        for (host, node) in self.hosts.nodes().iter().enumerate() {
            let now = self.hosts.elapsed(host, self.now());
            for (peer, end) in node.iter().flat_map(|node| os.flows(node, now)) {
                if peer.node().is_some() && links.affects(host, self.index_of(peer) as usize) {
                    found.insert(end.id, is_idle(end) && found.get(&end.id) != Some(&false));
                }
            }
        }
        for (&flow, _) in found.iter().filter(|(_, is_idle)| **is_idle) {
            self.faults.effect(links.fault).dropped += u64::from(self.network.forget(flow, links.fault));
        }
    }

    /// Loses a message if its connection is forgotten. Returns whether it is.
    pub(super) fn loses_forgotten(
        &mut self,
        step: &Step,
        id: CausalId,
        to: u32,
        message: &S::Message,
    ) -> bool {
        let flow = S::OPERATING_SYSTEM.and_then(|os| os.flow_of(message));
        let Some(fault) = flow.and_then(|flow| self.network.forgotten_by(flow)) else { return false };
        self.count_dropped(fault, 1);
        self.record_drop(step.address, to, id, step.id, DropReason::Forgotten);
        true
    }
}

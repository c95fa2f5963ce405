//! What monitors see of the world.

use stormglass_core::clock::LocalClock;
use stormglass_core::cluster::Cluster;
use stormglass_core::disk::Disk;
use stormglass_core::excuse::Disturbance;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{KnownFault, View};
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::tolerance::Impact;

use super::World;

#[deny(clippy::missing_trait_methods)]
impl<S: System> View<S> for World<S> {
    fn cluster(&self) -> &Cluster {
        &self.plan.cluster
    }

    fn node(&self, id: NodeId) -> Option<&S::Node> {
        self.hosts.nodes()[self.plan.cluster.index_of(id.into())?].as_ref()
    }

    fn disk(&self, id: NodeId) -> &Disk {
        self.hosts.disk(self.index_of(id.into()) as usize)
    }

    fn clock(&self, id: NodeId) -> Option<&LocalClock> {
        Some(self.hosts.clock(self.plan.cluster.index_of(id.into())?))
    }

    fn faults(&self) -> Vec<KnownFault> {
        faults_of(self.disturbances())
    }

    fn impacts(&self) -> Vec<Impact> {
        impacts_of(&self.disturbances())
    }

    fn disturbances(&self) -> Vec<Disturbance> {
        let mut faults = self.faults.known(&self.plan, &self.network);
        if let Some(operator) = self.operator() {
            operator.add_restarts(&mut faults);
        }
        faults
    }

    fn is_damaged(&self, id: NodeId) -> bool {
        self.faults.damaged().contains(&(self.index_of(id.into()) as usize))
    }

    fn loses_messages(&self) -> bool {
        let (network, _) = self.plan.conditions_at(self.now());
        !network.link.loss.is_zero() || network.links.iter().any(|directed| !directed.link.loss.is_zero())
    }

    fn calm_since(&self) -> Option<Time> {
        let restarted =
            self.operator().and_then(|operator| operator.restarts.last()).map(|restart| restart.at);
        Some(self.faults.calm_since()?.max(restarted.unwrap_or_default()))
    }
}

fn faults_of(disturbances: Vec<Disturbance>) -> Vec<KnownFault> {
    disturbances.into_iter().map(|it| it.fault).collect()
}

fn impacts_of(disturbances: &[Disturbance]) -> Vec<Impact> {
    disturbances.iter().map(|it| it.impact).collect()
}

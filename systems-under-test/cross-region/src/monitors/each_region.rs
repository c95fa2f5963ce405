//! A monitor of Raft for each region. The regions are known only when the run has begun.

use std::rc::Rc;

use stormglass_core::coverage::Coverage;
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;

use crate::Regions;

/// Copies of a monitor, each of which sees one region as the whole cluster.
#[derive(Clone)]
pub struct EachRegion<S: System> {
    original: Box<dyn Monitor<S>>,
    regions: Rc<dyn Fn(&Cluster) -> Regions>,
    copies: Vec<(Cluster, Box<dyn Monitor<S>>)>,
}

impl<S: System> EachRegion<S> {
    /// Copies `original` for each of these groups of nodes.
    pub fn new(original: Box<dyn Monitor<S>>, regions: Rc<dyn Fn(&Cluster) -> Regions>) -> EachRegion<S> {
        EachRegion { original, regions, copies: Vec::new() }
    }
}

impl<S: System> Monitor<S> for EachRegion<S> {
    fn name(&self) -> &'static str {
        self.original.name()
    }

    fn about(&self) -> &'static str {
        self.original.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        if self.copies.is_empty() {
            let regions = (self.regions)(world.cluster());
            for region in 0..regions.count() {
                self.copies.push((Cluster::new(regions.nodes(region).to_vec(), 0), self.original.clone()));
            }
        }
        for (cluster, monitor) in &mut self.copies {
            for &member in cluster.nodes() {
                if member == node {
                    return monitor.on_event(at, node, event, &OneRegion { cluster, world });
                }
            }
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        let verdicts = self
            .copies
            .iter_mut()
            .map(|(cluster, monitor)| monitor.on_end(at, &OneRegion { cluster, world }));
        verdicts.fold(Verdict::Ok, Verdict::and)
    }

    fn coverage(&self) -> Option<Coverage> {
        let copies = self.copies.iter().filter_map(|(_, monitor)| monitor.coverage());
        Some(copies.fold(self.original.coverage()?, Coverage::plus))
    }
}

struct OneRegion<'a, S: System> {
    cluster: &'a Cluster,
    world: &'a dyn View<S>,
}

impl<S: System> View<S> for OneRegion<'_, S> {
    fn cluster(&self) -> &Cluster {
        self.cluster
    }

    fn node(&self, id: NodeId) -> Option<&S::Node> {
        self.world.node(id)
    }

    fn disk(&self, id: NodeId) -> &Disk {
        self.world.disk(id)
    }

    fn faults(&self) -> Vec<KnownFault> {
        self.world.faults()
    }

    fn calm_since(&self) -> Option<Time> {
        self.world.calm_since()
    }
}

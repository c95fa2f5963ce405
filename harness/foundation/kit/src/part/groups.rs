//! A copy of the monitors of a part for each group of nodes that runs it.

use std::rc::Rc;

use stormglass_core::clock::LocalClock;
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Disturbance;
use stormglass_core::history::Retractions;
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;

use crate::{Embeds, Part};

type Monitors<S> = Vec<Box<dyn Monitor<S>>>;
type NodesOfGroups = dyn Fn(&Cluster) -> Vec<Vec<NodeId>>;

/// Groups of any nodes, each of which runs a part by itself.
#[derive(Clone)]
pub struct Groups(Rc<NodesOfGroups>);

impl Groups {
    /// The groups that this function finds in the cluster of a run. A node is in at most one of them.
    pub fn new(nodes: impl Fn(&Cluster) -> Vec<Vec<NodeId>> + 'static) -> Groups {
        Groups(Rc::new(nodes))
    }

    /// Gives each group its own copy of the monitors of the part `P`. Create them for [`Group::ALL`](crate::Group::ALL): a copy sees its group as
    /// the whole cluster.
    #[must_use]
    pub fn each<P: Part, S: Embeds<P>>(&self, monitors: Monitors<S>) -> Monitors<S> {
        monitors.into_iter().map(|monitor| self.copy(monitor, |event| S::event_of(event).is_some())).collect()
    }

    /// The same for one monitor, which gets the events that it `reads`. For the forwards of older names.
    #[doc(hidden)]
    pub fn copy<S: System>(
        &self,
        original: Box<dyn Monitor<S>>,
        reads: impl Fn(&S::Event) -> bool + Clone + 'static,
    ) -> Box<dyn Monitor<S>> {
        Box::new(EachGroup {
            original,
            reads,
            groups: self.clone(),
            copies: Vec::new(),
            group_of: Vec::new(),
        })
    }
}

#[derive(Clone)]
struct EachGroup<S: System, F> {
    original: Box<dyn Monitor<S>>,
    reads: F,
    groups: Groups,
    /// The groups are known only when the run has begun.
    copies: Vec<(Cluster, Box<dyn Monitor<S>>)>,
    /// The index of the group of each node, in the order of the cluster.
    group_of: Vec<Option<usize>>,
}

impl<S: System, F> EachGroup<S, F> {
    #[cold]
    fn begin(&mut self, cluster: &Cluster) {
        let groups = (self.groups.0)(cluster);
        for nodes in &groups {
            let members = cluster.nodes().iter().copied().filter(|node| nodes.contains(node));
            self.copies.push((Cluster::new(members, 0), self.original.clone()));
        }
        let group_of = |node| groups.iter().position(|nodes| nodes.contains(node));
        self.group_of = cluster.nodes().iter().map(group_of).collect();
    }

    /// Calls the copy that sees this node.
    #[inline(never)]
    fn check(
        &mut self,
        node: NodeId,
        world: &dyn View<S>,
        call: impl FnOnce(&mut dyn Monitor<S>, &dyn View<S>) -> Verdict,
    ) -> Verdict {
        let cluster = world.cluster();
        if self.group_of.is_empty() {
            self.begin(cluster);
        }
        let Some(index) = cluster.index_of(node.into()).and_then(|node| self.group_of[node]) else {
            return Verdict::Ok;
        };
        let (group, monitor) = &mut self.copies[index];
        call(&mut **monitor, &OneGroup { group, world })
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System, F: Fn(&S::Event) -> bool + Clone + 'static> Monitor<S> for EachGroup<S, F> {
    fn name(&self) -> &'static str {
        self.original.name()
    }

    fn about(&self) -> &'static str {
        self.original.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        if !(self.reads)(event) {
            return Verdict::Ok;
        }
        self.check(node, world, move |monitor, view| monitor.on_event(at, node, event, view))
    }

    fn reads(&self, event: &S::Event) -> bool {
        (self.reads)(event) && self.original.reads(event)
    }

    /// A client belongs to no group, so every copy gets its events.
    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &S::Event,
        world: &dyn View<S>,
    ) -> Verdict {
        if self.group_of.is_empty() {
            self.begin(world.cluster());
        }
        let copies = self.copies.iter_mut();
        let verdicts = copies
            .map(|(group, monitor)| monitor.on_client_event(at, client, event, &OneGroup { group, world }));
        verdicts.fold(Verdict::Ok, Verdict::and)
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<S>) -> Verdict {
        self.check(node, world, |monitor, view| monitor.on_crash(at, node, view))
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        let verdicts =
            self.copies.iter_mut().map(|(group, monitor)| monitor.on_end(at, &OneGroup { group, world }));
        verdicts.fold(Verdict::Ok, Verdict::and)
    }

    fn add_counts(&self, counts: &mut Counts) {
        self.copies.iter().for_each(|(_, monitor)| monitor.add_counts(counts));
    }

    fn figures(&self) -> Vec<Figure> {
        self.copies.iter().flat_map(|(_, monitor)| monitor.figures()).collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        let copies = self.copies.iter().filter_map(|(_, monitor)| monitor.coverage());
        Some(copies.fold(self.original.coverage()?, Coverage::plus))
    }

    fn retractions(&self) -> Option<Retractions> {
        let copies = self.copies.iter().filter_map(|(_, monitor)| monitor.retractions());
        Some(copies.fold(self.original.retractions()?, Retractions::and))
    }
}

struct OneGroup<'a, S: System> {
    group: &'a Cluster,
    world: &'a dyn View<S>,
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> View<S> for OneGroup<'_, S> {
    fn cluster(&self) -> &Cluster {
        self.group
    }

    fn node(&self, id: NodeId) -> Option<&S::Node> {
        self.world.node(id)
    }

    fn disk(&self, id: NodeId) -> &Disk {
        self.world.disk(id)
    }

    fn clock(&self, id: NodeId) -> Option<&LocalClock> {
        self.world.clock(id)
    }

    fn faults(&self) -> Vec<KnownFault> {
        self.world.faults()
    }

    fn impacts(&self) -> Vec<Impact> {
        self.world.impacts()
    }

    fn disturbances(&self) -> Vec<Disturbance> {
        self.world.disturbances()
    }

    fn is_damaged(&self, id: NodeId) -> bool {
        self.world.is_damaged(id)
    }

    fn loses_messages(&self) -> bool {
        self.world.loses_messages()
    }

    fn calm_since(&self) -> Option<Time> {
        self.world.calm_since()
    }
}

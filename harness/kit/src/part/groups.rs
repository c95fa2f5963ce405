//! One check for all groups of a system that run the same part.

use std::rc::Rc;

use stormglass_core::coverage::Coverage;
use stormglass_core::history::Retractions;
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;

use crate::{Embeds, Part};

type Monitors<S> = Vec<Box<dyn Monitor<S>>>;
type NodesOfGroups = dyn Fn(&Cluster) -> Vec<Vec<NodeId>>;

/// Groups of any nodes, each of which runs a part by itself.
#[derive(Clone)]
pub struct Groups(Rc<NodesOfGroups>);

impl Groups {
    /// The groups that this function finds in the cluster of a run. It may name a node of a group twice.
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
        monitor: Box<dyn Monitor<S>>,
        reads: fn(&S::Event) -> bool,
    ) -> Box<dyn Monitor<S>> {
        Box::new(Merged { monitors: vec![(None, monitor)], unknown_groups: Some(self.clone()), reads })
    }
}

/// Merges monitors with equal names, so that a system with several groups lists and reports each check once.
#[must_use]
pub fn merge_monitors<S: System>(mut monitors: Vec<Box<dyn Monitor<S>>>) -> Vec<Box<dyn Monitor<S>>> {
    let mut merged: Monitors<S> = Vec::new();
    while let Some(name) = monitors.first().map(|first| first.name()) {
        let (same, others): (Monitors<S>, _) = monitors.into_iter().partition(|it| it.name() == name);
        monitors = others;
        if same.len() == 1 {
            merged.extend(same);
        } else {
            let monitors = same.into_iter().map(|monitor| (None, monitor)).collect();
            merged.push(Box::new(Merged { monitors, unknown_groups: None, reads: |_| true }));
        }
    }
    merged
}

/// Monitors with the same name.
#[derive(Clone)]
struct Merged<S: System> {
    /// Each has its group, unless it sees the whole cluster.
    monitors: Vec<(Option<Cluster>, Box<dyn Monitor<S>>)>,
    /// The nodes of groups are known only when the run has begun. Until then, there is one monitor for all of them.
    unknown_groups: Option<Groups>,
    reads: fn(&S::Event) -> bool,
}

impl<S: System> Merged<S> {
    /// Calls the monitors that see this node, or all of them. Returns the worst verdict.
    #[inline]
    fn check(
        &mut self,
        node: Option<NodeId>,
        world: &dyn View<S>,
        call: impl Fn(&mut dyn Monitor<S>, &dyn View<S>) -> Verdict,
    ) -> Verdict {
        if let Some(groups) = self.unknown_groups.take() {
            self.copy_for(&groups, world.cluster());
        }
        let mut worst = Verdict::Ok;
        for (group, monitor) in &mut self.monitors {
            let verdict = match group {
                None => call(&mut **monitor, world),
                Some(group) if node.is_some_and(|node| !group.nodes().contains(&node)) => continue,
                Some(group) => call(&mut **monitor, &OneGroup { group, world }),
            };
            if !verdict.is_ok() {
                worst = worst.and(verdict);
            }
        }
        worst
    }

    fn copy_for(&mut self, groups: &Groups, cluster: &Cluster) {
        let copy = |nodes: &Vec<NodeId>| {
            let members = cluster.nodes().iter().copied().filter(|node| nodes.contains(node));
            (Some(Cluster::new(members, 0)), self.monitors[0].1.clone())
        };
        // Without any group, an empty one keeps the name of the check.
        let groups = Some(groups.0(cluster)).filter(|groups| !groups.is_empty());
        self.monitors = groups.unwrap_or_else(|| vec![Vec::new()]).iter().map(copy).collect();
    }
}

impl<S: System> Monitor<S> for Merged<S> {
    fn name(&self) -> &'static str {
        self.monitors[0].1.name()
    }

    fn about(&self) -> &'static str {
        self.monitors[0].1.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        if !(self.reads)(event) {
            return Verdict::Ok;
        }
        self.check(Some(node), world, |monitor, view| monitor.on_event(at, node, event, view))
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<S>) -> Verdict {
        self.check(Some(node), world, |monitor, view| monitor.on_crash(at, node, view))
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        self.check(None, world, |monitor, view| monitor.on_end(at, view))
    }

    fn figures(&self) -> Vec<Figure> {
        self.monitors.iter().flat_map(|(_, monitor)| monitor.figures()).collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        self.monitors.iter().filter_map(|(_, monitor)| monitor.coverage()).reduce(Coverage::plus)
    }

    fn retractions(&self) -> Option<Retractions> {
        self.monitors.iter().filter_map(|(_, monitor)| monitor.retractions()).reduce(Retractions::and)
    }
}

struct OneGroup<'a, S: System> {
    group: &'a Cluster,
    world: &'a dyn View<S>,
}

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

    fn faults(&self) -> Vec<KnownFault> {
        self.world.faults()
    }

    fn calm_since(&self) -> Option<Time> {
        self.world.calm_since()
    }
}

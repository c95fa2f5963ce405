//! Monitors of parts. They are written once, and check the part in every system that embeds it.

use std::marker::PhantomData;

use stormglass_core::clock::LocalClock;
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Disturbance;
use stormglass_core::history::Retractions;
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;

use crate::{Embeds, Part};

/// The nodes that run a part together. [`Groups`](crate::Groups) can have any nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Group(Selection);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Selection {
    All,
    First(usize),
    Shard { index: usize, shards: usize },
    Range { region: Option<usize>, skip: usize, count: usize },
    FirstOfEachRegion,
}

impl Group {
    /// All nodes of the cluster.
    pub const ALL: Group = Group(Selection::All);

    /// The first `count` nodes. At least one node of the cluster stays outside the group, unless there is only one.
    #[must_use]
    pub const fn first(count: usize) -> Group {
        Group(Selection::First(count))
    }

    /// One of `shards` groups of about equal size, which together have all nodes. With fewer nodes than shards, the last groups are empty.
    #[must_use]
    pub const fn shard(index: usize, shards: usize) -> Group {
        Group(Selection::Shard { index, shards })
    }

    /// At most `count` nodes after the first `skip`.
    #[must_use]
    pub const fn range(skip: usize, count: usize) -> Group {
        Group(Selection::Range { region: None, skip, count })
    }

    /// All nodes of a region.
    #[must_use]
    pub const fn region(region: usize) -> Group {
        Group::in_region(region, 0, usize::MAX)
    }

    /// At most `count` nodes of a region, after its first `skip`.
    #[must_use]
    pub const fn in_region(region: usize, skip: usize, count: usize) -> Group {
        Group(Selection::Range { region: Some(region), skip, count })
    }

    /// The first node of each region.
    #[must_use]
    pub const fn first_of_each_region() -> Group {
        Group(Selection::FirstOfEachRegion)
    }

    /// The nodes of this group, in ascending order of id.
    #[inline]
    #[must_use]
    pub fn nodes(self, cluster: &Cluster) -> &[NodeId] {
        let nodes = cluster.nodes();
        match self.0 {
            Selection::First(count) => &nodes[..count.min(nodes.len().saturating_sub(1)).max(1)],
            Selection::Shard { index, shards } => {
                let (size, larger) = (nodes.len() / shards, nodes.len() % shards);
                let start = |index: usize| index * size + index.min(larger);
                &nodes[start(index)..start(index + 1)]
            }
            Selection::Range { region, skip, count } => {
                let rest =
                    region.map_or(nodes, |region| cluster.nodes_in(region)).get(skip..).unwrap_or_default();
                &rest[..count.min(rest.len())]
            }
            Selection::FirstOfEachRegion => cluster.first_of_each_region(),
            Selection::All => nodes,
        }
    }

    /// Whether a node is in this group.
    #[inline]
    fn has<S: System>(&self, node: NodeId, world: &dyn View<S>) -> bool {
        matches!(self.0, Selection::All) || self.selects(node, world)
    }

    #[inline(never)]
    fn selects<S: System>(&self, node: NodeId, world: &dyn View<S>) -> bool {
        self.nodes(world.cluster()).contains(&node)
    }
}

/// Read access to all nodes of a group, and to their disks.
pub trait GroupView<P> {
    /// The nodes that run the part, in ascending order of id.
    fn nodes(&self) -> &[NodeId];

    /// The part in a node. `None` while the node is down.
    fn part(&self, id: NodeId) -> Option<&P>;

    /// The disk of a node, also while the node is down.
    fn disk(&self, id: NodeId) -> &Disk;

    /// The folder of the part's files: see [`Embeds::FOLDER`].
    fn folder(&self) -> &'static str;

    /// As [`View::clock`].
    fn clock(&self, _id: NodeId) -> Option<&LocalClock> {
        None
    }

    /// As [`View::faults`].
    fn faults(&self) -> Vec<KnownFault>;

    /// As [`View::disturbances`].
    fn disturbances(&self) -> Vec<Disturbance> {
        self.faults().into_iter().map(|fault| Disturbance::new(fault, Impact::Other, &[])).collect()
    }

    /// Whether a node is up, also if it does not run the part.
    fn is_up(&self, id: NodeId) -> bool {
        self.part(id).is_some()
    }

    /// The name of a node's region, if the cluster has several regions.
    fn region_name(&self, _id: NodeId) -> Option<&str> {
        None
    }

    /// As [`View::calm_since`].
    fn calm_since(&self) -> Option<Time> {
        None
    }
}

/// Checks one invariant of a part. The methods are those of [`Monitor`].
pub trait PartMonitor<P: Part>: Clone + 'static {
    /// The name of the check.
    fn name(&self) -> &'static str;

    /// The invariant in one sentence.
    fn about(&self) -> &'static str;

    /// The part in a node has reported an event.
    fn on_event(&mut self, at: Time, node: NodeId, event: &P::Event, group: &dyn GroupView<P>) -> Verdict;

    /// As [`Monitor::reads`].
    fn reads(&self, _event: &P::Event) -> bool {
        true
    }

    /// A node of the group has crashed.
    fn on_crash(&mut self, _at: Time, _node: NodeId, _group: &dyn GroupView<P>) -> Verdict {
        Verdict::Ok
    }

    /// The run has ended.
    fn on_end(&mut self, _at: Time, _group: &dyn GroupView<P>) -> Verdict {
        Verdict::Ok
    }

    /// What this monitor has measured. Called once: after `on_end`, or after its verdict.
    fn figures(&self) -> Vec<Figure> {
        Vec::new()
    }

    /// As [`Monitor::coverage`].
    fn coverage(&self) -> Option<Coverage> {
        None
    }

    /// As [`Monitor::retractions`].
    fn retractions(&self) -> Option<Retractions> {
        None
    }

    /// Converts this monitor to one of a system that embeds the part.
    fn lift<S: Embeds<P>>(self, group: &Group) -> Box<dyn Monitor<S>> {
        Box::new(Lifted { monitor: self, group: *group, part: PhantomData })
    }
}

/// A monitor of a part, as a monitor of the system.
#[derive(Clone)]
struct Lifted<P, T> {
    monitor: T,
    group: Group,
    part: PhantomData<fn() -> P>,
}

#[deny(clippy::missing_trait_methods)]
impl<S: Embeds<P>, P: Part, T: PartMonitor<P>> Monitor<S> for Lifted<P, T> {
    fn name(&self) -> &'static str {
        self.monitor.name()
    }

    fn about(&self) -> &'static str {
        self.monitor.about()
    }

    #[inline]
    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        match S::event_of(event) {
            Some(event) if self.group.has(node, world) => {
                self.monitor.on_event(at, node, event, &members(&self.group, world))
            }
            _ => Verdict::Ok,
        }
    }

    fn reads(&self, event: &S::Event) -> bool {
        S::event_of(event).is_some_and(|event| self.monitor.reads(event))
    }

    /// A part runs only in nodes.
    fn on_client_event(&mut self, _: Time, _: ClientId, _: &S::Event, _: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<S>) -> Verdict {
        match self.group.has(node, world) {
            true => self.monitor.on_crash(at, node, &members(&self.group, world)),
            false => Verdict::Ok,
        }
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        self.monitor.on_end(at, &members(&self.group, world))
    }

    fn figures(&self) -> Vec<Figure> {
        self.monitor.figures()
    }

    fn add_counts(&self, _: &mut Counts) {}

    fn coverage(&self) -> Option<Coverage> {
        self.monitor.coverage()
    }

    fn retractions(&self) -> Option<Retractions> {
        self.monitor.retractions()
    }
}

/// The nodes of a group in a system.
pub(super) struct Members<'a, S: System, F> {
    pub(super) group: &'a Group,
    pub(super) world: &'a dyn View<S>,
    pub(super) part_of: F,
    pub(super) folder: &'static str,
}

fn members<'a, P: Part, S: Embeds<P>>(group: &'a Group, world: &'a dyn View<S>) -> impl GroupView<P> {
    Members { group, world, part_of: S::part_of, folder: S::FOLDER }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System, P, F: Fn(&S::Node) -> Option<&P>> GroupView<P> for Members<'_, S, F> {
    fn nodes(&self) -> &[NodeId] {
        self.group.nodes(self.world.cluster())
    }

    fn part(&self, id: NodeId) -> Option<&P> {
        (self.part_of)(self.world.node(id)?)
    }

    fn disk(&self, id: NodeId) -> &Disk {
        self.world.disk(id)
    }

    fn folder(&self) -> &'static str {
        self.folder
    }

    fn clock(&self, id: NodeId) -> Option<&LocalClock> {
        self.world.clock(id)
    }

    fn faults(&self) -> Vec<KnownFault> {
        self.world.faults()
    }

    fn disturbances(&self) -> Vec<Disturbance> {
        self.world.disturbances()
    }

    fn is_up(&self, id: NodeId) -> bool {
        self.world.node(id).is_some()
    }

    fn region_name(&self, id: NodeId) -> Option<&str> {
        let cluster = self.world.cluster();
        (cluster.region_count() > 1).then(|| cluster.region_name(cluster.place_of(id.into()).region))
    }

    fn calm_since(&self) -> Option<Time> {
        self.world.calm_since()
    }
}

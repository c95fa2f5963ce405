//! The monitors of the two versions. Each knows only the types of its own version, so it judges a run until it meets a node of the other one.

use stormglass_core::clock::LocalClock;
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Disturbance;
use stormglass_core::history::Retractions;
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;

use super::{Upgrade, Versioned};

type Monitors<S> = Vec<Box<dyn Monitor<S>>>;

pub(super) fn of_both<Old: System, New: System<Op = Old::Op, Ret = Old::Ret>>(
    old: Monitors<Old>,
    new: Monitors<New>,
) -> Monitors<Upgrade<Old, New>> {
    let old =
        old.into_iter().map(|monitor| OfVersion::<Old, Upgrade<Old, New>>::boxed(monitor, old_of, old_of));
    let new =
        new.into_iter().map(|monitor| OfVersion::<New, Upgrade<Old, New>>::boxed(monitor, new_of, new_of));
    stormglass_kit::merge_monitors(old.chain(new).collect())
}

const fn old_of<A, B>(value: &Versioned<A, B>) -> Option<&A> {
    if let Versioned::Old(old) = value { Some(old) } else { None }
}

const fn new_of<A, B>(value: &Versioned<A, B>) -> Option<&B> {
    if let Versioned::New(new) = value { Some(new) } else { None }
}

/// A monitor of the version `S` in the system `U`.
#[derive(Clone)]
struct OfVersion<S: System, U: System> {
    monitor: Box<dyn Monitor<S>>,
    node_of: fn(&U::Node) -> Option<&S::Node>,
    event_of: fn(&U::Event) -> Option<&S::Event>,
    /// Whether a node has run the other version.
    is_mixed: bool,
    /// The events of its own version.
    events: Coverage,
}

impl<S: System, U: System> OfVersion<S, U> {
    fn boxed(
        monitor: Box<dyn Monitor<S>>,
        node_of: fn(&U::Node) -> Option<&S::Node>,
        event_of: fn(&U::Event) -> Option<&S::Event>,
    ) -> Box<dyn Monitor<U>> {
        let events = Coverage::new(Coverage::EVENTS, 0, 0);
        Box::new(OfVersion::<S, U> { monitor, node_of, event_of, is_mixed: false, events })
    }

    fn call(
        &mut self,
        world: &dyn View<U>,
        call: impl FnOnce(&mut dyn Monitor<S>, &dyn View<S>) -> Verdict,
    ) -> Verdict {
        let mut nodes = world.cluster().nodes().iter().filter_map(|&id| world.node(id));
        self.is_mixed = self.is_mixed || nodes.any(|node| (self.node_of)(node).is_none());
        match self.is_mixed {
            true => Verdict::Ok,
            false => call(&mut *self.monitor, &VersionView::<S, U> { world, node_of: self.node_of }),
        }
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System, U: System> Monitor<U> for OfVersion<S, U> {
    fn name(&self) -> &'static str {
        self.monitor.name()
    }

    fn about(&self) -> &'static str {
        self.monitor.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &U::Event, world: &dyn View<U>) -> Verdict {
        let Some(event) = (self.event_of)(event) else { return self.call(world, |_, _| Verdict::Ok) };
        let verdict = self.call(world, |monitor, view| monitor.on_event(at, node, event, view));
        self.events.count(!self.is_mixed);
        verdict
    }

    fn reads(&self, _event: &U::Event) -> bool {
        true
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &U::Event,
        world: &dyn View<U>,
    ) -> Verdict {
        let Some(event) = (self.event_of)(event) else { return Verdict::Ok };
        self.call(world, |monitor, view| monitor.on_client_event(at, client, event, view))
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<U>) -> Verdict {
        self.call(world, |monitor, view| monitor.on_crash(at, node, view))
    }

    fn on_end(&mut self, at: Time, world: &dyn View<U>) -> Verdict {
        self.call(world, |monitor, view| monitor.on_end(at, view))
    }

    fn add_counts(&self, counts: &mut Counts) {
        if !self.is_mixed {
            self.monitor.add_counts(counts);
        }
    }

    fn figures(&self) -> Vec<Figure> {
        if self.is_mixed { Vec::new() } else { self.monitor.figures() }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.events)
    }

    fn retractions(&self) -> Option<Retractions> {
        self.monitor.retractions()
    }
}

struct VersionView<'a, S: System, U: System> {
    world: &'a dyn View<U>,
    node_of: fn(&U::Node) -> Option<&S::Node>,
}

#[deny(clippy::missing_trait_methods)]
impl<S: System, U: System> View<S> for VersionView<'_, S, U> {
    fn cluster(&self) -> &Cluster {
        self.world.cluster()
    }

    fn node(&self, id: NodeId) -> Option<&S::Node> {
        (self.node_of)(self.world.node(id)?)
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

//! The monitors of the wrapped system. They see its nodes and the files on their volumes, not the drives.

use std::cell::OnceCell;

use stormglass_core::clock::LocalClock;
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Disturbance;
use stormglass_core::figure::Figure;
use stormglass_core::history::Retractions;
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;

use super::monitors::{durable_drives, files_on};
use super::{Event, OnVolume, Settings, VolumeEvent};

#[derive(Clone)]
pub(super) struct InnerMonitor<S: System> {
    monitor: Box<dyn Monitor<S>>,
    settings: Settings,
    /// For each node, the files on its drives while its volume is not mounted. They are read when the monitor first asks for them.
    unmounted: Vec<OnceCell<Disk>>,
}

struct InnerView<'a, S: System> {
    world: &'a dyn View<OnVolume<S>>,
    settings: &'a Settings,
    unmounted: &'a [OnceCell<Disk>],
}

impl<S: System> InnerMonitor<S> {
    pub(super) fn new(monitor: Box<dyn Monitor<S>>, settings: Settings) -> Self {
        InnerMonitor { monitor, settings, unmounted: Vec::new() }
    }

    fn call(
        &mut self,
        world: &dyn View<OnVolume<S>>,
        call: impl FnOnce(&mut dyn Monitor<S>, &dyn View<S>) -> Verdict,
    ) -> Verdict {
        if self.unmounted.is_empty() {
            self.unmounted.resize_with(world.cluster().nodes().len(), OnceCell::new);
        }
        call(&mut *self.monitor, &InnerView { world, settings: &self.settings, unmounted: &self.unmounted })
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> Monitor<OnVolume<S>> for InnerMonitor<S> {
    fn name(&self) -> &'static str {
        self.monitor.name()
    }

    fn about(&self) -> &'static str {
        self.monitor.about()
    }

    fn reads(&self, event: &Event<S::Event>) -> bool {
        match event {
            Event::System(event) => self.monitor.reads(event),
            Event::Volume(_) => true,
        }
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<S::Event>,
        world: &dyn View<OnVolume<S>>,
    ) -> Verdict {
        match event {
            Event::System(event) => {
                return self.call(world, |monitor, view| monitor.on_event(at, node, event, view));
            }
            Event::Volume(VolumeEvent::Mounted) => self.unmounted.clear(),
            Event::Volume(_) => {}
        }
        Verdict::Ok
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &Event<S::Event>,
        world: &dyn View<OnVolume<S>>,
    ) -> Verdict {
        let Event::System(event) = event else { return Verdict::Ok };
        self.call(world, |monitor, view| monitor.on_client_event(at, client, event, view))
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<OnVolume<S>>) -> Verdict {
        self.call(world, |monitor, view| monitor.on_crash(at, node, view))
    }

    fn on_end(&mut self, at: Time, world: &dyn View<OnVolume<S>>) -> Verdict {
        self.call(world, |monitor, view| monitor.on_end(at, view))
    }

    fn add_counts(&self, counts: &mut Counts) {
        self.monitor.add_counts(counts);
    }

    fn figures(&self) -> Vec<Figure> {
        self.monitor.figures()
    }

    fn coverage(&self) -> Option<Coverage> {
        self.monitor.coverage()
    }

    fn retractions(&self) -> Option<Retractions> {
        self.monitor.retractions()
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> View<S> for InnerView<'_, S> {
    fn cluster(&self) -> &Cluster {
        self.world.cluster()
    }

    fn node(&self, id: NodeId) -> Option<&S::Node> {
        Some(self.world.node(id)?.mounted()?.0)
    }

    fn disk(&self, id: NodeId) -> &Disk {
        if let Some((_, disk)) = self.world.node(id).and_then(|node| node.mounted()) {
            return disk;
        }
        let index = self.cluster().nodes().binary_search(&id).expect("the node is in the cluster");
        self.unmounted[index].get_or_init(|| {
            files_on(self.settings, &durable_drives(self.settings, self.world.disk(id)))
                .unwrap_or_default()
                .to_disk()
        })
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

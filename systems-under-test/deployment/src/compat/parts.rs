//! The parts and monitors of the closed system.

use stormglass_backup::ObjectStore;
use stormglass_balancing::balancer;
use stormglass_consensus::raft::Raft;
use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Disturbance;
use stormglass_core::history::Retractions;
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;
use stormglass_cross_region::Store;
use stormglass_kit::Embeds;

use super::{Deployment, DeploymentNode, Event, Message, Open, Timer};
use crate::control::Directory;

stormglass_cross_region::embed_raft!(Deployment);

impl Embeds<Store> for Deployment {
    const FOLDER: &'static str = "store/";

    stormglass_kit::embed!(Store: Message::Store, Timer::Store, Event::Store);

    fn part_of(node: &DeploymentNode) -> Option<&Store> {
        node.0.store.as_ref()
    }
}

impl Embeds<Raft<Directory>> for Deployment {
    const FOLDER: &'static str = "directory/";

    stormglass_kit::embed!(Raft<Directory>: Message::Directory, Timer::Directory, Event::Directory);

    fn part_of(node: &DeploymentNode) -> Option<&Raft<Directory>> {
        Some(&node.0.controller.as_ref()?.directory)
    }
}

impl Embeds<ObjectStore> for Deployment {
    const FOLDER: &'static str = "archive/";

    stormglass_kit::embed!(ObjectStore: Message::Backup, Timer::Backup, Event::Backup);

    fn part_of(node: &DeploymentNode) -> Option<&ObjectStore> {
        node.0.backups.objects.as_ref()
    }
}

impl From<balancer::Message> for Message {
    fn from(message: balancer::Message) -> Message {
        Message::Balancing(message)
    }
}

impl From<balancer::Timer> for Timer {
    fn from(timer: balancer::Timer) -> Timer {
        Timer::Balancing(timer)
    }
}

impl From<balancer::Event> for Event {
    fn from(event: balancer::Event) -> Event {
        Event::Balancing(event)
    }
}

#[derive(Clone)]
pub(super) struct ClosedMonitor(pub(super) Box<dyn Monitor<Open>>);

#[deny(clippy::missing_trait_methods)]
impl Monitor<Deployment> for ClosedMonitor {
    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn about(&self) -> &'static str {
        self.0.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        self.0.on_event(at, node, &event.clone().open(), &OpenView(world))
    }

    fn reads(&self, event: &Event) -> bool {
        self.0.reads(&event.clone().open())
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &Event,
        world: &dyn View<Deployment>,
    ) -> Verdict {
        self.0.on_client_event(at, client, &event.clone().open(), &OpenView(world))
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<Deployment>) -> Verdict {
        self.0.on_crash(at, node, &OpenView(world))
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Deployment>) -> Verdict {
        self.0.on_end(at, &OpenView(world))
    }

    fn figures(&self) -> Vec<Figure> {
        self.0.figures()
    }

    fn coverage(&self) -> Option<Coverage> {
        self.0.coverage()
    }

    fn retractions(&self) -> Option<Retractions> {
        self.0.retractions()
    }
}

struct OpenView<'a>(&'a dyn View<Deployment>);

#[deny(clippy::missing_trait_methods)]
impl View<Open> for OpenView<'_> {
    fn cluster(&self) -> &Cluster {
        self.0.cluster()
    }

    fn node(&self, id: NodeId) -> Option<&<Open as System>::Node> {
        Some(&self.0.node(id)?.0)
    }

    fn disk(&self, id: NodeId) -> &Disk {
        self.0.disk(id)
    }

    fn clock(&self, id: NodeId) -> Option<&LocalClock> {
        self.0.clock(id)
    }

    fn faults(&self) -> Vec<KnownFault> {
        self.0.faults()
    }

    fn impacts(&self) -> Vec<Impact> {
        self.0.impacts()
    }

    fn disturbances(&self) -> Vec<Disturbance> {
        self.0.disturbances()
    }

    fn is_damaged(&self, id: NodeId) -> bool {
        self.0.is_damaged(id)
    }

    fn loses_messages(&self) -> bool {
        self.0.loses_messages()
    }

    fn calm_since(&self) -> Option<Time> {
        self.0.calm_since()
    }
}

//! How the messages, timers and events of the parts travel in those of the deployment.

use stormglass_backup::{self as backup, ObjectStore};
use stormglass_balancing::balancer;
use stormglass_consensus::raft::{self, Raft};
use stormglass_cross_region::{Store, StoreEvent, StoreMessage, StoreTimer};
use stormglass_kit::Embeds;

use crate::control::{Change, Directory};
use crate::{Deployment, DeploymentNode, Event, Message, Timer};

stormglass_cross_region::embed_raft!(Deployment);

impl Embeds<Store> for Deployment {
    const FOLDER: &'static str = "store/";

    fn message(message: StoreMessage) -> Message {
        Message::Store(message)
    }

    fn timer(timer: StoreTimer) -> Timer {
        Timer::Store(timer)
    }

    fn event(event: StoreEvent) -> Event {
        Event::Store(event)
    }

    fn event_of(event: &Event) -> Option<&StoreEvent> {
        if let Event::Store(event) = event { Some(event) } else { None }
    }

    fn part_of(node: &DeploymentNode) -> Option<&Store> {
        node.store.as_ref()
    }
}

impl Embeds<Raft<Directory>> for Deployment {
    const FOLDER: &'static str = "directory/";

    fn message(message: raft::Message<Change, u64>) -> Message {
        Message::Directory(message)
    }

    fn timer(timer: raft::Timer) -> Timer {
        Timer::Directory(timer)
    }

    fn event(event: raft::Event) -> Event {
        Event::Directory(event)
    }

    fn event_of(event: &Event) -> Option<&raft::Event> {
        if let Event::Directory(event) = event { Some(event) } else { None }
    }

    fn part_of(node: &DeploymentNode) -> Option<&Raft<Directory>> {
        Some(&node.controller.as_ref()?.directory)
    }
}

impl Embeds<ObjectStore> for Deployment {
    const FOLDER: &'static str = "archive/";

    fn message(message: backup::Message) -> Message {
        Message::Backup(Box::new(message))
    }

    fn timer(timer: backup::Timer) -> Timer {
        Timer::Backup(timer)
    }

    fn event(event: backup::Event) -> Event {
        Event::Backup(Box::new(event))
    }

    fn event_of(event: &Event) -> Option<&backup::Event> {
        if let Event::Backup(event) = event { Some(event) } else { None }
    }

    fn part_of(node: &DeploymentNode) -> Option<&ObjectStore> {
        node.backups.objects.as_ref()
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

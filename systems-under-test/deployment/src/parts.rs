//! How the messages, timers and events of the parts travel in those of the deployment.
//!
//! `docs/reference/systems/deployment.md` says which of their checks run there.

use stormglass_backup::ObjectStore;
use stormglass_balancing::balancer;
use stormglass_consensus::raft::Raft;
use stormglass_cross_region::Store;
use stormglass_kit::Embeds;

use crate::control::Directory;
use crate::event::Event;
use crate::message::{Message, Timer};
use crate::node::DeploymentNode;
use crate::serving::Serving;
use crate::system::Deployment;

stormglass_cross_region::embed_raft!(Deployment);

impl Embeds<Store> for Deployment {
    const FOLDER: &'static str = "store/";

    stormglass_kit::embed!(Store: Message::Store, Timer::Store, Event::Store);

    fn part_of(node: &DeploymentNode) -> Option<&Store> {
        node.store.as_ref()
    }
}

impl Embeds<Raft<Directory>> for Deployment {
    const FOLDER: &'static str = "directory/";

    stormglass_kit::embed!(Raft<Directory>: Message::Directory, Timer::Directory, Event::Directory);

    fn part_of(node: &DeploymentNode) -> Option<&Raft<Directory>> {
        Some(&node.controller.as_ref()?.directory)
    }
}

impl Embeds<ObjectStore> for Deployment {
    const FOLDER: &'static str = "archive/";

    stormglass_kit::embed!(ObjectStore: Message::Backup, Timer::Backup, Event::Backup);

    fn part_of(node: &DeploymentNode) -> Option<&ObjectStore> {
        node.backups.objects.as_ref()
    }
}

impl Embeds<Serving> for Deployment {
    stormglass_kit::embed!(Serving: Message::Balancing, Timer::Balancing, Event::Balancing);

    fn part_of(node: &DeploymentNode) -> Option<&Serving> {
        node.is_on().then_some(&node.serving)
    }
}

// `balancer::Host` needs these three.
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

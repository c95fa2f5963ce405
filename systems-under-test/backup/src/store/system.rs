//! The system `object-store`.

use std::convert::identity;

use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_kit::{Embeds, Setup};

use super::client::DEADLINE;
use super::{ObjectClient, ObjectStore, StoreBug, StoreSettings, conditions};
use crate::host::{Event, Message, Timer};

stormglass_kit::setup! {
    /// An object store on each node. Clients keep each key of their workload in an object, and spread the objects over the stores.
    pub struct ObjectStores {
        settings: StoreSettings,
        bug: StoreBug,
    }
}

/// The timers of the system `object-store`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SystemTimer {
    /// A timer of a store or a connection.
    Store(Timer),
    /// A client gives up.
    Deadline,
}

impl System for ObjectStores {
    const NAME: &'static str = "object-store";
    type Node = ObjectStore;
    type Client = ObjectClient;
    type Message = Message;
    type Timer = SystemTimer;
    type Event = Event;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _id: NodeId, _cluster: &Cluster) -> ObjectStore {
        ObjectStore::new(Setup { settings: self.settings, bug: self.bug })
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> ObjectClient {
        ObjectClient::new(*self, cluster.nodes())
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.drawn_settings()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        vec![
            DrawnSetting::count("page-size", 1..=16),
            DrawnSetting::count("requests-per-second", 300..=3_500),
        ]
    }

    /// Stores serve as soon as they have read their disks. Clients first finish their open operations.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(DEADLINE)
    }

    fn conditions(&self) -> Vec<&'static str> {
        [conditions::of(&self.settings), vec![conditions::OWN_WRITE_FOUND]].concat()
    }

    fn roles() -> &'static [Role] {
        &[ObjectStore::ROLE, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

impl Embeds<ObjectStore> for ObjectStores {
    stormglass_kit::embed!(ObjectStore: identity, SystemTimer::Store);

    fn part_of(node: &ObjectStore) -> Option<&ObjectStore> {
        Some(node)
    }
}

impl Node<ObjectStores> for ObjectStore {
    fn on_start(&mut self, cx: &mut Context<'_, ObjectStores>) {
        ObjectStore::on_start(self, cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, ObjectStores>) {
        ObjectStore::on_message(self, from, message, cx);
    }

    fn on_timer(&mut self, timer: SystemTimer, cx: &mut Context<'_, ObjectStores>) {
        if let SystemTimer::Store(timer) = timer {
            ObjectStore::on_timer(self, timer, cx);
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, ObjectStores>) {
        ObjectStore::on_synced(self, sync, &result, cx);
    }

    fn role(&self) -> Role {
        ObjectStore::role(self)
    }
}

//! The system `object-store`.

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_kit::{Embeds, Setup};

use super::client::DEADLINE;
use super::{ObjectClient, ObjectStore, StoreBug, StoreSettings, conditions};
use crate::host::{Event, Message, Timer};

/// An object store on each node. Clients keep each key of their workload in an object, and spread the objects over the stores.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(try_from = "StoreSettings", into = "StoreSettings")]
pub struct ObjectStores {
    pub(super) settings: StoreSettings,
    pub(super) bug: Option<StoreBug>,
}

/// The timers of the system `object-store`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SystemTimer {
    /// A timer of a store or a connection.
    Store(Timer),
    /// A client gives up.
    Deadline,
}

impl TryFrom<StoreSettings> for ObjectStores {
    type Error = SettingsError;

    fn try_from(settings: StoreSettings) -> Result<ObjectStores, SettingsError> {
        settings.check().map(|()| ObjectStores { settings, bug: None })
    }
}

impl From<ObjectStores> for StoreSettings {
    fn from(system: ObjectStores) -> StoreSettings {
        system.settings
    }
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
        conditions::ALL.to_vec()
    }

    fn roles() -> &'static [Role] {
        &[ObjectStore::ROLE, Role::STOPPED]
    }

    fn bugs() -> &'static [Bug] {
        StoreBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = StoreBug::named(bug);
        self.bug.is_some()
    }
}

impl Embeds<ObjectStore> for ObjectStores {
    fn message(message: Message) -> Message {
        message
    }

    fn timer(timer: Timer) -> SystemTimer {
        SystemTimer::Store(timer)
    }

    fn event(event: Event) -> Event {
        event
    }

    fn event_of(event: &Event) -> Option<&Event> {
        Some(event)
    }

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

//! The system `backup`: its types, the jobs of its nodes, and its budget of faults.

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_kit::{Embeds, Setup};
use stormglass_subject::{SystemUnderTest, lost_kv_writes};

use super::{
    BackupClient, BackupNode, Location, ServiceEvent, ServiceMessage, ServiceTimer, Settings,
    client_recovery, monitors, prediction,
};
use crate::archive::BackupSetup;
use crate::{BackupBug, Event, Message, ObjectStore, Timer, conditions};

/// A key-value service with backups in two locations.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct Backup {
    pub(super) settings: Settings,
    bug: Option<BackupBug>,
}

/// The jobs of the nodes.
#[derive(Clone, Debug)]
pub(super) struct Layout {
    pub(super) servers: Vec<NodeId>,
    pub(super) local: Option<NodeId>,
    pub(super) vault: NodeId,
}

impl Layout {
    pub(super) fn of(cluster: &Cluster) -> Layout {
        let mut servers = cluster.nodes().to_vec();
        let vault = servers.pop().expect("a cluster has nodes");
        let local = (servers.len() >= 3).then(|| servers.remove(1));
        Layout { servers, local, vault }
    }
}

pub(crate) fn subject() -> SystemUnderTest<Backup> {
    SystemUnderTest::unjudged()
        .lost_writes_found_by(lost_kv_writes)
        .measured_by(prediction::recovery_times)
        .reporting(client_recovery::figures)
        .partly_judged_by(client_recovery::CHECK, client_recovery::ABOUT, client_recovery::judge)
}

impl Backup {
    pub(super) const fn setup(&self) -> BackupSetup {
        Setup { settings: self.settings.backups(), bug: self.bug }
    }

    pub(super) fn has(&self, bug: BackupBug) -> bool {
        self.bug == Some(bug)
    }
}

impl TryFrom<Settings> for Backup {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<Backup, SettingsError> {
        settings.check().map(|()| Backup { settings, bug: None })
    }
}

impl From<Backup> for Settings {
    fn from(system: Backup) -> Settings {
        system.settings
    }
}

impl System for Backup {
    const NAME: &'static str = "backup";
    type Node = BackupNode;
    type Client = BackupClient;
    type Message = ServiceMessage;
    type Timer = ServiceTimer;
    type Event = ServiceEvent;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> BackupNode {
        BackupNode::new(*self, id, Layout::of(cluster))
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> BackupClient {
        BackupClient::new(&self.settings, Layout::of(cluster).servers)
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        match (cluster.nodes().len(), self.settings.expendable) {
            (..2, _) => Err("backup needs at least 2 nodes: a server and the vault".to_owned()),
            (..4, Location::Vault) => {
                Err("an expendable vault needs at least 4 nodes, so that there is a local store".to_owned())
            }
            _ => Ok(()),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Backup>>> {
        monitors::all(&self.settings)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        vec![
            DrawnSetting::count("increments-per-base", 1..=8),
            DrawnSetting::count("bases-kept", 1..=3),
            DrawnSetting::count("part-size", 128..=1_024),
            DrawnSetting::count("rpo-writes", 20..=200),
            DrawnSetting::switch("redo"),
        ]
    }

    /// All disks but that of one location.
    fn survives(&self, nodes: usize) -> usize {
        nodes.saturating_sub(1)
    }

    fn survives_loss_of(&self, node: NodeId, cluster: &Cluster) -> bool {
        let layout = Layout::of(cluster);
        match self.settings.expendable {
            Location::Local => node != layout.vault,
            Location::Vault => Some(node) != layout.local,
        }
    }

    /// A standby detects the loss, and needs about a dozen requests to take over. A stopped local store does not matter.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        let Settings { detection, watch_interval, request_timeout, .. } = self.settings;
        Some(detection + watch_interval * 2 + request_timeout * 12)
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::ALL.to_vec()
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, ObjectStore::ROLE, Role::STOPPED]
    }

    fn bugs() -> &'static [Bug] {
        BackupBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = BackupBug::named(bug);
        self.bug.is_some()
    }
}

impl Embeds<ObjectStore> for Backup {
    fn message(message: Message) -> ServiceMessage {
        ServiceMessage::Store(message)
    }

    fn timer(timer: Timer) -> ServiceTimer {
        ServiceTimer::Part(timer)
    }

    fn event(event: Event) -> ServiceEvent {
        ServiceEvent::Part(event)
    }

    fn event_of(event: &ServiceEvent) -> Option<&Event> {
        if let ServiceEvent::Part(event) = event { Some(event) } else { None }
    }

    fn part_of(node: &BackupNode) -> Option<&ObjectStore> {
        node.store()
    }
}

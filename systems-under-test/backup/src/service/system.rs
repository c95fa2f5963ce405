//! The system `backup`: its types, the jobs of its nodes, and its budget of faults.

use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_kit::{Embeds, Setup};
use stormglass_subject::{SystemUnderTest, lost_kv_writes};

use super::{
    BackupClient, BackupNode, Location, ServiceEvent, ServiceMessage, ServiceTimer, Settings,
    client_recovery, monitors, prediction, redo_judge,
};
use crate::archive::BackupSetup;
use crate::{BackupBug, ObjectStore, conditions};

stormglass_kit::setup! {
    /// A key-value service with backups in two locations.
    pub struct Backup {
        settings: Settings,
        bug: BackupBug,
    }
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
        .serving(|_, absence, _| {
            let Layout { servers, vault, .. } = Layout::of(absence.cluster());
            absence.working(&[vault]) == 1 && absence.working(&servers) > 0
        })
        .lost_writes_found_by(lost_kv_writes)
        .measured_by(prediction::recovery_times)
        .reporting(client_recovery::figures)
        .partly_judged_by(client_recovery::CHECK, client_recovery::ABOUT, client_recovery::judge)
        .partly_judged_by(redo_judge::CHECK, redo_judge::ABOUT, redo_judge::judge)
}

impl Backup {
    pub(super) const fn setup(&self) -> BackupSetup {
        Setup { settings: self.settings.backups(), bug: self.bug }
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

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        vec![DrawnSetting::count("part-size", 128..=1_024), DrawnSetting::count("store.page-size", 8..=1_000)]
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        let mut drawn = vec![
            DrawnSetting::count("increments-per-base", 1..=8),
            DrawnSetting::count("bases-kept", 1..=3),
            DrawnSetting::count("part-size", 128..=1_024),
            DrawnSetting::count("rpo-writes", 20..=200),
            DrawnSetting::switch("redo"),
            DrawnSetting::count("store.page-size", 8..=1_000),
        ];
        // With rare backups, a low limit would stop the service, and a redo would outlast the time that the plan allows for recovery.
        let settings = &self.settings;
        drawn.retain(|setting| match setting.name {
            "rpo-writes" => !settings.has_lease() && settings.interval <= settings.client_deadline(),
            "redo" => !settings.has_lease(),
            _ => true,
        });
        drawn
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
        Some(self.settings.recovery())
    }

    fn conditions(&self) -> Vec<&'static str> {
        [
            conditions(&self.settings.store),
            vec![conditions::RESTORED_FROM_LOCAL, conditions::JOURNAL_REPLAYED],
        ]
        .concat()
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, ObjectStore::ROLE, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

impl Embeds<ObjectStore> for Backup {
    stormglass_kit::embed!(ObjectStore: ServiceMessage::Store, ServiceTimer::Part, ServiceEvent::Part);

    fn part_of(node: &BackupNode) -> Option<&ObjectStore> {
        node.store()
    }
}

//! The deployment as a system under test: its types, its settings, its monitors and its planted bugs.

use serde::{Deserialize, Serialize};
use stormglass_balancing::balancer::Balancing;
use stormglass_consensus::raft::RaftBug;
use stormglass_core::bug::Bug;
use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::monitor::Monitor;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::settings::{DrawnSetting, SettingsError};
use stormglass_core::system::{Role, System};
use stormglass_core::time::Duration;
use stormglass_cross_region::{CrossRegionBug, StoreSetup};

use crate::layout::Layout;
use crate::{
    DeploymentBug, DeploymentClient, DeploymentNode, Event, Message, Settings, Timer, conditions, monitors,
    node,
};

/// The context of a step.
pub(crate) type Cx<'a> = Context<'a, Deployment>;

/// A deployment. It runs in the regions of the cluster.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct Deployment {
    pub(crate) settings: Settings,
    pub(crate) balancing: Balancing,
    pub(crate) bug: Option<DeploymentBug>,
    pub(crate) raft_bug: Option<RaftBug>,
    store_bug: Option<CrossRegionBug>,
}

impl Deployment {
    pub(crate) fn has(&self, bug: DeploymentBug) -> bool {
        self.bug == Some(bug)
    }

    pub(crate) fn store_setup(&self) -> StoreSetup {
        let mut settings = self.settings.store();
        if self.has(DeploymentBug::UnfencedPrimary) {
            (settings.rpo, settings.rpo_writes) = (Duration::from_secs(86_400), u32::MAX);
        }
        StoreSetup { settings, bug: self.store_bug, raft_bug: self.raft_bug }
    }
}

impl Default for Deployment {
    fn default() -> Deployment {
        Settings::default().try_into().expect("the default settings are valid")
    }
}

impl TryFrom<Settings> for Deployment {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<Deployment, SettingsError> {
        settings.check()?;
        let balancing = Balancing::new(settings.balancing())?;
        Ok(Deployment { settings, balancing, bug: None, raft_bug: None, store_bug: None })
    }
}

impl From<Deployment> for Settings {
    fn from(deployment: Deployment) -> Settings {
        deployment.settings
    }
}

impl System for Deployment {
    const NAME: &'static str = "deployment";
    type Node = DeploymentNode;
    type Client = DeploymentClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> DeploymentNode {
        DeploymentNode::new(Layout::new(self, cluster), id)
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> DeploymentClient {
        DeploymentClient::new(Layout::new(self, cluster), id)
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        Layout::check(&self.settings, cluster)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        let Settings { ttl, connection_age, failback_after, .. } = self.settings;
        vec![
            DrawnSetting::span("ttl", ttl / 4..=ttl),
            DrawnSetting::span("connection-age", connection_age / 4..=connection_age * 4),
            DrawnSetting::span("failback-after", failback_after / 4..=failback_after),
            DrawnSetting::count("flap-limit", 1..=6),
        ]
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Deployment>>> {
        monitors::all(self)
    }

    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(self.settings.rto)
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::of(self.settings.replication)
    }

    fn roles() -> &'static [Role] {
        node::ROLES
    }

    fn bugs() -> &'static [Bug] {
        DeploymentBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = DeploymentBug::named(bug);
        self.raft_bug = RaftBug::of_part(bug);
        self.store_bug = bug.strip_prefix("cross-region/").and_then(CrossRegionBug::named);
        self.bug.is_some() || self.raft_bug.is_some() || self.store_bug.is_some()
    }
}

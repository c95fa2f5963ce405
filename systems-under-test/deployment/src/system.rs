//! The deployment as a system under test: its types, its settings, its monitors and its planted bugs.

use stormglass_backup::{BackupBug, StoreBug, StoreSettings};
use stormglass_balancing::balancer::{self, Balancing, BalancingBug};
use stormglass_consensus::raft::{Raft, RaftBug};
use stormglass_core::change::Order;
use stormglass_core::milestone::Milestone;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_cross_region::{CrossRegionBug, Store, StoreSetup};
use stormglass_detection::DetectionBug;
use stormglass_dns::DnsBug;
use stormglass_kit::Part;
use stormglass_kit::Protocol;

use crate::control::Directory;
use crate::event::Event;
use crate::layout::Layout;
use crate::message::{Message, Timer};
use crate::node::DeploymentNode;
use crate::orders::Command;
use crate::serving::DeploymentClient;
use crate::settings::Settings;
use crate::{DeploymentBug, conditions, monitors, node};

/// The context of a step.
pub(crate) type Cx<'a> = Context<'a, Deployment>;

stormglass_kit::setup! {
    /// A deployment. It runs in the regions of the cluster.
    pub(crate) struct Deployment {
        settings: Settings,
        bug: DeploymentBug,
        raft_bug: RaftBug = "raft/",
        store_bug: CrossRegionBug = "cross-region/",
        balancing_bug: BalancingBug = "balancing/",
        dns_bug: DnsBug = "dns/",
        detection_bug: DetectionBug = "detection/",
        backup_bug: BackupBug = "backup/",
        object_store_bug: StoreBug = "object-store/",
    }
}

impl Deployment {
    pub(crate) fn balancing(&self) -> Balancing {
        let fleet = Balancing::new(self.settings.balancing()).expect("the settings have been checked");
        fleet.with_bug(self.balancing_bug)
    }

    pub(crate) fn store_setup(&self) -> StoreSetup {
        let mut settings = self.settings.store();
        if self.has(DeploymentBug::UnfencedPrimary) {
            (settings.rpo, settings.rpo_writes) = (Duration::from_secs(86_400), u32::MAX);
        }
        StoreSetup { settings, bug: self.store_bug, raft_bug: self.raft_bug }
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

    fn node_groups(&self, cluster: &Cluster) -> Vec<(&'static str, Vec<NodeId>)> {
        Layout::new(self, cluster).groups()
    }

    fn check_order(&self, order: Order<'_>, cluster: &Cluster) -> Result<(), String> {
        Command::parse(order, &Layout::new(self, cluster)).map(drop)
    }

    /// A node that is down gets no requests, so it only has to be drained when it returns.
    fn defers_order(&self, order: Order<'_>) -> bool {
        matches!(order.words(), ["drain" | "undrain"])
    }

    fn check_version(&self, version: &Deployment) -> Result<(), String> {
        self.settings.check_version(&version.settings)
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

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        let workers = self.settings.workers;
        vec![
            DrawnSetting::count("snapshot-after", 32..=2_048),
            DrawnSetting::count("workers", workers..=workers * 2),
        ]
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Deployment>>> {
        monitors::all(self)
    }

    fn frequent_kind(event: &Event) -> Option<u8> {
        match event {
            Event::Probed(..) => Some(0),
            Event::Balancing(event) => {
                Some(stormglass_balancing::balancer::FleetNode::frequent_kind(event)? * 2 + 1)
            }
            Event::Store(event) => Some(Store::frequent_kind(event)? * 2 + 2),
            _ => None,
        }
    }

    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(self.settings.rto)
    }

    fn conditions(&self) -> Vec<&'static str> {
        let settings = &self.settings;
        // The store lists those of Raft.
        let store = stormglass_cross_region::conditions(&settings.store());
        let fleet = balancer::conditions(&settings.balancing());
        let backups = stormglass_backup::conditions(&StoreSettings::default());
        [conditions::of(settings), store, fleet, backups].concat()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        Raft::<Directory>::buggify_points(&self.settings.store().raft)
    }

    fn milestone(event: &Event, cluster: &Cluster) -> Option<Milestone> {
        crate::milestones::of(event, cluster)
    }

    fn metric_help(name: &str) -> Option<&'static str> {
        crate::metrics::help(name)
    }

    fn roles() -> &'static [Role] {
        node::ROLES
    }

    stormglass_kit::planted_bugs!();
}

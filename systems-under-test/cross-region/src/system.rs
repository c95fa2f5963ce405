//! The store as a system of its own. Each region of the topology that has nodes is a region of the store.

mod settings;
mod node;
mod controller;
mod fails_back;
mod client;
mod judges;
mod latency;

use std::convert::identity;

use stormglass_consensus::raft::{RaftBug, RaftSetup};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::system::Checksum;
use stormglass_kit::{Embeds, Part, Protocol};

use crate::{
    CrossRegionBug, RegionRaft, Regions, Store, StoreEvent, StoreMessage, StoreSetup, StoreTimer, conditions,
};
use client::RegionClient;
use node::RegionNode;

pub(crate) use judges::subject;
pub use settings::Settings;

stormglass_kit::setup! {
    /// A store in several regions, with clients and a controller that fails over and back.
    pub struct CrossRegion {
        settings: Settings,
        bug: CrossRegionBug,
        raft_bug: RaftBug = "raft/",
    }
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A timer of the store.
    Store(StoreTimer),
    /// A controller reports the status of its region, and decides.
    Report,
    /// A client tries another node.
    Attempt,
    /// A client gives up.
    Deadline,
}

fn regions(cluster: &Cluster) -> Regions {
    let nodes = (0..cluster.region_count()).map(|region| cluster.nodes_in(region).to_vec());
    Regions::new(nodes.filter(|nodes| !nodes.is_empty()).collect())
}

impl System for CrossRegion {
    const NAME: &'static str = "cross-region";
    type Node = RegionNode;
    type Client = RegionClient;
    type Message = StoreMessage;
    type Timer = Timer;
    type Event = StoreEvent;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> RegionNode {
        let setup = StoreSetup { settings: self.settings.store, bug: self.bug, raft_bug: self.raft_bug };
        RegionNode::new(self.settings, Store::new(setup, id, &regions(cluster)).trimming())
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> RegionClient {
        RegionClient::new(self.settings, id, cluster)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<CrossRegion>>> {
        let mut monitors =
            crate::monitors_with_detection(&self.settings.store, self.settings.detection, regions);
        monitors.push(Box::new(fails_back::FailsBack::new(&self.settings)));
        monitors
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        [self.settings.drawn(), self.mixed_settings()].concat()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        let batch = vec![DrawnSetting::count("store.batch", 64..=256)];
        [batch, stormglass_consensus::drawn_in!("store.raft")].concat()
    }

    fn checksum(&self) -> Option<Checksum> {
        RegionRaft::checksum(&RaftSetup { settings: self.settings.store.raft, bug: self.raft_bug })
    }

    fn frequent_kind(event: &StoreEvent) -> Option<u8> {
        Store::frequent_kind(event)
    }

    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(self.settings.rto)
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions(&self.settings.store)
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        RegionRaft::buggify_points(&self.settings.store.raft)
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, RegionNode::STANDBY, Role::FOLLOWER, Role::CANDIDATE, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

impl Embeds<Store> for CrossRegion {
    stormglass_kit::embed!(Store: identity, Timer::Store);

    fn part_of(node: &RegionNode) -> Option<&Store> {
        Some(&node.store)
    }
}

crate::embed_raft!(CrossRegion);

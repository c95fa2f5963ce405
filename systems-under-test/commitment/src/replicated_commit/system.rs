//! Two-phase commit over replicated groups as a system under test.

use stormglass_consensus::raft::{Raft, RaftBug, RaftSetup, conditions_without_clients};
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::prelude::*;
use stormglass_core::system::Checksum;
use stormglass_kit::Group;
use stormglass_kit::Part as _;
use stormglass_kit::Protocol;
use stormglass_subject::Absence;

use super::bugs::ReplicatedCommitBug;
use super::client::ClientSession;
use super::conditions;
use super::event::Event;
use super::layout::COORDINATORS;
use super::message::{Message, Timer};
use super::node::{GroupNode, SHARD_LEADER};
use super::settings::Settings;
use super::shard::Shard;
use crate::bank::BankClient;

stormglass_kit::setup! {
    /// A bank whose nodes are divided into shards. The first three nodes also replicate the coordinator.
    #[derive(PartialEq, Eq)]
    pub struct ReplicatedCommit {
        settings: Settings,
        bug: ReplicatedCommitBug,
        raft_bug: RaftBug = "raft/",
    }
}

impl ReplicatedCommit {
    /// Whether the coordinator and every shard have a majority.
    pub(crate) fn serves_during(&self, absence: &Absence<'_>) -> bool {
        let shards = self.settings.shards;
        let groups = (0..shards).map(|shard| Group::shard(shard, shards)).chain([COORDINATORS]);
        groups
            .map(|group| group.nodes(absence.cluster()))
            .all(|nodes| nodes.is_empty() || absence.leaves_majority_of(nodes))
    }

    pub(super) fn coordinator_setup(&self) -> RaftSetup {
        let bug = self
            .has(ReplicatedCommitBug::CoordinatorNotDurable)
            .then_some(RaftBug::LeaderCountsVolatileSelf)
            .or(self.raft_bug);
        RaftSetup { settings: self.settings.raft, bug }
    }

    pub(super) fn shard_setup(&self) -> RaftSetup {
        let bug = self
            .has(ReplicatedCommitBug::ShardNotDurable)
            .then_some(RaftBug::AckBeforeFsync)
            .or(self.raft_bug);
        RaftSetup { settings: self.settings.raft, bug }
    }
}

impl System for ReplicatedCommit {
    const NAME: &'static str = "replicated-commit";
    type Node = GroupNode;
    type Client = BankClient<ClientSession>;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = BankOp;
    type Ret = BankRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> GroupNode {
        GroupNode::new(*self, id, cluster)
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> BankClient<ClientSession> {
        BankClient::new(ClientSession::new(cluster), self.settings.client_timeouts())
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        [self.settings.drawn(), stormglass_consensus::drawn_in!("raft")].concat()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.drawn_settings()
    }

    fn conditions(&self) -> Vec<&'static str> {
        [conditions::ALL, &conditions_without_clients(&self.settings.raft)].concat()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        Raft::<Shard>::buggify_points(&self.settings.raft)
    }

    fn frequent_kind(event: &Event) -> Option<u8> {
        match event {
            Event::Coordinator(event) => Some(Raft::<super::Decisions>::frequent_kind(event)? * 2 + 1),
            Event::Shard(event) => Some(Raft::<Shard>::frequent_kind(event)? * 2 + 2),
            _ => Some(0),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<ReplicatedCommit>>> {
        super::monitors::all(&self.settings)
    }

    /// The groups elect leaders, the coordinator finishes the open transactions, and clients end their operations.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then(|| self.settings.recovery())
    }

    fn checksum(&self) -> Option<Checksum> {
        Raft::<Shard>::checksum(&self.shard_setup())
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, SHARD_LEADER, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

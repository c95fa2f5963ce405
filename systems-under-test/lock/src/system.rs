//! The lock service as a system under test: its types, its settings, its monitors and its planted bugs.

use stormglass_consensus::raft::{Raft, RaftBug, RaftSetup};
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_core::prelude::*;
use stormglass_core::system::Checksum;
use stormglass_kit::{Group, Part as _, Protocol};
use stormglass_state_machines::LockTable;

use crate::bugs::LockBug;
use crate::client::LockClient;
use crate::conditions;
use crate::event::Event;
use crate::message::{Message, Timer};
use crate::monitors;
use crate::node::LockNode;
use crate::settings::Settings;

stormglass_kit::setup! {
    /// A lock service. The first nodes are servers that replicate the lock table. The other nodes are resources that locks protect.
    ///
    /// ```
    /// use stormglass_core::prelude::*;
    /// use stormglass_lock::{Lock, Settings};
    ///
    /// let mut lock = Lock::new(Settings { session_ttl: Duration::from_secs(2), ..Settings::default() })?;
    /// assert!(lock.plant("release-unowned"));
    /// # Ok::<(), SettingsError>(())
    /// ```
    #[derive(PartialEq, Eq)]
    pub struct Lock {
        settings: Settings,
        bug: LockBug,
        raft_bug: RaftBug = "raft/",
    }
}

impl Lock {
    /// The servers and the resources.
    pub(crate) fn split<'a>(&self, cluster: &'a Cluster) -> (&'a [NodeId], &'a [NodeId]) {
        let servers = Group::first(self.settings.servers as usize).nodes(cluster);
        cluster.nodes().split_at(servers.len())
    }

    /// How each server runs Raft.
    pub(crate) fn table_setup(&self) -> RaftSetup {
        RaftSetup { settings: self.settings.raft, bug: self.bug.and_then(LockBug::in_raft).or(self.raft_bug) }
    }

    /// The lock table at the start of the log.
    pub(crate) fn table(&self) -> LockTable {
        LockTable::with_bug(self.bug.and_then(LockBug::in_table))
    }
}

impl System for Lock {
    const NAME: &'static str = "lock";
    type Node = LockNode;
    type Client = LockClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = LockOp;
    type Ret = LockRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> LockNode {
        LockNode::new(*self, id, cluster)
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> LockClient {
        LockClient::new(*self, id, cluster)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        [self.settings.drawn(), stormglass_consensus::drawn_in!("raft")].concat()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        stormglass_consensus::drawn_in!("raft")
    }

    fn conditions(&self) -> Vec<&'static str> {
        [conditions::ALL, &Raft::<LockTable>::conditions(&self.settings.raft)].concat()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        Raft::<LockTable>::buggify_points(&self.settings.raft)
    }

    fn frequent_kind(event: &Event) -> Option<u8> {
        match event {
            Event::Table(event) => Some(Raft::<LockTable>::frequent_kind(event)? + 1),
            _ => Some(0),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Lock>>> {
        monitors::all(&self.settings)
    }

    fn checksum(&self) -> Option<Checksum> {
        Raft::<LockTable>::checksum(&self.table_setup())
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, LockNode::RESOURCE, Role::STOPPED]
    }

    /// The servers elect a leader, the sessions of silent clients expire, and a client may wait for its full deadline behind others. An
    /// operation that is open at the end of a run counts as unanswered after a quarter of this time.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        let Settings { session_ttl, margin, acquire_deadline, deadline, raft, .. } = self.settings;
        let longest_wait = acquire_deadline.max(deadline).max(session_ttl + margin);
        (stopped == 0).then(|| raft.election_timeout_max * 4 + longest_wait * 4)
    }

    stormglass_kit::planted_bugs!();
}

//! The failover group as a system under test: its types, its settings, its monitors and its planted bugs.

use stormglass_consensus::raft::{Raft, RaftBug, RaftSetup, conditions_without_clients};
use stormglass_core::milestone::{Milestone, MilestoneKind};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::system::Checksum;
use stormglass_kit::Part as _;
use stormglass_kit::Protocol;
use stormglass_state_machines::Directory;

use crate::bugs::FailoverBug;
use crate::client::FailoverClient;
use crate::conditions;
use crate::event::Event;
use crate::message::{Message, Timer};
use crate::monitors;
use crate::node::{CONTROLLER, FailoverNode, OBSERVER, RESOURCE};
use crate::settings::Settings;

stormglass_kit::setup! {
    /// A failover group. The first three nodes are controllers, the fourth and the sixth are replicas, and all others are
    /// copies of the resource.
    ///
    /// ```
    /// use stormglass_core::prelude::*;
    /// use stormglass_failover::{Failover, Settings};
    ///
    /// let mut group = Failover::new(Settings { detection: Duration::from_secs(1), ..Settings::default() })?;
    /// assert!(group.plant("no-fence"));
    /// # Ok::<(), SettingsError>(())
    /// ```
    #[derive(PartialEq, Eq)]
    pub struct Failover {
        settings: Settings,
        bug: FailoverBug,
        raft_bug: RaftBug = "raft/",
    }
}

impl Failover {
    /// How each controller runs Raft.
    pub(crate) fn directory_setup(&self) -> RaftSetup {
        let bug =
            self.has(FailoverBug::DirectoryNotDurable).then_some(RaftBug::AckBeforeFsync).or(self.raft_bug);
        RaftSetup { settings: self.settings.raft, bug }
    }
}

impl System for Failover {
    const NAME: &'static str = "failover";
    type Node = FailoverNode;
    type Client = FailoverClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> FailoverNode {
        FailoverNode::new(*self, id, cluster)
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> FailoverClient {
        FailoverClient::new(*self, cluster)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        [self.settings.drawn(), stormglass_consensus::drawn_in!("raft")].concat()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        stormglass_consensus::drawn_in!("raft")
    }

    fn conditions(&self) -> Vec<&'static str> {
        [conditions::ALL, &conditions_without_clients(&self.settings.raft)].concat()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        Raft::<Directory>::buggify_points(&self.settings.raft)
    }

    fn frequent_kind(event: &Event) -> Option<u8> {
        match event {
            Event::Directory(event) => Some(Raft::<Directory>::frequent_kind(event)? + 1),
            _ => Some(0),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Failover>>> {
        monitors::all(self.settings)
    }

    /// The time for detection or a few elections, a few appointments, and clients that find the new primary.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(self.settings.recovery() + self.settings.client_deadline)
    }

    fn checksum(&self) -> Option<Checksum> {
        Raft::<Directory>::checksum(&self.directory_setup())
    }

    fn milestone(event: &Event, _cluster: &Cluster) -> Option<Milestone> {
        let (kind, text) = match event {
            Event::Suspected { replica, .. } => (MilestoneKind::Detection, format!("suspects {replica}")),
            Event::FailingOver { from, to } => {
                (MilestoneKind::Failover, format!("fails over from {from} to {to}"))
            }
            Event::Serving { epoch, .. } => {
                (MilestoneKind::Promotion, format!("serves as primary in epoch {epoch}"))
            }
            _ => return None,
        };
        Some(Milestone::new(kind, text))
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, RESOURCE, CONTROLLER, OBSERVER, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

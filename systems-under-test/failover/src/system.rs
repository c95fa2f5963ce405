//! The failover group as a system under test: its types, its settings, its monitors and its planted bugs.

use serde::{Deserialize, Serialize};
use stormglass_consensus::raft::{Raft, RaftBug, RaftSetup};
use stormglass_core::bug::Bug;
use stormglass_core::cluster::Cluster;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::monitor::Monitor;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::settings::{DrawnSetting, SettingsError};
use stormglass_core::system::{Checksum, Role, System};
use stormglass_core::time::Duration;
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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct Failover {
    settings: Settings,
    planted: Option<FailoverBug>,
    planted_in_raft: Option<RaftBug>,
}

impl Failover {
    /// Creates a group with these settings.
    ///
    /// # Errors
    /// Fails if the settings contradict each other.
    pub fn new(settings: Settings) -> Result<Failover, SettingsError> {
        settings.check()?;
        Ok(Failover { settings, planted: None, planted_in_raft: None })
    }

    /// The settings.
    #[must_use]
    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    /// How each controller runs Raft.
    pub(crate) fn directory_setup(&self) -> RaftSetup {
        let bug = self
            .has(FailoverBug::DirectoryNotDurable)
            .then_some(RaftBug::AckBeforeFsync)
            .or(self.planted_in_raft);
        RaftSetup { settings: self.settings.raft, bug }
    }

    /// Whether this bug is planted.
    pub(crate) fn has(&self, bug: FailoverBug) -> bool {
        self.planted == Some(bug)
    }
}

impl TryFrom<Settings> for Failover {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<Failover, SettingsError> {
        Failover::new(settings)
    }
}

impl From<Failover> for Settings {
    fn from(group: Failover) -> Settings {
        group.settings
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
        self.settings.drawn()
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::ALL.to_vec()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Failover>>> {
        monitors::all(self.settings)
    }

    /// The time for detection or a few elections, a few appointments, and clients that find the new primary.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        let Settings { detection, takeover, attempt_timeout, client_deadline, raft, .. } = self.settings;
        let wait = detection.max(raft.election_timeout_max * 4)
            + takeover * 3
            + attempt_timeout * 4
            + client_deadline;
        (stopped == 0).then_some(wait)
    }

    fn checksum(&self) -> Option<Checksum> {
        Raft::<Directory>::checksum(&self.directory_setup())
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, RESOURCE, CONTROLLER, OBSERVER, Role::STOPPED]
    }

    fn bugs() -> &'static [Bug] {
        FailoverBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.planted = FailoverBug::named(bug);
        self.planted_in_raft = RaftBug::of_part(bug);
        self.planted.is_some() || self.planted_in_raft.is_some()
    }
}

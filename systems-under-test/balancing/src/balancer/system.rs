//! A fleet as a system under test: its types, its settings, its monitors and its planted bugs.

use serde::{Deserialize, Serialize};
use stormglass_core::bug::Bug;
use stormglass_core::cluster::Cluster;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::monitor::Monitor;
use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::settings::{DrawnSetting, SettingsError};
use stormglass_core::system::{Role, System};
use stormglass_core::time::Duration;

use super::bugs::BalancingBug;
use super::client::FleetClient;
use super::conditions;
use super::event::Event;
use super::fleet::Fleet;
use super::message::{Message, Timer};
use super::monitors;
use super::node::{BALANCER, FleetNode, SERVER};
use super::settings::Settings;

/// A fleet of balancers and servers.
///
/// ```
/// use stormglass_balancing::balancer::{Balancing, Policy, Settings};
/// use stormglass_core::prelude::*;
///
/// let mut fleet = Balancing::new(Settings { policy: Policy::Random, ..Settings::default() })?;
/// assert!(fleet.plant("no-panic"));
/// assert_eq!(fleet.bug().map(|bug| bug.name), Some("no-panic"));
/// # Ok::<(), SettingsError>(())
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct Balancing {
    settings: Settings,
    planted: Option<BalancingBug>,
}

impl Balancing {
    /// Creates a fleet with these settings, or fails if they are impossible.
    pub fn new(settings: Settings) -> Result<Balancing, SettingsError> {
        settings.check()?;
        Ok(Balancing { settings, planted: None })
    }

    /// The settings.
    #[must_use]
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The planted bug, if there is one.
    #[must_use]
    pub fn bug(&self) -> Option<&'static Bug> {
        self.planted.map(|bug| &BalancingBug::TABLE[bug as usize])
    }

    /// Whether this bug is planted.
    #[inline]
    pub(super) fn has(&self, bug: BalancingBug) -> bool {
        self.planted == Some(bug)
    }
}

impl TryFrom<Settings> for Balancing {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<Balancing, SettingsError> {
        Balancing::new(settings)
    }
}

impl From<Balancing> for Settings {
    fn from(balancing: Balancing) -> Settings {
        balancing.settings
    }
}

impl System for Balancing {
    const NAME: &'static str = "balancing";
    type Node = FleetNode;
    type Client = FleetClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = RequestOp;
    type Ret = RequestRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> FleetNode {
        FleetNode::new(*self, id, cluster)
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> FleetClient {
        FleetClient::new(self.settings, Fleet::new(&self.settings, cluster))
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.settings.drawn()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Balancing>>> {
        monitors::all(&self.settings)
    }

    /// Nothing is durable, so destroyed disks do not matter.
    fn survives(&self, nodes: usize) -> usize {
        nodes
    }

    /// Health checks detect that servers are back, and waiting clients get a reply or give up.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        Some(self.settings.readmission_bound() + self.settings.client_deadline)
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::ALL.to_vec()
    }

    fn roles() -> &'static [Role] {
        &[BALANCER, SERVER]
    }

    fn bugs() -> &'static [Bug] {
        BalancingBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        let Some(bug) = BalancingBug::named(bug) else {
            return false;
        };
        self.planted = Some(bug);
        true
    }
}

//! A fleet as a system under test: its types, its settings, its monitors and its planted bugs.

use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::prelude::*;

use super::bugs::BalancingBug;
use super::client::FleetClient;
use super::conditions;
use super::event::Event;
use super::fleet::Fleet;
use super::message::{Message, Timer};
use super::monitors;
use super::node::{BALANCER, FleetNode, SERVER};
use super::settings::Settings;

stormglass_kit::setup! {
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
    #[derive(PartialEq, Eq)]
    pub struct Balancing {
        settings: Settings,
        bug: BalancingBug,
    }
}

impl Balancing {
    /// Plants a bug, for a system that embeds a fleet.
    #[must_use]
    pub const fn with_bug(self, bug: Option<BalancingBug>) -> Balancing {
        Balancing { bug, ..self }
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

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        vec![DrawnSetting::count("queue", 8..=64)]
    }

    fn frequent_kind(event: &Event) -> Option<u8> {
        <FleetNode as stormglass_kit::Part>::frequent_kind(event)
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

    stormglass_kit::planted_bugs!();
}

//! Paxos as a system under test: its types, its settings, its monitors and its planted bugs.

use stormglass_core::prelude::*;

use super::bugs::PaxosBug;
use super::client::PaxosClient;
use super::conditions;
use super::event::Event;
use super::message::{Message, Timer};
use super::monitors;
use super::node::{PROPOSER, PaxosNode};
use super::operation::{Chosen, Propose};
use super::settings::Settings;

stormglass_kit::setup! {
    /// Servers that agree on one value for each decree.
    ///
    /// ```
    /// use stormglass_paxos::paxos::Paxos;
    /// use stormglass_core::prelude::*;
    ///
    /// let mut paxos = Paxos::default();
    /// assert!(paxos.plant("adopt-first"));
    /// assert_eq!(paxos.bug().map(|bug| bug.name), Some("adopt-first"));
    /// ```
    #[derive(PartialEq, Eq)]
    pub struct Paxos {
        settings: Settings,
        bug: PaxosBug,
    }
}

impl System for Paxos {
    const NAME: &'static str = "paxos";
    type Node = PaxosNode;
    type Client = PaxosClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = Propose;
    type Ret = Chosen;

    fn node(&self, id: NodeId, cluster: &Cluster) -> PaxosNode {
        PaxosNode::new(*self, id, cluster.clone())
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> PaxosClient {
        PaxosClient::new(self.settings, cluster)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.settings.drawn()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.settings.drawn()
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::ALL.to_vec()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Paxos>>> {
        monitors::all()
    }

    /// If a majority is running, every proposal completes after a few attempts.
    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        let wait = self.settings.retry_max * 4 + self.settings.client_deadline;
        (stopped * 2 < nodes).then_some(wait)
    }

    fn roles() -> &'static [Role] {
        &[Role::MEMBER, PROPOSER, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

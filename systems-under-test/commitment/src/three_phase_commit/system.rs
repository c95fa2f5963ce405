//! Three-phase commit as a system under test: its types, its settings, its monitors and its planted bugs.

use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::prelude::*;

use super::bugs::ThreePhaseBug;
use super::client::ClientRequests;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::monitors;
use super::node::BankNode;
use super::settings::Settings;
use crate::bank::{BankClient, Timer};

stormglass_kit::setup! {
    /// A bank whose accounts are distributed over all nodes but the one with the smallest id. Clients ask that one first to
    /// coordinate.
    ///
    /// ```
    /// use stormglass_commitment::three_phase_commit::{Settings, ThreePhaseCommit, Variant};
    /// use stormglass_core::prelude::*;
    ///
    /// let mut bank = ThreePhaseCommit::new(Settings { variant: Variant::Textbook, ..Settings::default() })?;
    /// assert!(bank.plant("own-state-only"));
    /// assert_eq!(bank.bug().map(|bug| bug.name), Some("own-state-only"));
    /// # Ok::<(), SettingsError>(())
    /// ```
    #[derive(PartialEq, Eq)]
    pub struct ThreePhaseCommit {
        settings: Settings,
        bug: ThreePhaseBug,
    }
}

impl ThreePhaseCommit {
    /// How long it takes at most, once all faults are over, until every site has decided and clients are served. A site
    /// waits up to two timeouts before it takes over, and may have to do that twice.
    fn recovery(&self) -> Duration {
        self.settings.timeout * 5 + self.settings.client_deadline
    }
}

impl System for ThreePhaseCommit {
    const NAME: &'static str = "three-phase-commit";
    type Node = BankNode;
    type Client = BankClient<ClientRequests>;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = BankOp;
    type Ret = BankRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> BankNode {
        BankNode::new(*self, id, cluster)
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> BankClient<ClientRequests> {
        BankClient::new(ClientRequests::new(id, cluster), self.settings.client_timeouts())
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.settings.drawn()
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::all(self.settings.variant)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<ThreePhaseCommit>>> {
        monitors::all(self.settings.variant, self.recovery())
    }

    /// Accounts are not replicated, so a destroyed disk loses money.
    fn survives(&self, _nodes: usize) -> usize {
        0
    }

    /// Every transaction needs the votes of its participants, so there is no promise while a node is stopped for good.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then(|| self.recovery())
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

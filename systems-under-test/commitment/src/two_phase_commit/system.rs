//! Two-phase commit as a system under test: its types, its settings, its monitors and its planted bugs.

use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::prelude::*;

use super::bugs::CommitBug;
use super::client::ClientSession;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::monitors;
use super::node::CommitNode;
use super::settings::Settings;
use crate::bank::{BankClient, Timer};

stormglass_kit::setup! {
    /// A bank whose accounts are distributed over the participants. The node with the smallest id is the coordinator.
    ///
    /// ```
    /// use stormglass_commitment::two_phase_commit::{Settings, TwoPhaseCommit};
    /// use stormglass_core::prelude::*;
    ///
    /// let mut bank = TwoPhaseCommit::new(Settings { accounts: 100, ..Settings::default() })?;
    /// assert!(bank.plant("unilateral-abort"));
    /// assert_eq!(bank.bug().map(|bug| bug.name), Some("unilateral-abort"));
    /// # Ok::<(), SettingsError>(())
    /// ```
    #[derive(PartialEq, Eq)]
    pub struct TwoPhaseCommit {
        settings: Settings,
        bug: CommitBug,
    }
}

impl TwoPhaseCommit {
    /// How long it takes at most, once all faults are over, until no participant is blocked and clients are served.
    fn recovery(&self) -> Duration {
        let Settings { vote_timeout, inquiry_interval, resend_interval, client_deadline, .. } = self.settings;
        (vote_timeout + inquiry_interval + resend_interval) * 3 + client_deadline
    }
}

impl System for TwoPhaseCommit {
    const NAME: &'static str = "two-phase-commit";
    type Node = CommitNode;
    type Client = BankClient<ClientSession>;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = BankOp;
    type Ret = BankRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> CommitNode {
        CommitNode::new(*self, id, cluster)
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> BankClient<ClientSession> {
        BankClient::new(ClientSession::new(cluster), self.settings.client_timeouts())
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

    fn buggify_points(&self) -> Vec<&'static str> {
        conditions::POINTS.to_vec()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<TwoPhaseCommit>>> {
        monitors::all(self.recovery())
    }

    /// Nothing is replicated, so a destroyed disk loses money.
    fn survives(&self, _nodes: usize) -> usize {
        0
    }

    /// Once all nodes are up and connected, blocked participants learn the outcome and clients can continue. Every
    /// transaction needs its participants, so there is no promise while a node is stopped for good.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then(|| self.recovery())
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::STOPPED]
    }

    stormglass_kit::planted_bugs!();
}

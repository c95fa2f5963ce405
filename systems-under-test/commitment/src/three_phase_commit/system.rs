//! Three-phase commit as a system under test: its types, its settings, its monitors and its planted bugs.

use serde::{Deserialize, Serialize};
use stormglass_core::bug::Bug;
use stormglass_core::cluster::Cluster;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::monitor::Monitor;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::settings::{DrawnSetting, SettingsError};
use stormglass_core::system::{Role, System};
use stormglass_core::time::Duration;

use super::bugs::ThreePhaseBug;
use super::client::ClientRequests;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::monitors;
use super::node::BankNode;
use super::settings::Settings;
use crate::bank::{BankClient, Timer};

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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct ThreePhaseCommit {
    settings: Settings,
    planted: Option<ThreePhaseBug>,
}

impl ThreePhaseCommit {
    /// Creates a bank with these settings, or fails if they are impossible.
    pub fn new(settings: Settings) -> Result<ThreePhaseCommit, SettingsError> {
        settings.check()?;
        Ok(ThreePhaseCommit { settings, planted: None })
    }

    /// The settings.
    #[must_use]
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The planted bug, if there is one.
    #[must_use]
    pub fn bug(&self) -> Option<&'static Bug> {
        self.planted.map(|bug| &ThreePhaseBug::TABLE[bug as usize])
    }

    /// How long it takes at most, once all faults are over, until every site has decided and clients are served. A site
    /// waits up to two timeouts before it takes over, and may have to do that twice.
    fn recovery(&self) -> Duration {
        self.settings.timeout * 5 + self.settings.client_deadline
    }

    /// Whether this bug is planted.
    #[inline]
    pub(super) fn has(&self, bug: ThreePhaseBug) -> bool {
        self.planted == Some(bug)
    }
}

impl TryFrom<Settings> for ThreePhaseCommit {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<ThreePhaseCommit, SettingsError> {
        ThreePhaseCommit::new(settings)
    }
}

impl From<ThreePhaseCommit> for Settings {
    fn from(bank: ThreePhaseCommit) -> Settings {
        bank.settings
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

    fn bugs() -> &'static [Bug] {
        ThreePhaseBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        let Some(bug) = ThreePhaseBug::named(bug) else {
            return false;
        };
        self.planted = Some(bug);
        true
    }
}

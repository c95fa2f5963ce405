//! The types of the system.

use serde::{Deserialize, Serialize};
use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::prelude::*;

use super::client::DetectionClient;
use super::conditions;
use super::message::{Event, Message, Timer};
use super::monitors;
use super::node::{Member, STARTING};
use super::settings::Settings;
use crate::DetectionBug;

/// The settings and the planted bug.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub(crate) struct Detection {
    pub(super) settings: Settings,
    pub(super) bug: Option<DetectionBug>,
}

impl Detection {
    pub(super) fn has(&self, bug: DetectionBug) -> bool {
        self.bug == Some(bug)
    }
}

impl TryFrom<Settings> for Detection {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<Detection, SettingsError> {
        settings.check().map(|()| Detection { settings, bug: None })
    }
}

impl From<Detection> for Settings {
    fn from(system: Detection) -> Settings {
        system.settings
    }
}

impl System for Detection {
    const NAME: &'static str = "detection";
    type Node = Member;
    type Client = DetectionClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = RequestOp;
    type Ret = RequestRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> Member {
        Member::new(*self, id, cluster)
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> DetectionClient {
        DetectionClient::new(self.settings, id, cluster)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.settings.drawn()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Detection>>> {
        monitors::all(self.settings)
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::of(self.settings.method)
    }

    fn roles() -> &'static [Role] {
        &[Role::MEMBER, STARTING, Role::STOPPED]
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then(|| self.settings.converges_within(nodes).max(self.settings.deadline * 3))
    }

    fn bugs() -> &'static [Bug] {
        DetectionBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = DetectionBug::named(bug);
        self.bug.is_some()
    }
}

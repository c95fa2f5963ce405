//! The types of the system.

use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::prelude::*;

use super::client::DetectionClient;
use super::conditions;
use super::message::{Event, Message, Timer};
use super::monitors;
use super::node::{Member, STARTING};
use super::settings::Settings;
use crate::DetectionBug;

stormglass_kit::setup! {
    /// The settings and the planted bug.
    pub(crate) struct Detection {
        settings: Settings,
        bug: DetectionBug,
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

    stormglass_kit::planted_bugs!();
}

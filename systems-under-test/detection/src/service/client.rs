//! A client sends requests to any member, and the commands of an operator to the member that they are for.

use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::prelude::*;

use super::Detection;
use super::message::{Message, Timer};
use super::settings::Settings;

#[derive(Clone, Debug)]
pub(crate) struct DetectionClient {
    settings: Settings,
    members: Vec<NodeId>,
    /// The number of the member that receives requests.
    contact: u64,
    /// The open operation, and when it was invoked.
    open: Option<(RequestOp, Time)>,
}

impl DetectionClient {
    pub(super) fn new(settings: Settings, id: ClientId, cluster: &Cluster) -> DetectionClient {
        DetectionClient { settings, members: cluster.nodes().to_vec(), contact: id.0.into(), open: None }
    }

    fn attempt(&self, cx: &mut Context<'_, Detection>) {
        let Some((op, id)) = self.open else { return };
        let (member, work) = match op {
            RequestOp::Serve { work } => (self.contact, work),
            RequestOp::Drain { server }
            | RequestOp::Restore { server }
            | RequestOp::Weigh { server, .. }
            | RequestOp::Tally { balancer: server } => (server, Duration::ZERO),
        };
        cx.send(self.members[member as usize % self.members.len()], Message::Request(id, op));
        cx.set_timer(Timer::Attempt, self.settings.attempt_timeout + work);
    }

    fn complete(&mut self, outcome: Outcome<RequestRet>, cx: &mut Context<'_, Detection>) {
        self.open = None;
        cx.cancel_timer(Timer::Attempt);
        cx.cancel_timer(Timer::Deadline);
        cx.complete(outcome);
    }
}

impl Client<Detection> for DetectionClient {
    fn on_invoke(&mut self, op: RequestOp, cx: &mut Context<'_, Detection>) {
        self.open = Some((op, cx.elapsed()));
        cx.set_timer(Timer::Deadline, self.settings.deadline);
        self.attempt(cx);
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Detection>) {
        if let Message::Response(id, ret) = message
            && self.open.is_some_and(|(_, invoked)| invoked == id)
        {
            self.complete(Outcome::Ok(ret), cx);
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Detection>) {
        if timer == Timer::Deadline {
            return self.complete(Outcome::Info("timeout".into()), cx);
        }
        self.contact += 1;
        self.attempt(cx);
    }
}

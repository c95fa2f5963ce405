//! The entrance of a region: a balancer, and the counters that it exposes.

use stormglass_balancing::balancer::{self, AttemptId, Balancer, Failure, Next};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::metric::Metric;
use stormglass_core::op::kv::KvRet;
use stormglass_cross_region::Request;

use crate::DeploymentBug;
use crate::control::is_probe;
use crate::layout::Layout;
use crate::message::{Answer, Message};
use crate::system::Cx;

/// A request with its sender.
pub(super) type Call = (Address, Request);

#[derive(Clone, Debug)]
pub(crate) struct Frontend {
    pub(crate) balancer: Balancer<Call>,
    pub(super) is_drained: bool,
    succeeded: u64,
    failed: u64,
}

impl Frontend {
    /// `None` if the node is no balancer.
    pub(crate) fn new(layout: &Layout, me: NodeId) -> Option<Frontend> {
        let stack = layout.stacks.get(layout.region_of(me))?;
        let number = stack.balancers.iter().position(|&node| node == me)?;
        Some(Frontend {
            balancer: Balancer::new(layout.system.balancing(), number, &stack.servers),
            is_drained: false,
            succeeded: 0,
            failed: 0,
        })
    }

    pub(crate) fn on_request(&mut self, from: Address, request: Request, layout: &Layout, cx: &mut Cx<'_>) {
        if is_probe(request) && layout.has(DeploymentBug::ShallowProbe) {
            return self.reply((from, request), Answer::Done(KvRet::Written), cx);
        }
        if self.is_drained && !is_probe(request) {
            cx.send(from, Message::GoAway);
        }
        let within = layout.settings().balancing().attempt_timeout;
        let next = self.balancer.request((from, request), request.op.key(), Some(within), cx);
        self.follow(Some(&next), cx);
    }

    pub(crate) fn on_served(&mut self, by: NodeId, attempt: AttemptId, answer: Answer, cx: &mut Cx<'_>) {
        if answer == Answer::Refused {
            let next = self.balancer.failed(attempt, Failure::Busy, cx);
            self.follow(next.as_ref(), cx);
        } else if let Some(call) = self.balancer.served(attempt, by, cx) {
            self.reply(call, answer, cx);
        }
    }

    pub(crate) fn on_timer(&mut self, timer: balancer::Timer, cx: &mut Cx<'_>) {
        let next = self.balancer.on_timer(timer, cx);
        // An attempt has all the time of its request, so its own timeout would come too late for a retry.
        if timer == balancer::Timer::ProbeTimeout {
            self.balancer.abandon_dead_servers(cx);
        }
        self.follow(next.as_ref(), cx);
    }

    pub(crate) fn metrics(&self) -> [Metric; 3] {
        [
            Metric::new("requests_total", self.succeeded as f64).label("outcome", "ok"),
            Metric::new("requests_total", self.failed as f64).label("outcome", "error"),
            Metric::new("healthy_backends", self.balancer.healthy() as f64),
        ]
    }

    fn follow(&mut self, next: Option<&Next<Call>>, cx: &mut Cx<'_>) {
        match next {
            Some(&Next::Send { to, attempt, patience, request: (_, request) }) => {
                cx.send(to, Message::Forward(attempt, request, patience));
            }
            Some(&Next::Refuse(call)) => self.reply(call, Answer::Refused, cx),
            None => {}
        }
    }

    fn reply(&mut self, (to, request): Call, answer: Answer, cx: &mut Cx<'_>) {
        match answer {
            _ if is_probe(request) => {}
            Answer::Done(_) => self.succeeded += 1,
            _ => self.failed += 1,
        }
        cx.send(to, Message::Reply(request.sequence, answer));
    }
}

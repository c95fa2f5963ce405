//! A client, which is also an operator. It repeats its request until it gets a reply or reaches its deadline.
//!
//! A request goes to a random balancer, and each retry to the next one. An order goes to the server that it concerns.

use stormglass_core::context::Context;
use stormglass_core::history::Outcome;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::system::Client;
use stormglass_core::time::Time;

use super::fleet::{Fleet, wrapping_get};
use super::message::{Answer, Message, Order, Timer};
use super::settings::{Deadlines, Settings};
use super::system::Balancing;

/// A client of a fleet.
#[derive(Clone, Debug)]
pub struct FleetClient {
    settings: Settings,
    fleet: Fleet,
    /// The number of the latest operation.
    sequence: u64,
    /// That operation, while it is open.
    open: Option<RequestOp>,
    /// When the client gives it up.
    deadline: Time,
    /// The balancer of the last attempt.
    balancer: u64,
    failures: u32,
    backing_off: bool,
}

impl FleetClient {
    pub(super) fn new(settings: Settings, fleet: Fleet) -> FleetClient {
        FleetClient {
            settings,
            fleet,
            sequence: 0,
            open: None,
            deadline: Time::ZERO,
            balancer: 0,
            failures: 0,
            backing_off: false,
        }
    }

    fn attempt(&mut self, cx: &mut Context<'_, Balancing>) {
        self.backing_off = false;
        cx.set_timer(Timer::ClientAttempt, self.settings.client_attempt_timeout);
        let Some(op) = self.open else { return };
        if let Some((to, message)) = self.message_for(op, cx.elapsed()) {
            cx.send(to, message);
        }
    }

    /// The message for an operation, and its destination.
    fn message_for(&self, op: RequestOp, now: Time) -> Option<(NodeId, Message)> {
        let sequence = self.sequence;
        let order = |server, order| {
            Some((wrapping_get(&self.fleet.servers, server)?, Message::Order { sequence, order }))
        };
        match op {
            RequestOp::Serve { work } => {
                let to = wrapping_get(&self.fleet.balancers, self.balancer)?;
                if self.settings.deadlines == Deadlines::EndToEnd {
                    let within = self.deadline.since(now).min(self.settings.client_attempt_timeout);
                    return Some((to, Message::TimedRequest { sequence, work, within }));
                }
                Some((to, Message::Request { sequence, work }))
            }
            RequestOp::Drain { server } => order(server, Order::Drain),
            RequestOp::Restore { server } => order(server, Order::Restore),
            RequestOp::Weigh { server, weight } => order(server, Order::Weigh(weight)),
            RequestOp::Tally { balancer } => {
                Some((wrapping_get(&self.fleet.balancers, balancer)?, Message::AskTally { sequence }))
            }
        }
    }

    /// Waits, and then tries the next balancer.
    fn back_off(&mut self, cx: &mut Context<'_, Balancing>) {
        self.failures = self.failures.saturating_add(1);
        if self.settings.client_retries.is_some_and(|retries| self.failures > retries) {
            return self.complete(Outcome::Info("no attempt has succeeded".into()), cx);
        }
        self.balancer += 1;
        let wait = self.settings.retry.wait(self.failures, cx.rng());
        if wait.is_zero() {
            return self.attempt(cx);
        }
        self.backing_off = true;
        cx.set_timer(Timer::ClientAttempt, wait);
    }

    fn complete(&mut self, outcome: Outcome<RequestRet>, cx: &mut Context<'_, Balancing>) {
        self.open = None;
        cx.cancel_timer(Timer::ClientAttempt);
        cx.cancel_timer(Timer::Deadline);
        cx.complete(outcome);
    }
}

impl Client<Balancing> for FleetClient {
    /// The monotonic clock continues while a client is down, so numbers that start from the clock are new.
    fn on_start(&mut self, cx: &mut Context<'_, Balancing>) {
        self.sequence = cx.elapsed().as_nanos();
    }

    fn on_invoke(&mut self, op: RequestOp, cx: &mut Context<'_, Balancing>) {
        self.sequence += 1;
        self.open = Some(op);
        self.deadline = cx.elapsed() + self.settings.client_deadline;
        self.failures = 0;
        self.balancer = cx.rng().below(self.fleet.balancers.len() as u64);
        cx.set_timer(Timer::Deadline, self.settings.client_deadline);
        self.attempt(cx);
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Balancing>) {
        let Message::Reply { sequence, answer } = message else { return };
        if self.open.is_none() || sequence != self.sequence {
            return;
        }
        match answer {
            Answer::Served(server) => self.complete(Outcome::Ok(RequestRet::Served(server)), cx),
            Answer::Done => self.complete(Outcome::Ok(RequestRet::Done), cx),
            Answer::Tally(tally) => self.complete(Outcome::Ok(RequestRet::Tally(tally)), cx),
            Answer::Refused if self.backing_off => {}
            Answer::Refused => self.back_off(cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Balancing>) {
        match timer {
            Timer::ClientAttempt if self.backing_off => self.attempt(cx),
            Timer::ClientAttempt => self.back_off(cx),
            Timer::Deadline => self.complete(Outcome::Info("not served in time".into()), cx),
            _ => {}
        }
    }
}

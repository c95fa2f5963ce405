//! A client asks the controllers for the primary, and sends its requests there. It never repeats a write that may have
//! happened.

use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::history::Outcome;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::system::Client;
use stormglass_core::time::Time;

use crate::Failover;
use crate::bugs::FailoverBug;
use crate::members::Members;
use crate::message::{Epoch, Message, Timer};

/// A client of a failover group.
#[derive(Clone, Debug)]
pub struct FailoverClient {
    system: Failover,
    controllers: Vec<NodeId>,
    /// The latest epoch that a controller has named. Other controllers may still name earlier ones.
    latest: Epoch,
    route: Option<(Epoch, NodeId)>,
    /// When the route was last confirmed. The client asks again for a route that is too old.
    route_confirmed: Time,
    open: Option<Open>,
    number: u64,
}

#[derive(Clone, Copy, Debug)]
struct Open {
    op: KvOp,
    /// Where the request was sent. Only that primary, in that epoch, may execute it.
    sent: Option<(Epoch, NodeId)>,
}

impl FailoverClient {
    pub(crate) fn new(system: Failover, cluster: &Cluster) -> FailoverClient {
        let mut controllers = Members::of(cluster).controllers;
        if system.has(FailoverBug::OneControllerKnown) {
            controllers.truncate(1);
        }
        FailoverClient {
            system,
            controllers,
            latest: Epoch::default(),
            route: None,
            route_confirmed: Time::default(),
            open: None,
            number: 0,
        }
    }

    /// Sends the open request, and asks the controllers for the primary if there is none or if this is a retry.
    fn send_request(&mut self, again: bool, cx: &mut Context<'_, Failover>) {
        let Some(open) = &mut self.open else { return };
        open.sent = open.sent.or(self.route);
        if let Some((epoch, primary)) = open.sent {
            cx.send(primary, Message::Request { epoch, number: self.number, op: open.op });
        }
        if again || open.sent.is_none() {
            self.controllers.iter().for_each(|&controller| cx.send(controller, Message::Where));
        }
        cx.set_timer(Timer::Attempt, self.system.settings().attempt_timeout);
    }

    /// The request was not executed and never will be, so it is safe to send it under a new number.
    fn ask_new_primary(&mut self, cx: &mut Context<'_, Failover>) {
        if let Some(open) = &mut self.open {
            self.number += 1;
            open.sent = None;
            self.send_request(false, cx);
        }
    }

    fn complete(&mut self, outcome: Outcome<KvRet>, cx: &mut Context<'_, Failover>) {
        self.open = None;
        cx.cancel_timer(Timer::Attempt);
        cx.cancel_timer(Timer::Deadline);
        cx.complete(outcome);
    }

    fn give_up(&mut self, cx: &mut Context<'_, Failover>) {
        let Some(Open { op, sent }) = self.open else { return };
        self.route = None;
        let why = "no answer in time".into();
        let outcome = match (op, sent) {
            (KvOp::Read { .. }, _) | (_, None) => Outcome::Fail(why),
            (KvOp::Write { .. } | KvOp::Cas { .. }, Some(_)) => Outcome::Info(why),
        };
        self.complete(outcome, cx);
    }

    fn routed(&mut self, epoch: Epoch, primary: NodeId, cx: &mut Context<'_, Failover>) {
        if epoch < self.latest {
            return;
        }
        self.latest = epoch;
        self.route = Some((epoch, primary));
        // An answer that no request waits for may have been on its way for any time.
        if self.open.is_some() {
            self.route_confirmed = cx.elapsed();
        }
        match self.open {
            Some(Open { sent: None, .. }) => self.send_request(false, cx),
            // The epoch in which the request was sent is over.
            Some(Open { sent: Some((sent, _)), op }) if sent < epoch => match op {
                KvOp::Read { .. } => self.ask_new_primary(cx),
                KvOp::Write { .. } if self.system.has(FailoverBug::WriteRetried) => {
                    self.ask_new_primary(cx);
                }
                KvOp::Write { .. } | KvOp::Cas { .. } => {
                    self.complete(Outcome::Info("the primary is another".into()), cx);
                }
            },
            _ => {}
        }
    }
}

impl Client<Failover> for FailoverClient {
    /// A restarted client has forgotten its last number. The clock has advanced by more than the number of requests, so
    /// numbers that start from the clock are new.
    fn on_start(&mut self, cx: &mut Context<'_, Failover>) {
        self.number = cx.elapsed().as_nanos();
    }

    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Failover>) {
        self.number += 1;
        if cx.elapsed() >= self.route_confirmed + self.system.settings().detection {
            self.route = None;
        }
        self.open = Some(Open { op, sent: None });
        cx.set_timer(Timer::Deadline, self.system.settings().client_deadline);
        self.send_request(false, cx);
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Failover>) {
        match message {
            Message::Reply { number, ret } if number == self.number && self.open.is_some() => {
                self.route_confirmed = cx.elapsed();
                self.complete(Outcome::Ok(ret), cx);
            }
            Message::Refused { number } if number == self.number => {
                self.route = None;
                self.ask_new_primary(cx);
            }
            Message::Route { epoch, primary } => self.routed(epoch, primary, cx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Failover>) {
        match timer {
            Timer::Attempt => self.send_request(true, cx),
            Timer::Deadline => self.give_up(cx),
            Timer::Directory(_) | Timer::Round | Timer::Disk => {}
        }
    }
}

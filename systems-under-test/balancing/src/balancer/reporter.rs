//! What a server tells its balancers: replies to probes, and load reports.

use stormglass_core::id::{Address, NodeId};
use stormglass_core::time::{Duration, Time};

use super::event::Event;
use super::host::Host;
use super::message::{Answer, Message, Order, Timer};
use super::system::Balancing;

/// Reports the health, weight and load of a server, and executes the orders of operators.
#[derive(Clone, Debug)]
pub struct Reporter {
    interval: Duration,
    balancers: Vec<NodeId>,
    default_weight: u64,
    /// The weight set by an operator. It lasts until a restart.
    pub(super) weight: u64,
    /// Whether the server wants no new requests.
    pub(super) draining: bool,
    boot: Time,
    reports: u64,
}

impl Reporter {
    /// Creates the reporter of a server with this default weight.
    #[must_use]
    pub fn new(system: Balancing, balancers: Vec<NodeId>, weight: u64) -> Reporter {
        let interval = system.settings().heartbeat_interval;
        Reporter {
            interval,
            balancers,
            default_weight: weight,
            weight,
            draining: false,
            boot: Time::ZERO,
            reports: 0,
        }
    }

    /// Sends the first report.
    pub fn start(&mut self, cx: &mut dyn Host) {
        self.boot = cx.elapsed();
        cx.emit(Event::Started);
        self.report(0, cx.first_period(self.interval), cx);
    }

    /// Handles probes and orders. Ignores other messages.
    pub fn on_message(&mut self, from: Address, message: &Message, cx: &mut dyn Host) {
        match *message {
            Message::Probe { probe } => {
                cx.send(from, Message::Health { probe, draining: self.draining, weight: self.weight });
            }
            Message::Order { sequence, order } => {
                match order {
                    Order::Drain => self.draining = true,
                    Order::Restore => (self.draining, self.weight) = (false, self.default_weight),
                    Order::Weigh(weight) => self.weight = weight.max(1),
                }
                cx.emit(Event::Draining(self.draining));
                cx.send(from, Message::Reply { sequence, answer: Answer::Done });
            }
            _ => {}
        }
    }

    /// Reports that `waiting` requests are in service or queued, if this is the timer of reports.
    pub fn on_timer(&mut self, timer: Timer, waiting: usize, cx: &mut dyn Host) {
        if timer == Timer::Heartbeat {
            self.report(waiting as u64, self.interval, cx);
        }
    }

    /// The incarnation of the server, and how many reports it has sent in it.
    pub(super) fn reported(&self) -> (u64, u64) {
        (self.boot.as_nanos(), self.reports)
    }

    fn report(&mut self, waiting: u64, next: Duration, cx: &mut dyn Host) {
        self.reports += 1;
        let (boot, sequence) = self.reported();
        for &balancer in &self.balancers {
            cx.send(balancer.into(), Message::Load { boot, sequence, waiting });
        }
        cx.set_timer(Timer::Heartbeat, next);
    }
}

//! The requests and answers of programs: their points, and the fault `exchange`.

use stormglass_core::network::Forged;
use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_core::time::Duration;
use stormglass_core::trace::DropReason;
use stormglass_plan::requests;
use stormglass_plan::script::is_tried;
use stormglass_plan::trigger::NodeEvent;

use super::World;
use super::effects::Step;
use crate::connections::{Passage, Treatment};
use crate::network::HeldMessage;
use crate::queue::{FOLLOW_UP, Key};
use crate::schedule::Event;

const UNAVAILABLE: &[u8] =
    b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

impl<S: System> World<S> {
    /// Follows a message on its connection. Returns whether a fault has taken it.
    pub(super) fn intercepts(&mut self, step: &Step, id: CausalId, to: u32, message: &S::Message) -> bool {
        let Some(os) = S::OPERATING_SYSTEM.filter(|_| step.host != to) else { return false };
        let Some((flow, segment)) = os.flow_of(message).zip(os.segment(message)) else {
            return false;
        };
        let ends = (step.host as usize, to as usize);
        let Passage { begins, treatment } = self.network.connections.pass(flow, ends, segment);
        begins.into_iter().for_each(|event| self.notice_request(event, flow, ends));
        let Some((treatment, fault, is_first)) = treatment else { return false };
        let taken = HeldMessage { fault, to, from: step.address, message: message.clone(), id };
        if treatment == Treatment::Hold {
            self.faults.effect(fault).disturbed += u64::from(is_first);
            self.held.hold(taken);
            return true;
        }
        self.count_dropped(fault, 1);
        self.record_drop(step.address, to, id, step.id, DropReason::Intercepted);
        let reset = is_first.then_some(Forged::ResetToReceiver);
        match treatment {
            Treatment::Reset => self.forge(&taken, [Some(Forged::ResetToSender), None, reset]),
            Treatment::Answer(at) => {
                let end = Forged::Answer(at + UNAVAILABLE.len() as u64, &[]);
                self.forge(&taken, [Some(Forged::Answer(at, UNAVAILABLE)), Some(end), reset]);
            }
            _ => self.intercepted.extend(is_first.then_some(taken)),
        }
        true
    }

    /// The fault `exchange` ends: what it has held arrives in order, and a silent connection is reset.
    pub(super) fn end_interception(&mut self, fault: usize) {
        let planned = &self.plan.faults[fault];
        if is_tried(planned.id)
            && self.now() >= planned.until
            && let Some(request) = self.network.connections.awaited_request(fault)
        {
            self.faults.outwaited.push((requests::class(request), planned.until.since(planned.at)));
        }
        let first = self.intercepted.extract_if(.., |it| it.fault == fault).next();
        if let (true, Some(first)) = (self.network.connections.end_fault(fault), first) {
            self.forge(&first, [Some(Forged::ResetToSender), None, Some(Forged::ResetToReceiver)]);
        }
        self.held.release(|own| own == fault).into_iter().for_each(|held| self.deliver_in_order(held));
    }

    fn notice_request(&mut self, event: NodeEvent, flow: u64, (host, peer): (usize, usize)) {
        let (now, is_node) = (self.now(), self.hosts.is_node(host as u32));
        let (Some(points), Some(connection)) = (&mut self.points, self.network.connections.get(flow)) else {
            return;
        };
        if is_node {
            points.reach_request(event, &connection.request, host, now);
        }
        if !points.due.is_empty() {
            self.control().schedule_released();
        }
        if self.is_listing() {
            self.list_request(event, flow, (host, peer));
        }
    }

    /// Sends these segments of the connection of a message, in order. No other fault affects them.
    fn forge(&mut self, taken: &HeldMessage<S>, segments: [Option<Forged<'_>>; 3]) {
        let (Some(os), sender) = (S::OPERATING_SYSTEM, self.index_of(taken.from)) else { return };
        let delay = self.network.delay(sender, taken.to, taken.id.child(FOLLOW_UP));
        for (number, forged) in (0..).zip(segments).filter_map(|(number, it)| Some((number, it?))) {
            let Some(message) = os.forge(&taken.message, forged) else { continue };
            let (to, from) = match forged {
                Forged::ResetToReceiver => (taken.to, taken.from),
                _ => (sender, self.address(taken.to)),
            };
            let id = taken.id.child(FOLLOW_UP - number);
            self.record_cause(id, taken.id);
            let key = Key::new(self.now() + delay + Duration::from_nanos(number), id);
            self.schedule.push_rare(key, Event::Deliver { to, from, message });
        }
    }
}

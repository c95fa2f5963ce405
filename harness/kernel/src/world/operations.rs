//! The operations of the plan, from their due time to their completion.

use stormglass_core::history::Outcome;
use stormglass_core::id::Address;
use stormglass_core::random::{CausalId, Purpose};
use stormglass_core::system::System;
use stormglass_core::trace::Kind;
use stormglass_threads::panics;

use super::World;
use super::effects::Step;
use crate::hosts::Input;
use crate::schedule::ControlEvent;

impl<S: System> World<S> {
    /// Schedules the operation with this index in the plan. Only one operation is in the schedule at a time, so it stays short.
    pub(super) fn schedule_operation(&mut self, index: u32) {
        if let Some(operation) = self.plan.operations.get(index as usize) {
            let at = operation.at.max(self.now());
            // A run that changes its plan adds this event again, perhaps after the boot.
            let id = self.schedule.forked(self.operation_id(index));
            self.schedule.push_control(at, id, ControlEvent::Operation { index });
        }
    }

    fn operation_id(&self, index: u32) -> CausalId {
        let operation = &self.plan.operations[index as usize];
        CausalId::root(self.plan.first_seed(), Purpose::Workload).child(operation.id)
    }

    /// An operation is due. If its client is busy, the operation waits.
    pub(super) fn operation_due(&mut self, index: u32) {
        self.schedule_operation(index + 1);
        let host = self.index_of(Address::Client(self.plan.operations[index as usize].client));
        if let Some(client) = self.hosts.client_mut(host as usize) {
            client.waiting.push_back(index);
        }
        self.begin_next_operation(host);
    }

    /// Begins the next operation of a client that is up and free. Operations of the chaos phase expire at its end, so they do not
    /// disturb the idle phase.
    pub(super) fn begin_next_operation(&mut self, host: u32) {
        if self.hosts.is_down(host) {
            return;
        }
        let (now, plan) = (self.schedule.now(), &self.plan);
        let chaos = plan.timeline.chaos;
        let is_expired = |index: u32| plan.operations[index as usize].at < chaos && now >= chaos;
        let Some(client) = self.hosts.client_mut(host as usize) else { return };
        let Some(index) = client.next(is_expired) else { return };
        let planned = &plan.operations[index as usize];
        let op = planned.op.get::<S::Op>().clone();
        client.open = Some(self.ledger.invoke(client.process, planned.client, op.clone(), now));
        if let Some(triggers) = &mut self.triggers {
            triggers.invoked(planned.client.into(), planned.id);
        }
        let id = self.schedule.salted(self.operation_id(index));
        self.record(|world| {
            world.host_record(host, Kind::Invoke, id, id, panics::format(format_args!("{op}")))
        });
        self.accept(host, id, Input::Invoke(op));
    }

    /// A client has completed its operation.
    #[inline(never)]
    pub(super) fn complete_operation(&mut self, step: &Step, id: CausalId, outcome: Outcome<S::Ret>) {
        let (now, Step { host, address, id: cause }) = (self.now(), *step);
        let Some(client) = self.hosts.client_mut(host as usize) else {
            panic!("{address} completes an operation at {now:?}, but only clients can do this");
        };
        let Some(operation) = client.open.take() else {
            panic!("{address} completes an operation at {now:?}, but has no operation in progress");
        };
        if matches!(outcome, Outcome::Info(_)) {
            client.process = self.ledger.new_process();
        }
        if !client.waiting.is_empty() {
            self.schedule.push_control(now, id, ControlEvent::NextOperation { host });
        }
        if let Some(triggers) = &mut self.triggers {
            triggers.completed(address, matches!(outcome, Outcome::Ok(_)));
        }
        self.ledger.complete(operation, outcome, now);
        self.record(|world| {
            let operation = panics::format(format_args!("{}", world.history().operation(operation)));
            world.host_record(host, Kind::Complete, id, cause, operation)
        });
    }
}

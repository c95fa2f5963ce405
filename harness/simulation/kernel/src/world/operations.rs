//! The operations of the plan, from their due time to their completion.

use std::collections::VecDeque;

use stormglass_core::history::Outcome;
use stormglass_core::id::Address;
use stormglass_core::random::{CausalId, Purpose};
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::trace::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::points::Point;
use stormglass_plan::trigger::Stage;
use stormglass_threads::panics;

use super::World;
use super::effects::Step;
use crate::hosts::Input;
use crate::points::{Points, Waiter};
use crate::schedule::ControlEvent;

impl<S: System> World<S> {
    /// Schedules the operation with this index in the plan. Only one operation is in the schedule at a time, so it stays short.
    pub(super) fn schedule_operation(&mut self, index: u32) {
        if let Some(operation) = self.plan.operations.get(index as usize) {
            let at = operation.at.max(self.now());
            self.schedule.push_control(at, self.operation_id(index), ControlEvent::Operation { index });
        }
    }

    fn operation_id(&self, index: u32) -> CausalId {
        let operation = &self.plan.operations[index as usize];
        self.schedule
            .salted(CausalId::root(self.plan.seed_at(operation.at), Purpose::Workload).child(operation.id))
    }

    /// An operation is due. If its client is busy, the operation waits.
    pub(super) fn operation_due(&mut self, index: u32) {
        self.schedule_operation(index + 1);
        let host = self.index_of(Address::Client(self.plan.operations[index as usize].client));
        if let Some(client) = self.hosts.client_mut(host as usize) {
            client.waiting.push_back(index);
        }
        if let Some(trigger) = self.plan.waits.get(&self.plan.operations[index as usize].id).cloned() {
            let id = self.operation_id(index);
            self.control().wait(&trigger, Waiter::Operation(index), id);
        }
        self.begin_next_operation(host);
    }

    /// Begins the next operation of a client that is up and free. Operations of the chaos phase expire at its end, so they do not
    /// disturb the idle phase.
    pub(super) fn begin_next_operation(&mut self, host: u32) {
        if self.hosts.is_down(host) || !self.plan.order.is_empty() && self.waits_for_other_operation(host) {
            return;
        }
        let (now, plan) = (self.schedule.now(), &self.plan);
        let Some(client) = self.hosts.client_mut(host as usize) else { return };
        if !client.has_booted {
            return;
        }
        if !plan.waits.is_empty() && waits_for_point(plan, self.points.as_deref(), &client.waiting, now) {
            return;
        }
        let Some(index) = client.next(|index| is_expired(plan, index, now)) else { return };
        let planned = &plan.operations[index as usize];
        let op = planned.op.get::<S::Op>().clone();
        client.open = Some(self.ledger.invoke(client.process, planned.client, op.clone(), now));
        if let Some(exchanges) = &mut self.exchanges {
            exchanges.invoked(planned.client.into(), planned.id, planned.op.kind());
            self.reach(Point::Step(Stage::Invoked, planned.id), None);
        }
        let id = self.operation_id(index);
        self.record(|world| {
            world.host_record(host, Kind::Invoke, id, id, panics::format(format_args!("{op}")))
        });
        self.accept(host, id, Input::Invoke(op));
    }

    /// Whether the [order](Plan::order) of the plan holds back the next operation of this client.
    #[cold]
    fn waits_for_other_operation(&mut self, host: u32) -> bool {
        let (now, plan, mut unfinished) = (self.schedule.now(), &*self.plan, Vec::new());
        for other in 0..plan.cluster.len() {
            let own = self.hosts.client_mut(other).into_iter().flat_map(|client| client.unfinished());
            unfinished.extend(own.map(|index| (other as u32, index)));
        }
        is_held_back(plan, now, host, &unfinished)
    }

    /// An operation has ended, so the clients that are held back look again.
    #[cold]
    pub(super) fn wake_other_clients(&mut self, own: u32, id: CausalId) {
        for host in (0..self.plan.cluster.len() as u32).filter(|&host| host != own) {
            let Some(client) = self.hosts.client_mut(host as usize) else { continue };
            if is_ordered(&self.plan, &client.waiting) {
                self.schedule.push_control(
                    self.now(),
                    id.child(host.into()),
                    ControlEvent::NextOperation { host },
                );
            }
        }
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
        if !self.plan.order.is_empty() {
            self.wake_other_clients(host, id);
        }
        if let Some(exchanges) = &mut self.exchanges
            && let Some((points, node)) = exchanges.completed(address, matches!(outcome, Outcome::Ok(_)))
        {
            let node = self.plan.cluster.index_of(node.into());
            points.into_iter().for_each(|point| self.reach(point, node));
        }
        self.ledger.complete(operation, outcome, now);
        self.record(|world| {
            let operation = panics::format(format_args!("{}", world.history().operation(operation)));
            world.host_record(host, Kind::Complete, id, cause, operation)
        });
    }
}

fn is_expired(plan: &Plan, index: u32, now: Time) -> bool {
    plan.operations[index as usize].at < plan.timeline.chaos && now >= plan.timeline.chaos
}

/// Whether the next of the operations with these indexes still waits for its point.
fn waits_for_point(plan: &Plan, points: Option<&Points>, indexes: &VecDeque<u32>, now: Time) -> bool {
    indexes.iter().find(|&&index| !is_expired(plan, index, now)).is_some_and(|&index| {
        plan.waits.contains_key(&plan.operations[index as usize].id)
            && points.is_some_and(|points| !points.is_released(Waiter::Operation(index), now))
    })
}

/// Whether one of the operations with these indexes waits for another one.
fn is_ordered(plan: &Plan, indexes: &VecDeque<u32>) -> bool {
    indexes.iter().any(|&index| plan.order.iter().any(|pair| pair[1] == plan.operations[index as usize].id))
}

/// `unfinished` has the client and the index of each operation that is due and has not ended, in the order of each client.
fn is_held_back(plan: &Plan, now: Time, host: u32, unfinished: &[(u32, u32)]) -> bool {
    let left = || unfinished.iter().filter(|&&(_, index)| !is_expired(plan, index, now));
    let id = |&(_, index): &(u32, u32)| plan.operations[index as usize].id;
    let next = left().find(|(client, _)| *client == host).map(id);
    next.is_some_and(|next| left().any(|other| plan.order.contains(&[id(other), next])))
}

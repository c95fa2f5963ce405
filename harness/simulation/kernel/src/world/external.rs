//! What [`ExternalWorld`](crate::ExternalWorld) needs: it processes events one by one, in an order that an engine determines.

use stormglass_core::context::Effect;

use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::trace::Record;

use super::World;
use super::effects::Step;
use crate::hosts::Hosts;
use crate::network::{Fate, Network};
use crate::queue::Key;
use crate::schedule::Event;

impl<S: System> World<S> {
    pub(crate) const fn hosts(&self) -> &Hosts<S> {
        &self.hosts
    }

    pub(crate) const fn hosts_mut(&mut self) -> &mut Hosts<S> {
        &mut self.hosts
    }

    pub(crate) fn network(&self) -> &Network {
        &self.network
    }

    /// Sets the clock to `now`, unless it is already later.
    pub(crate) fn advance_to(&mut self, now: Time) {
        self.schedule.advance_to(now);
    }

    /// This id, or a different one in a forked run.
    pub(crate) fn salted(&self, id: CausalId) -> CausalId {
        self.schedule.salted(id)
    }

    /// Removes the next event from the schedule, whenever it is due.
    pub(crate) fn take_event(&mut self) -> Option<(Key, Event<S>)> {
        self.schedule.take()
    }

    /// Processes an event now.
    pub(crate) fn process_event(&mut self, now: Time, key: Key, event: Event<S>) {
        self.begin_external_step(now);
        self.process(key, event);
    }

    /// Lets the application on a host execute a step now. `step` contains the step of its node or client.
    pub(crate) fn step_application(
        &mut self,
        host: u32,
        now: Time,
        id: CausalId,
        step: impl FnOnce(&mut World<S>),
    ) {
        self.begin_external_step(now);
        self.record_step(host, id);
        step(self);
        self.update_roles();
    }

    /// The application on a host emits an event, or only reads its clocks. This is not in the digest, but it counts towards the limit of events.
    pub(crate) fn observe_application(
        &mut self,
        host: u32,
        now: Time,
        id: CausalId,
        event: Option<S::Event>,
    ) {
        self.begin_external_step(now);
        self.record_step(host, id);
        self.ledger.stats_mut().events += 1;
        if let Some(effect) = event.map(Effect::Emit) {
            let step = &Step { host, address: self.address(host), id };
            self.record_effect(step, id.child(0), &effect);
            self.execute_rare(step, id.child(0), effect);
        }
    }

    fn begin_external_step(&mut self, now: Time) {
        self.schedule.advance_to(now);
        self.observations.clear();
    }

    /// Decides the fate of bytes that an application sends, and counts them as a message.
    pub(crate) fn send_bytes(&mut self, from: u32, to: u32, id: CausalId, bytes: u64, now: Time) -> Fate {
        let fate = self.network.fate(from, to, id, bytes, now);
        let stats = self.ledger.stats_mut();
        stats.sent += 1;
        stats.duplicated += u64::from(matches!(fate, Fate::ArrivesTwice(..)));
        stats.dropped += u64::from(matches!(fate, Fate::Lost(_)));
        fate
    }

    /// Adds a record of the engine to the trace, which stays in order of time.
    pub(crate) fn add_record(&mut self, record: Record) {
        let at = record.at.max(self.now());
        if let Some(trace) = &mut self.trace {
            trace.push(Record { at, ..record });
        }
    }

    /// Counts a message that cannot be decoded.
    pub(crate) fn count_invalid_message(&mut self) {
        self.ledger.stats_mut().dropped += 1;
    }

    /// Whether a fault pauses a host. If so, counts this as an effect of the fault, because the caller then pauses the application.
    pub(crate) fn pause_application(&mut self, host: usize) -> bool {
        let fault = self.hosts.inbox(host).paused_by();
        if let Some(fault) = fault {
            self.faults.effect(fault).inputs += 1;
        }
        fault.is_some()
    }

    pub(crate) fn is_fault_active(&self, fault: usize) -> bool {
        self.faults.active(fault).is_some()
    }
}

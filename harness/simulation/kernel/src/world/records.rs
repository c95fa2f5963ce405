//! Records of the trace.

use stormglass_core::context::Effect;
use stormglass_core::id::Address;
use stormglass_core::milestone::Milestone;
use stormglass_core::monitor::View;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_core::trace::{Details, DropReason, Kind, Note, Record, Traced};
use stormglass_threads::panics;

use super::effects::{Numbering, Step};
use super::{Observation, World};
use crate::causes::Causes;
use crate::trace_buffer::TraceBuffer;

/// The ids of the records of fired points are the children of their step from this one on. No step has so many effects.
const FIRED_POINTS: u64 = 1 << 48;

impl<S: System> World<S> {
    /// Ends the trace, and discards the records that were not taken.
    pub fn stop_trace(&mut self) {
        self.trace = None;
        self.causes = Causes::default();
    }

    /// The milestones among the events of the last step, each with its node or client. They need no trace.
    #[must_use]
    pub fn milestones(&self) -> Vec<(Address, Milestone)> {
        let mut milestones = Vec::new();
        for observation in self.observations() {
            let (host, event) = match observation {
                Observation::Emitted(node, event) => (Address::from(*node), event),
                Observation::ClientEmitted(client, event) => (Address::from(*client), event),
                Observation::Changed(node, milestone) => {
                    milestones.push((Address::from(*node), (**milestone).clone()));
                    continue;
                }
                Observation::Crashed(_) | Observation::Reset(_) => continue,
            };
            milestones.extend(S::milestone(event, View::cluster(self)).map(|milestone| (host, milestone)));
        }
        milestones
    }

    /// Adds a record to the trace. `record` runs only if there is a trace.
    #[inline(always)]
    pub(super) fn record(&mut self, record: impl Fn(&World<S>) -> Record) {
        if self.trace.is_some() {
            self.record_traced(None, &record);
        }
    }

    /// The same for a record of a value, whose details the system may state.
    #[inline(always)]
    pub(super) fn record_value(&mut self, value: &Traced<'_, S>, record: impl Fn(&World<S>) -> Record) {
        if self.trace.is_some() {
            self.record_traced(S::OPERATING_SYSTEM.and_then(|os| os.details(value)), &record);
        }
    }

    #[cold]
    #[inline(never)]
    fn record_traced(&mut self, details: Option<Details>, record: &dyn Fn(&World<S>) -> Record) {
        let record = record(self);
        if let Some(trace) = &mut self.trace {
            trace.push(Record { details: details.unwrap_or_default(), ..record });
        }
    }

    /// Begins a step of a host that has no record. Log lines of the step belong to it.
    pub(super) fn record_step(&mut self, host: u32, id: CausalId) {
        let (now, address) = (self.now(), self.address(host));
        if let Some(trace) = &mut self.trace {
            trace.begin_step(now, address, id);
        }
    }

    /// Records an effect of a step. Effects that are missing here are recorded where they are executed.
    pub(super) fn record_effect(&mut self, step: &Step, id: CausalId, effect: &Effect<S>) {
        let Step { host, id: cause, .. } = *step;
        match effect {
            Effect::Send { to, message } => {
                self.record_value(&Traced::Message(message), |world| Record {
                    peer: Some(*to),
                    ..world.host_record(
                        host,
                        Kind::Send,
                        id,
                        cause,
                        panics::format(format_args!("{message:?}")),
                    )
                });
                self.show_to_tap(message);
            }
            Effect::Emit(event) => {
                self.record_value(&Traced::Event(event), |world| {
                    world.host_record(host, Kind::Event, id, cause, panics::format(format_args!("{event:?}")))
                });
            }
            Effect::SetTimer { timer, .. } if self.trace.is_some() => {
                self.causes.insert_timer(host, *timer, cause);
            }
            Effect::Write { mark } if self.trace.is_some() => self.control().note_change(host, *mark, cause),
            Effect::Sync { sync } if self.trace.is_some() => {
                self.record_cause(id, cause);
                self.control().note_sync(host, *sync);
            }
            Effect::Point(label) if *label != crate::script::STEP_MARK => {
                if let Some(trace) = &mut self.trace {
                    trace.add_point(label);
                }
            }
            _ => {}
        }
    }

    pub(super) fn show_to_tap(&self, message: &S::Message) {
        if S::HAS_OS
            && let Some(trace) = &self.trace
        {
            trace.show_to_tap(message);
        }
    }

    /// Records the threads that wait for locks at the end of the run.
    pub(crate) fn record_stuck_threads(&mut self) {
        let Some(os) = S::OPERATING_SYSTEM.filter(|_| self.trace.is_some()) else { return };
        for host in 0..self.hosts.nodes().len() {
            let lines =
                self.hosts.nodes()[host].as_ref().map(|node| os.stuck_threads(node)).unwrap_or_default();
            self.control().note_stuck(host as u32, lines);
        }
    }

    /// Records what a step of a node without effects has done.
    #[cold]
    #[inline(never)]
    pub(super) fn record_quiet_step(&mut self, host: u32, step: CausalId) {
        self.record_fired_points(host, step);
        self.control().note_role(host, step);
    }

    /// Records the `buggify` points that have fired in a step.
    #[cold]
    #[inline(never)]
    pub(super) fn record_fired_points(&mut self, host: u32, step: CausalId) {
        for (index, point) in (0..).zip(self.hosts.reach().take_fired()) {
            let id = step.child(FIRED_POINTS + index);
            self.control().note_on(host, Kind::Log, [id, step], Note::Fired(point.to_owned()));
        }
    }

    /// Records the points and effects of a step that has panicked. The effects are never executed. After other steps, there are none.
    #[cold]
    pub(super) fn record_unfinished_step(&mut self) {
        let effects = std::mem::take(&mut self.effects);
        let Some((address, id)) = self.trace.as_deref().and_then(TraceBuffer::step) else { return };
        let step = Step { host: self.index_of(address), address, id };
        self.record_fired_points(step.host, id);
        let mut numbering = Numbering::default();
        for effect in &effects {
            self.record_effect(&step, id.child(numbering.next(effect)), effect);
        }
    }

    /// Stores the cause of a future event, if there is a trace.
    pub(super) fn record_cause(&mut self, id: CausalId, cause: CausalId) {
        if self.trace.is_some() {
            self.causes.insert(id, cause);
        }
    }

    /// Records that a message to the host `to` is lost.
    pub(super) fn record_drop(
        &mut self,
        from: Address,
        to: u32,
        id: CausalId,
        cause: CausalId,
        why: DropReason,
    ) {
        if self.trace.is_some() {
            self.control().note_drop(from, to, [id, cause], why);
        }
    }

    pub(super) fn host_record(
        &self,
        host: u32,
        kind: Kind,
        id: CausalId,
        cause: CausalId,
        text: String,
    ) -> Record {
        Record {
            at: self.now(),
            address: Some(self.address(host)),
            peer: None,
            kind,
            id,
            cause,
            text,
            details: Details::None,
        }
    }

    /// A record that belongs to no host.
    pub(super) fn general_record(&self, kind: Kind, id: CausalId, text: String) -> Record {
        Record {
            at: self.now(),
            address: None,
            peer: None,
            kind,
            id,
            cause: id,
            text,
            details: Details::None,
        }
    }
}

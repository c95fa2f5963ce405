//! The effects of a step, executed in order.

use stormglass_core::context::Effect;
use stormglass_core::id::Address;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_plan::fault::Release;

use super::{Observation, World};
use crate::schedule::{ControlEvent, Event};
use crate::script::STEP_MARK;

/// The step whose effects are executed.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub(super) host: u32,
    pub(super) address: Address,
    /// The id of the step, which is the cause of its effects.
    pub(super) id: CausalId,
}

/// The ids of passive events are the children of their step from this one on. No step has so many effects.
const PASSIVE_EVENTS: u64 = 1 << 44;

/// Numbers the effects of a step. The number of an effect decides its id, and so its delay and the draws of the step that it causes.
#[derive(Default)]
pub(super) struct Numbering {
    effects: u64,
    events: u64,
}

impl Numbering {
    pub(super) const fn next<S: System>(&mut self, effect: &Effect<S>) -> u64 {
        if matches!(effect, Effect::Emit(_)) && !S::HAS_OS {
            self.events += 1;
            PASSIVE_EVENTS + self.events - 1
        } else {
            self.effects += 1;
            self.effects - 1
        }
    }
}

impl<S: System> World<S> {
    /// Whether the step that has just ended needs [`World::execute_effects`]. To crashes and triggers, a step without effects must look like one
    /// that has only emitted events.
    #[inline(always)]
    pub(super) fn needs_execution(&self) -> bool {
        !self.effects.is_empty() || (!S::HAS_OS && self.hosts.are_watched())
    }

    pub(super) fn execute_effects(&mut self, host: u32, id: CausalId) {
        if self.hosts.are_watched() || self.trace.is_some() {
            if self.trace.is_some() || self.exchanges.is_some() || self.hosts.pending_crash(host).is_some() {
                return self.execute_effects_checked(host, id);
            }
            self.notice_effects(host);
        }
        let step = &Step { host, address: self.address(host), id };
        let mut effects = std::mem::take(&mut self.effects);
        let mut number = 0;
        for effect in &mut effects {
            number += u64::from(self.execute(step, number, effect));
        }
        // Executed effects own no memory, and neither does the list that was left in this one's place.
        for _ in 0..effects.len() {
            std::mem::forget(effects.pop());
        }
        std::mem::forget(std::mem::replace(&mut self.effects, effects));
    }

    /// The same, but records the effects, stops if a pending crash happens between two of them, and begins the faults that they trigger.
    #[cold]
    #[inline(never)]
    fn execute_effects_checked(&mut self, host: u32, id: CausalId) {
        let step = &Step { host, address: self.address(host), id };
        let mut effects = std::mem::take(&mut self.effects);
        if self.trace.is_some() {
            self.record_fired_points(host, id);
        }
        let crash = self.hosts.crash_position(host, &effects);
        let end = crash.unwrap_or(effects.len());
        let first_undone = effects[end..].iter().find_map(|effect| match effect {
            Effect::Write { mark } => Some(*mark),
            _ => None,
        });
        if S::HAS_OS && crash.is_some() {
            // The step of a program ends with its first packet or change of the disk, so it has printed its lines before the crash.
            effects.extract_if(end.., |effect| !matches!(effect, Effect::Emit(_))).for_each(drop);
        } else {
            effects.truncate(end);
        }
        self.effects = effects;
        self.notice_effects(host);
        let mut effects = std::mem::take(&mut self.effects);
        let mut numbering = Numbering::default();
        for effect in &mut effects {
            // A run with a boot always takes this path.
            let id = self.schedule.effect_id(step.id.child(numbering.next(effect)));
            self.record_effect(step, id, effect);
            if let (Some(exchanges), Address::Node(from), Effect::Send { to, message }) =
                (&mut self.exchanges, step.address, &*effect)
                && S::has_payload(message)
                && let Some(point) = exchanges.sent(from, *to, id, self.schedule.now())
            {
                self.reach(point, None);
            }
            self.execute_rare(step, id, std::mem::replace(effect, executed()));
        }
        effects.clear();
        self.effects = effects;
        if self.trace.is_some() && crash.is_none() && self.hosts.is_node(host) {
            self.control().note_role(host, id);
        }
        if let Some(mark) = first_undone {
            self.hosts.disk_mut(host).undo_from(mark);
        }
        if crash.is_some() {
            let number = if S::HAS_OS { end as u64 } else { numbering.effects };
            self.crash_now(host, id.child(number));
        } else if self.hosts.pending_crash(host).is_some() {
            // The crash did not happen in this step, so the disk can forget how to undo it.
            self.hosts.disk_mut(host).keep_undo(true);
        }
        self.control().begin_triggered_faults();
    }

    /// Executes one effect and replaces it with an empty one. The parts of the effect are moved one by one: moving it as a whole
    /// would copy it twice. Returns whether the effect has used its number, by the rule of [`Numbering`].
    #[inline(always)]
    fn execute(&mut self, step: &Step, number: u64, effect: &mut Effect<S>) -> bool {
        let id = || step.id.child(number);
        match effect {
            Effect::Send { to, .. } => {
                let to = *to;
                if let Effect::Send { message, .. } = std::mem::replace(effect, executed()) {
                    self.send(step, id(), to, message);
                }
            }
            Effect::SetTimer { timer, after } => {
                let now = self.schedule.now();
                if let Some(key) = self.hosts.set_timer(step.host, *timer, *after, now, id()) {
                    self.schedule.push(key, Event::Timer { host: step.host, timer: *timer });
                }
            }
            Effect::Write { .. } => {}
            Effect::Point(_) if self.held.is_empty() => {}
            Effect::Emit(_) => {
                if let Effect::Emit(event) = std::mem::replace(effect, executed()) {
                    self.emit(step, event);
                }
                return S::HAS_OS;
            }
            rare => {
                let effect = std::mem::replace(rare, executed());
                self.execute_rare(step, id(), effect);
            }
        }
        true
    }

    #[inline(always)]
    fn emit(&mut self, step: &Step, event: S::Event) {
        self.observations.push(match step.address {
            Address::Node(node) => Observation::Emitted(node, event),
            Address::Client(client) => Observation::ClientEmitted(client, event),
        });
    }

    /// Executes any effect. Messages and timers take this slower path only in traced runs and before a crash.
    #[inline(never)]
    pub(super) fn execute_rare(&mut self, step: &Step, id: CausalId, effect: Effect<S>) {
        let host = step.host;
        match effect {
            Effect::Send { to, message } => {
                let to = self.count_sent(step, to);
                self.send_on_any_link(step, id, to, message);
            }
            Effect::SetTimer { timer, after } => {
                if let Some(key) = self.hosts.set_timer(host, timer, after, self.schedule.now(), id) {
                    self.schedule.push_rare(key, Event::Timer { host, timer });
                }
            }
            Effect::CancelTimer { timer } => self.hosts.cancel_timer(host, timer),
            // The page cache has already changed. Only a crash needs the position of the change.
            Effect::Write { .. } => {}
            Effect::Sync { sync } => {
                let (_, disk_faults) = self.hosts.disk_and_faults(host);
                let now = self.schedule.now();
                let ends =
                    disk_faults.sync_end(id, now, &self.plan.conditions_at(now).1.sync, &mut self.faults);
                self.schedule.push_control(ends, id, ControlEvent::EndSync { host, sync });
            }
            Effect::Emit(event) => self.emit(step, event),
            Effect::Complete(outcome) => self.complete_operation(step, id, outcome),
            Effect::Point(label) if S::SCRIPT.is_some() && label == STEP_MARK => self.direct(true),
            Effect::Point(label) => {
                if !self.held.is_empty() {
                    self.release(&|_, until| matches!(until, Release::Point(point) if point == label));
                }
            }
        }
    }
}

/// What an executed effect is replaced with.
const fn executed<S: System>() -> Effect<S> {
    Effect::Point("")
}

//! Notices the events of nodes for which faults wait.

use stormglass_core::commons::Noticed;
use stormglass_core::context::Effect;
use stormglass_core::id::Address;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_plan::trigger::NodeEvent;

use super::World;
use crate::message_kind::kind_of;
use crate::node_events::NodeEvents;
use crate::schedule::{ControlEvent, Schedule};

impl<S: System> World<S> {
    /// Looks for events among the effects of the current step.
    #[inline(never)]
    pub(super) fn notice_effects(&mut self, host: u32) {
        if self.node_events.is_none() || !self.hosts.is_node(host) {
            return;
        }
        for index in 0..self.effects.len() {
            let Some(events) = &mut self.node_events else { return };
            let event = match &self.effects[index] {
                Effect::Sync { .. } => NodeEvent::UnsyncedWrite,
                Effect::Send { to: Address::Client(_), message } if S::has_payload(message) => {
                    NodeEvent::Reply
                }
                Effect::Send { to: Address::Node(_), message } if events.needs_kinds() => {
                    if !events.is_unusual(host as usize, kind_of(message)) {
                        continue;
                    }
                    NodeEvent::UnusualMessage
                }
                _ => continue,
            };
            self.notice(event, host as usize);
        }
    }

    /// A node has done something. The faults that have waited for it begin after this step.
    pub(super) fn notice(&mut self, event: NodeEvent, node: usize) {
        if let Some(events) = &mut self.node_events {
            begin_faults(events, &mut self.schedule, self.plan.timeline.heal, (event, ""), node);
        }
    }

    /// The same for what the programs of a host have told in the commons.
    pub(super) fn notice_programs(&mut self, host: u32) {
        for noticed in std::mem::take(&mut self.hosts.commons.noticed) {
            let event = match noticed {
                Noticed::Rename => (NodeEvent::Rename, ""),
                Noticed::UnusualLine => (NodeEvent::UnusualLine, ""),
                Noticed::Condition(name) => (NodeEvent::Condition, name),
                Noticed::Preempted(place, span) => {
                    self.faults.note_preemption(&self.plan, host, (self.schedule.now(), span), place);
                    continue;
                }
            };
            if let Some(events) = self.node_events.as_mut().filter(|_| self.hosts.is_node(host)) {
                begin_faults(events, &mut self.schedule, self.plan.timeline.heal, event, host as usize);
            }
        }
    }
}

/// Schedules the faults that have waited for an event. One that would begin after all faults have ended is dropped.
#[inline(never)]
fn begin_faults<S: System>(
    events: &mut NodeEvents,
    schedule: &mut Schedule<S>,
    heal: Time,
    event: (NodeEvent, &str),
    node: usize,
) {
    events.happened(event, node, &mut |fault, id, delay| {
        let at = schedule.now() + delay;
        if delay.is_zero() || at < heal {
            schedule.push_control(at, id, ControlEvent::BeginWaitingFault { fault: fault as u32 });
        }
    });
}

//! Notices the events of nodes for which faults wait.

use stormglass_core::context::Effect;
use stormglass_core::id::Address;
use stormglass_core::system::System;
use stormglass_plan::trigger::NodeEvent;

use super::World;
use crate::message_kind::kind_of;
use crate::schedule::ControlEvent;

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
    #[inline(never)]
    pub(super) fn notice(&mut self, event: NodeEvent, node: usize) {
        let Some(events) = &mut self.node_events else { return };
        let schedule = &mut self.schedule;
        events.happened(event, node, &mut |fault, id| {
            schedule.push_control(
                schedule.now(),
                id,
                ControlEvent::BeginWaitingFault { fault: fault as u32 },
            );
        });
    }
}

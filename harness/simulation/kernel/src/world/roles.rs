//! The roles of nodes, and whether the nodes have recovered.

use stormglass_core::system::{Awaited, Node as _, Role, System};
use stormglass_core::time::Time;
use stormglass_plan::engine::Recovery;
use stormglass_plan::fault::Release;
use stormglass_plan::points::Point;
use stormglass_plan::trigger::NodeEvent;

use super::{Observation, World};
use crate::schedule::ControlEvent;

impl<S: System> World<S> {
    /// Updates the role of a node after its step.
    #[inline(always)]
    pub(super) fn update_role(&mut self, host: u32) {
        if let Some(node) = &self.hosts.nodes()[host as usize] {
            let role = node.role();
            if !self.ledger.surely_has_role(host as usize, role) && self.take_role(host as usize, role) {
                self.on_new_leader();
            }
        }
    }

    /// Updates the roles of the nodes that have emitted an event in this step. Only runs whose emits are not passive need this.
    #[inline(never)]
    pub(super) fn update_roles(&mut self) {
        let (mut elected, mut last) = (false, None);
        for index in 0..self.observations.len() {
            let Observation::Emitted(node, _) = self.observations[index] else { continue };
            if last.replace(node) == Some(node) {
                continue;
            }
            let host = self.index_of(node.into()) as usize;
            let Some(role) = self.hosts.nodes()[host].as_ref().map(S::Node::role) else { continue };
            elected |= self.take_role(host, role);
        }
        if elected {
            self.on_new_leader();
        }
    }

    /// Records the role of a node. Returns whether the node has just become leader.
    #[inline(never)]
    fn take_role(&mut self, host: usize, role: Role) -> bool {
        let (node, now) = (self.plan.cluster.nodes()[host], self.now());
        let has_changed = self.ledger.update_role(host, node, role, now);
        if has_changed {
            self.reach(Point::Event(NodeEvent::RoleChange, role.0), Some(host));
        }
        has_changed && role == Role::LEADER
    }

    /// Releases the messages and begins the faults that wait for a new leader.
    #[cold]
    #[inline(never)]
    fn on_new_leader(&mut self) {
        if !self.held.is_empty() {
            self.release(&|_, until| *until == Release::Leader);
        }
        for (fault, id) in self.faults.take_waiting() {
            self.schedule.push_control(self.now(), id, ControlEvent::BeginWaitingFault { fault });
        }
    }

    /// When the last sync ends that a fault has slowed down.
    pub(crate) fn last_slow_sync(&self) -> Time {
        self.faults.last_sync()
    }

    /// The state of the nodes at the time `by`, when the system should have recovered.
    pub(crate) fn recovery(&self, by: Time) -> Recovery {
        let mut recovery = Recovery {
            by,
            within: by.since(self.plan.timeline.heal.max(self.faults.last_sync()).min(by)),
            awaited: Vec::new(),
            stopped: Vec::new(),
            gave_up: Vec::new(),
        };
        for (host, &id) in self.plan.cluster.nodes().iter().enumerate() {
            let Some(node) = &self.hosts.nodes()[host] else { continue };
            if node.role() == Role::STOPPED {
                let is_damaged = self.faults.damaged().contains(&host);
                if is_damaged { &mut recovery.stopped } else { &mut recovery.gave_up }.push(id);
            }
            if let Some(Awaited { what, since }) = node.awaits() {
                // The node reports the time by its own clock, which may be wrong. Convert it to true time.
                let shown = self.hosts.clock(host).elapsed(self.now());
                let ago = shown.since(since.min(shown));
                let since = Time::ZERO + self.now().since(Time::ZERO).saturating_sub(ago);
                recovery.awaited.push((id, Awaited { what, since }));
            }
        }
        recovery
    }
}

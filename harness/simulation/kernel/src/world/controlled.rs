//! The world as faults and the operator control it.

use std::sync::Arc;

use stormglass_core::change::{Order, Progress};
use stormglass_core::disk::CrashLoss;
use stormglass_core::id::NodeId;
use stormglass_core::metric::Metric;
use stormglass_core::milestone::Milestone;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::{HostEvent, Node as _, Role, System};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::{Forget, Release};
use stormglass_plan::plan::Plan;

use super::control::{Control, Parts};
use super::{Observation, World};
use crate::hosts::HostClock;
use crate::network::Reset;
use crate::schedule::ControlEvent;

impl<S: System> World<S> {
    pub(super) fn control(&mut self) -> &mut dyn Control {
        self
    }
}

impl<S: System> Control for World<S> {
    fn parts(&mut self) -> Parts<'_> {
        Parts {
            plan: &mut self.plan,
            hosts: &mut self.hosts,
            network: &mut self.network,
            faults: &mut self.faults,
            ledger: &mut self.ledger,
            exchanges: self.exchanges.as_deref_mut(),
            points: self.points.as_deref_mut(),
            operator: self.operator.as_mut().map(|operator| &mut ***operator),
            trace: self.trace.as_deref_mut(),
        }
    }

    fn plan(&self) -> Arc<Plan> {
        self.plan.clone()
    }

    fn now(&self) -> Time {
        self.schedule.now()
    }

    fn paths(&self) -> crate::disk_notes::PathsOf {
        |disk| S::OPERATING_SYSTEM.map_or_else(|| disk.paths(), |os| os.paths(disk))
    }

    fn has_operating_system(&self) -> bool {
        S::HAS_OS
    }

    fn schedule(&mut self, at: Time, id: CausalId, event: ControlEvent) {
        self.schedule.push_control(at, id, event);
    }

    fn salted(&self, id: CausalId) -> CausalId {
        self.schedule.salted(id)
    }

    fn role(&self, host: usize) -> Option<Role> {
        Some(self.hosts.nodes()[host].as_ref()?.role())
    }

    fn metrics(&self, host: usize) -> Option<Vec<Metric>> {
        Some(self.hosts.nodes()[host].as_ref()?.metrics())
    }

    fn budget(&self) -> usize {
        self.system.survives(self.hosts.nodes().len())
    }

    fn survives_loss_of(&self, node: NodeId) -> bool {
        self.system.survives_loss_of(node, &self.plan.cluster)
    }

    fn has_version(&self, name: &str) -> bool {
        self.version(name).is_some()
    }

    fn operations(&self, visit: &mut dyn FnMut(Time, Option<Time>, bool)) {
        for one in self.history().operations() {
            visit(one.invoked.at, one.completed.map(|end| end.at), one.outcome.ok().is_some());
        }
    }

    fn crash_node(&mut self, index: usize, host: u32, unsynced: CrashLoss, id: CausalId) {
        World::crash_node(self, index, host, unsynced, id);
    }

    fn kill_client(&mut self, index: usize, host: u32, id: CausalId) {
        World::kill_client(self, index, host, id);
    }

    fn replace_client(&mut self, index: usize, host: u32, id: CausalId) {
        World::replace_client(self, index, host, id);
    }

    fn restart_in(&mut self, node: NodeId, version: &str, id: CausalId) {
        World::restart_in(self, node, version, id);
    }

    fn execute_order(&mut self, node: NodeId, order: Order<'_>, id: CausalId) -> Progress {
        World::execute_order(self, node, order, id)
    }

    fn mark(&mut self, node: NodeId, milestone: Milestone) {
        self.observations.push(Observation::Changed(node, Box::new(milestone)));
    }

    fn end_pause(&mut self, host: u32, index: usize, began: Time) -> Duration {
        self.hosts.end_pause(host, index, began, self.schedule.now())
    }

    fn set_process_paused(&mut self, host: u32, index: usize, id: CausalId, is_paused: bool) {
        if S::HAS_OS && is_paused && self.hosts.pause_process(host, index) {
            let due = self.hosts.armed_timers(host as usize).map(|(_, due)| due).min();
            self.faults.held_timers.extend(due.map(|due| (host, due)));
            World::notify(self, host, id, HostEvent::Paused);
        } else if S::HAS_OS && !is_paused && self.hosts.resume_process(host, index) {
            // A paused process sets no timer, so the one that it has missed is no input of its host.
            let now = self.now();
            let missed =
                self.faults.held_timers.extract_if(.., |it| it.0 == host).filter(|it| it.1 < now).count();
            self.faults.effect(index).inputs += missed as u64;
            World::notify(self, host, id, HostEvent::Resumed);
        }
    }

    fn notify(&mut self, host: u32, cause: CausalId, event: HostEvent) {
        if S::HAS_OS {
            World::notify(self, host, cause, event);
        }
    }

    fn change_clock(&mut self, host: u32, id: CausalId, change: &dyn Fn(&mut HostClock) -> bool) {
        World::change_clock(self, host, id, change);
    }

    fn release(&mut self, is_released: &dyn Fn(usize, &Release) -> bool) {
        World::release(self, is_released);
    }

    fn reset(&mut self, reset: Reset, id: CausalId) {
        World::reset(self, reset, id);
    }

    fn forget(&mut self, links: &Reset, fault: &Forget) {
        World::forget(self, links, fault);
    }

    fn end_interception(&mut self, fault: usize) {
        if S::HAS_OS {
            World::end_interception(self, fault);
        }
    }
}

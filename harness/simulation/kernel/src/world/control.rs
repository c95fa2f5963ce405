//! A world without the types of its system. Faults and the operator act through this trait, so their code is compiled only once.

use std::sync::Arc;

use stormglass_core::change::{Order, Progress};
use stormglass_core::disk::CrashLoss;
use stormglass_core::id::NodeId;
use stormglass_core::metric::Metric;
use stormglass_core::milestone::Milestone;
use stormglass_core::random::CausalId;
use stormglass_core::system::{HostEvent, Role};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::{Forget, Release};
use stormglass_plan::plan::Plan;

use super::key_of;
use crate::disk_notes::PathsOf;
use crate::exchanges::Exchanges;
use crate::hosts::{HostClock, Machines};
use crate::injected_faults::InjectedFaults;
use crate::ledger::Books;
use crate::network::{Network, Reset};
use crate::operator::Operator;
use crate::points::Points;
use crate::schedule::ControlEvent;
use crate::trace_buffer::TraceBuffer;

/// The parts of a world that do not depend on its system.
pub(super) struct Parts<'w> {
    pub(super) plan: &'w mut Arc<Plan>,
    pub(super) hosts: &'w mut Machines,
    pub(super) network: &'w mut Network,
    pub(super) faults: &'w mut InjectedFaults,
    pub(super) ledger: &'w mut Books,
    pub(super) exchanges: Option<&'w mut Exchanges>,
    pub(super) points: Option<&'w mut Points>,
    pub(super) operator: Option<&'w mut Operator>,
    pub(super) trace: Option<&'w mut TraceBuffer>,
}

/// What needs the types of the system. Each method does the same as that of the world with its name, if there is one.
pub(super) trait Control {
    fn parts(&mut self) -> Parts<'_>;
    fn plan(&self) -> Arc<Plan>;
    fn now(&self) -> Time;
    fn has_operating_system(&self) -> bool;
    fn paths(&self) -> PathsOf;
    fn schedule(&mut self, at: Time, id: CausalId, event: ControlEvent);
    fn salted(&self, id: CausalId) -> CausalId;

    /// The role of a node; `None` while it is down.
    fn role(&self, host: usize) -> Option<Role>;
    /// The metrics of a node; `None` while it is down.
    fn metrics(&self, host: usize) -> Option<Vec<Metric>>;
    /// How many copies the system survives losing.
    fn budget(&self) -> usize;
    fn survives_loss_of(&self, node: NodeId) -> bool;
    fn has_version(&self, name: &str) -> bool;
    /// Passes each operation so far to `visit`: when it was invoked, when it completed, and whether it succeeded.
    fn operations(&self, visit: &mut dyn FnMut(Time, Option<Time>, bool));

    fn crash_node(&mut self, index: usize, host: u32, unsynced: CrashLoss, id: CausalId);
    fn kill_client(&mut self, index: usize, host: u32, id: CausalId);
    fn replace_client(&mut self, index: usize, host: u32, id: CausalId);
    fn restart_in(&mut self, node: NodeId, version: &str, id: CausalId);
    fn execute_order(&mut self, node: NodeId, order: Order<'_>, id: CausalId) -> Progress;
    fn mark(&mut self, node: NodeId, milestone: Milestone);
    fn end_pause(&mut self, host: u32, index: usize, began: Time) -> Duration;
    /// Pauses or resumes the process of a host that has an operating system, and tells the host.
    fn set_process_paused(&mut self, host: u32, index: usize, id: CausalId, is_paused: bool);
    fn notify(&mut self, host: u32, cause: CausalId, event: HostEvent);
    fn change_clock(&mut self, host: u32, id: CausalId, change: &dyn Fn(&mut HostClock) -> bool);
    fn release(&mut self, is_released: &dyn Fn(usize, &Release) -> bool);
    fn reset(&mut self, reset: Reset, id: CausalId);
    fn forget(&mut self, links: &Reset, fault: &Forget);
    fn end_interception(&mut self, fault: usize);
}

impl dyn Control + '_ {
    pub(super) fn is_node(&self, host: u32) -> bool {
        (host as usize) < self.plan().cluster.nodes().len()
    }

    /// The cause of what a fault does to one of its hosts. It depends on the name of the host and not on its index, so it does not
    /// change if another host is removed.
    pub(super) fn child_for(&self, id: CausalId, host: usize) -> CausalId {
        id.child(key_of(self.plan().cluster.address_at(host)))
    }
}

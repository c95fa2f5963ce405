//! What faults do, from their beginning to their end.
//!
//! All state that a fault changes is stored with the index of the fault in the plan. The end of the fault removes exactly this
//! state. Each family of faults has its own file.

use stormglass_core::disk::{DiskFault, DiskFaultKind};
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::system::{HostEvent, Node as _, System};
use stormglass_core::trace::Kind;
use stormglass_plan::fault::{BitRot, MisdirectedWrite, OpenFault, ReadError, Target};
use stormglass_plan::kind::Family;
use stormglass_plan::plan::OpenPlannedFault;
use stormglass_plan::trigger::Trigger;

use super::{World, key_of};
use crate::hosts::HostClock;
use crate::queue::FOLLOW_UP;
use crate::schedule::{ControlEvent, Event};
use target::Targets;

mod links;
mod load;
mod network;
mod process;
mod region;
mod target;

/// The digest uses this instead of a host for events that belong to no host.
const NO_HOST: u32 = u32::MAX;

impl<S: System> World<S> {
    /// The time of a fault has come. It begins now, or it waits for its trigger or for the next leader.
    #[cold]
    pub(super) fn fault_due(&mut self, index: usize, id: CausalId) {
        if self.faults.are_cancelled() {
            return;
        }
        let OpenPlannedFault { at, until, ref inject, .. } = self.plan.faults[index];
        let healing = at >= self.plan.timeline.heal;
        if let Some(trigger) = self.plan.faults[index].after.clone() {
            match (trigger, &mut self.node_events, &mut self.triggers) {
                _ if healing => {}
                (Trigger::Event { kind, nth, .. }, Some(events), _) => events.wait(kind, nth, index, id),
                (trigger, _, Some(triggers)) => triggers.wait(trigger, index, id),
                (trigger, ..) => unreachable!("the world has not prepared for a fault {trigger}"),
            }
            return;
        }
        if inject.waits_for_leader() {
            if !healing {
                self.faults.wait_for_leader(index as u32, id);
            }
            return;
        }
        // Events of the same time happen in any order, so the planned end may have passed already.
        if at == until && (healing || inject.kind().lasts().is_some()) {
            self.schedule.push_control(until, id.child(0), ControlEvent::EndFault { fault: index as u32 });
        }
        self.begin_fault(index, id);
    }

    /// Begins the faults whose triggers have happened in the step that has just ended.
    pub(super) fn begin_triggered_faults(&mut self) {
        let Some(triggers) = &mut self.triggers else { return };
        for (index, id) in triggers.take_fired() {
            self.begin_waiting_fault(index, self.schedule.salted(id));
        }
    }

    /// A fault that has waited for its trigger or for a leader begins. It lasts as long as planned.
    #[cold]
    pub(super) fn begin_waiting_fault(&mut self, index: usize, id: CausalId) {
        if self.faults.are_cancelled() {
            return;
        }
        let OpenPlannedFault { at, until, .. } = self.plan.faults[index];
        let until = (self.now() + until.since(at)).min(self.plan.timeline.heal);
        if let Some(events) = &mut self.node_events {
            events.preferred = events.node_of(index);
        }
        self.begin_fault(index, id);
        if let Some(events) = &mut self.node_events {
            events.preferred = None;
        }
        let end = ControlEvent::EndFault { fault: index as u32 };
        self.schedule.push_control(until, id.child(0), end);
    }

    /// Begins a fault. Its target is chosen now and does not change later.
    #[cold]
    fn begin_fault(&mut self, index: usize, id: CausalId) {
        self.ledger.add_event(NO_HOST, id, self.schedule.now());
        let plan = self.plan.clone();
        let fault = &plan.faults[index];
        let mut draws = Draws::new(id, Purpose::Target);
        match fault.inject.kind().family() {
            Family::Network => self.begin_link_fault(index, id, &fault.inject, &mut draws),
            Family::Region => self.begin_region_fault(index, id, &fault.inject, &mut draws),
            Family::Load => self.begin_load_fault(index, id, &fault.inject, &mut draws),
            Family::Process | Family::Disk | Family::Clock => {
                let fields = fault.inject.fields();
                let (_, target) = fields.first().expect("faults of single hosts have a target");
                let mut on = self.resolve(target, &mut draws);
                let selected = on.len();
                if fault.inject.kind().destroys() {
                    let budget = self.system.survives(self.hosts.nodes().len());
                    let may_lose = |node| self.system.survives_loss_of(node, &plan.cluster);
                    self.faults.damage(&plan, index, self.schedule.now(), &mut on, (budget, &may_lose));
                }
                self.record_begin(index, id, &on);
                self.faults.effect(index).spared += (selected - on.len()) as u64;
                for &host in &on {
                    self.begin_host_fault(index, self.child_for(id, host), fault, host as u32);
                }
            }
        }
    }

    /// Begins a fault on one of its hosts.
    fn begin_host_fault(&mut self, index: usize, id: CausalId, fault: &OpenPlannedFault, host: u32) {
        match fault.inject.kind().family() {
            Family::Process => self.begin_process_fault(index, id, &fault.inject, host),
            Family::Disk => self.begin_disk_fault(index, id, fault, host),
            Family::Clock => {
                self.faults.effect(index).clocks += 1;
                let now = self.now();
                self.change_clock(host, id, |clock| clock.begin_fault(index, &fault.inject, now));
            }
            Family::Network | Family::Region | Family::Load => {
                unreachable!("{} is not a fault of single hosts", fault.inject.name())
            }
        }
    }

    /// Ends a fault, if it is active.
    #[cold]
    pub(super) fn end_fault(&mut self, index: usize, id: CausalId) {
        let now = self.now();
        let Some(on) = self.faults.end(index, now) else { return };
        self.ledger.add_event(NO_HOST, id, now);
        let plan = self.plan.clone();
        let fault = &plan.faults[index].inject;
        match fault.kind().family() {
            Family::Network => self.end_link_fault(index, fault),
            Family::Region => self.end_region_fault(index, id, fault, &on),
            Family::Load => self.end_load_fault(index, id, fault, &on),
            family => {
                for &host in &on {
                    let (id, host) = (self.child_for(id, host), host as u32);
                    match family {
                        Family::Process => self.end_process_fault(index, id, fault, host),
                        Family::Disk => self.end_disk_fault(index, host),
                        // The effect of a jump is permanent.
                        _ if matches!(fault, OpenFault::ClockJump(_)) => {}
                        _ => self.change_clock(host, id, |clock| clock.end_fault(index, fault, now)),
                    }
                }
            }
        }
        self.record(|world| world.general_record(Kind::Fault, id, format!("{} ends", fault.name())));
    }

    /// The heal phase begins: all active faults end, and no fault waits any more.
    #[cold]
    pub(super) fn heal(&mut self, id: CausalId) {
        self.record(|world| world.general_record(Kind::Phase, id, "heal".to_owned()));
        if self.plan.quiet_end {
            self.network.end_steady_loss();
        }
        self.faults.take_waiting();
        if let Some(triggers) = &mut self.triggers {
            triggers.end_waiting();
        }
        if let Some(events) = &mut self.node_events {
            events.end_waiting();
        }
        for index in 0..self.plan.faults.len() {
            self.end_fault(index, id.child(self.plan.faults[index].id));
        }
    }

    /// Changes the clock of a host. Its timers follow the clock, so some of them are scheduled again.
    fn change_clock(&mut self, host: u32, id: CausalId, change: impl FnOnce(&mut HostClock) -> bool) {
        for (timer, key) in self.hosts.change_clock(host, change) {
            self.schedule.push_rare(key, Event::Timer { host, timer });
        }
        if S::OPERATING_SYSTEM {
            self.notify(host, id, HostEvent::ClockChanged);
        }
    }

    fn begin_disk_fault(&mut self, index: usize, id: CausalId, fault: &OpenPlannedFault, host: u32) {
        let (disk, disk_faults) = self.hosts.disk_and_faults(host);
        let kind = match &fault.inject {
            OpenFault::BitRot(BitRot { bits, .. }) => {
                let flipped = disk.flip_bits(*bits, &mut Draws::new(id, Purpose::Disk));
                self.faults.effect(index).bytes += flipped;
                return;
            }
            OpenFault::ReadError(ReadError { rate, .. }) => DiskFaultKind::Unreadable(*rate),
            OpenFault::FullDisk(_) => DiskFaultKind::Full,
            OpenFault::MisdirectedWrite(MisdirectedWrite { rate, .. }) => DiskFaultKind::Misdirected(*rate),
            _ => return disk_faults.begin(index, fault),
        };
        disk.add_fault(DiskFault::new(index as u64, id, kind));
    }

    fn end_disk_fault(&mut self, index: usize, host: u32) {
        let (disk, disk_faults) = self.hosts.disk_and_faults(host);
        self.faults.effect(index).accesses += disk.remove_fault(index as u64);
        for (sync, id) in disk_faults.end(index) {
            let end = ControlEvent::EndSync { host, sync };
            self.schedule.push_control(self.schedule.now(), id.child(FOLLOW_UP), end);
        }
    }

    fn targets(&self) -> Targets {
        let mut roles = Vec::new();
        for node in self.hosts.nodes() {
            roles.push(node.as_ref().map(S::Node::role));
        }
        let preferred = self.node_events.as_ref().and_then(|events| events.preferred);
        Targets { plan: self.plan.clone(), roles, last_leader: self.ledger.last_leader(), preferred }
    }

    /// The hosts that a target means now, in ascending order.
    fn resolve(&self, target: &Target, draws: &mut Draws) -> Vec<usize> {
        self.targets().resolve(target, draws)
    }

    /// Records that a fault begins on these hosts.
    fn record_begin(&mut self, index: usize, id: CausalId, on: &[usize]) {
        self.record(|world| world.general_record(Kind::Fault, id, world.targets().describe_begin(index, on)));
        self.faults.begin(&self.plan, index, self.schedule.now(), id, on);
    }

    /// The cause of what a fault does to one of its hosts. It depends on the name of the host and not on its index, so it does not
    /// change if another host is removed.
    pub(super) fn child_for(&self, id: CausalId, host: usize) -> CausalId {
        id.child(key_of(self.address(host as u32)))
    }
}

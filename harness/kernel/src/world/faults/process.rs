//! Faults of nodes: crashes, restarts, pauses and slowness.

use stormglass_core::disk::CrashLoss;
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::system::{HostEvent, System};
use stormglass_core::time::Duration;
use stormglass_core::trace::Kind;
use stormglass_plan::fault::{Crash, CrashAtPoint, CrashInRecovery, OpenFault, RollingRestart, Slow};
use stormglass_plan::trigger::NodeEvent;

use crate::hosts::{CrashTrigger, Input, PendingCrash, RecoveryPosition, RepeatedCrash};
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;
use crate::world::changes::BY_OPERATOR;
use crate::world::{Observation, World};

impl<S: System> World<S> {
    pub(super) fn begin_process_fault(&mut self, index: usize, id: CausalId, fault: &OpenFault, host: u32) {
        match fault {
            OpenFault::Pause(_) if S::OPERATING_SYSTEM && self.hosts.is_node(host) => {
                if self.hosts.pause_process(host, index) {
                    self.notify(host, id, HostEvent::Paused);
                }
            }
            OpenFault::Pause(_) => self.hosts.begin_pause(host, index),
            OpenFault::Slow(Slow { factor, step, .. }) => {
                self.hosts.begin_slowdown(host, index, *factor, *step);
            }
            OpenFault::ShortIo(_) => self.tell_short_io(host, id),
            // Clients have their own fault.
            _ if !self.hosts.is_node(host) => {}
            OpenFault::Crash(Crash { after_effects: None, unsynced, .. }) => {
                self.crash_node(index, host, *unsynced, id);
            }
            OpenFault::Crash(Crash { after_effects: Some(effects), unsynced, .. }) => {
                self.arm_crash(index, host, CrashTrigger::StepEffects(*effects), *unsynced);
            }
            OpenFault::CrashAtPoint(CrashAtPoint { point, nth, unsynced, .. }) => {
                self.arm_crash(index, host, CrashTrigger::Point(point.clone(), *nth), *unsynced);
            }
            OpenFault::CrashInRecovery(CrashInRecovery {
                after_effects,
                down,
                times,
                first_unsynced,
                unsynced,
                ..
            }) => {
                let (down, unsynced) = (*down, *unsynced);
                let (position, default_times) = match after_effects {
                    Some(effects) => (RecoveryPosition::Effects(*effects), 2),
                    None => (RecoveryPosition::Every(0), u32::MAX),
                };
                let left = times.unwrap_or(default_times).saturating_sub(1);
                let crash = RepeatedCrash { fault: index, left, position, down, unsynced };
                self.hosts.begin_repeated_crash(host, crash);
                self.crash_node(index, host, first_unsynced.unwrap_or(unsynced), id);
                self.end_downtime_after(down, index, host, id);
            }
            OpenFault::RollingRestart(RollingRestart { down, gap, .. }) => {
                let on = self.faults.active(index).map_or(&[][..], |active| &active.on);
                let turn = on.iter().position(|&other| other == host as usize).unwrap_or(0);
                let at = self.now() + (*down + *gap) * turn as u64;
                self.schedule.push_control(
                    at,
                    id,
                    ControlEvent::RollingRestart { fault: index as u32, host },
                );
            }
            OpenFault::Wipe(_) => {
                self.crash_node(index, host, CrashLoss::Everything, id);
                let bytes = self.hosts.disk_mut(host).wipe();
                self.faults.effect(index).bytes += bytes;
                self.ledger.stats_mut().bytes_lost += bytes;
            }
            other => unreachable!("{} is not a fault of processes", other.name()),
        }
    }

    pub(super) fn end_process_fault(&mut self, index: usize, id: CausalId, fault: &OpenFault, host: u32) {
        match fault {
            OpenFault::Pause(_) if S::OPERATING_SYSTEM && self.hosts.is_node(host) => {
                if self.hosts.resume_process(host, index) {
                    self.notify(host, id, HostEvent::Resumed);
                }
            }
            OpenFault::Pause(_) => {
                let now = self.now();
                let began = self.faults.began_at(index);
                self.faults.effect(index).delay += self.hosts.end_pause(host, index, began, now);
                self.schedule.push_control(now, id, ControlEvent::Wake { host });
            }
            OpenFault::Slow(_) => self.hosts.end_slowdown(host, index),
            OpenFault::ShortIo(_) => self.tell_short_io(host, id),
            _ => {
                self.hosts.cancel_crashes(host, index);
                self.end_downtime(index, host, id);
            }
        }
    }

    /// Adds a crash that happens when the host reaches the trigger, unless the host is down.
    fn arm_crash(&mut self, index: usize, host: u32, trigger: CrashTrigger, unsynced: CrashLoss) {
        if !self.hosts.is_down(host) {
            self.hosts.arm_crash(host, PendingCrash { fault: index, trigger, unsynced });
        }
    }

    /// The pending crash of a host happens.
    #[cold]
    pub(in crate::world) fn crash_now(&mut self, host: u32, id: CausalId) {
        let Some(PendingCrash { fault, unsynced, .. }) = self.hosts.disarm_crash(host) else { return };
        self.crash_node(fault, host, unsynced, id);
        if let Some(down) = self.hosts.repeated_downtime(host, fault) {
            self.end_downtime_after(down, fault, host, id);
        }
    }

    /// A node crashes and stays down until the fault ends. It loses its memory, timers and inbox, and the part of its disk that
    /// `unsynced` names. If only its process had crashed before, a power loss now destroys the page cache.
    #[cold]
    pub(super) fn crash_node(&mut self, index: usize, host: u32, unsynced: CrashLoss, id: CausalId) {
        self.hosts.begin_downtime(host, index);
        if self.hosts.is_down(host) {
            if unsynced.is_power_loss() {
                if S::OPERATING_SYSTEM {
                    self.hosts.cut_power(host);
                }
                self.lose_unsynced(index, host, unsynced, id);
            }
            return;
        }
        let waiting = if S::OPERATING_SYSTEM && !unsynced.is_power_loss() {
            Some(self.hosts.kill(host, index))
        } else {
            self.hosts.confinement().enter(host, self.now());
            self.hosts.stop(host, index);
            None
        };
        self.faults.effect(index).downs += 1;
        let bytes = self.lose_unsynced(index, host, unsynced, id);
        let (now, node) = (self.now(), self.plan.cluster.nodes()[host as usize]);
        self.observations.push(Observation::Crashed(node));
        self.ledger.node_crashed(host, node, now);
        self.ledger.add_event(host, id, now);
        self.record(|world| {
            let loss = match unsynced.is_power_loss() {
                true => format!("and loses {bytes} unsynced bytes"),
                false => "and its page cache survives".to_owned(),
            };
            world.host_record(host, Kind::Crash, id, id, loss)
        });
        if S::OPERATING_SYSTEM
            && let Some(waiting) = waiting
        {
            self.notify_killed(host, id, waiting);
        }
    }

    /// Destroys the part of the disk that `unsynced` names. Returns the number of lost bytes.
    fn lose_unsynced(&mut self, index: usize, host: u32, unsynced: CrashLoss, id: CausalId) -> u64 {
        let atomic_write = self.plan.disk.atomic_write as usize;
        let draws = &mut Draws::new(id, Purpose::Disk);
        let damage = self.hosts.disk_mut(host).crash(unsynced, atomic_write, draws);
        self.ledger.stats_mut().bytes_lost += damage.bytes_lost;
        let effect = self.faults.effect(index);
        effect.bytes += damage.bytes_lost;
        effect.torn += damage.torn;
        damage.bytes_lost
    }

    /// The fault no longer keeps the host down. The host restarts, unless another fault keeps it down.
    pub(super) fn end_downtime(&mut self, index: usize, host: u32, id: CausalId) {
        if self.hosts.end_downtime(host, index) {
            self.schedule.push_control(self.now(), id, ControlEvent::Restart { host });
        }
    }

    /// Ends the downtime of a host after the time `down`, although the fault is still active.
    fn end_downtime_after(&mut self, down: Duration, index: usize, host: u32, id: CausalId) {
        let end = ControlEvent::EndDowntime { fault: index as u32, host };
        self.schedule.push_control(self.now() + down, id.child(FOLLOW_UP), end);
    }

    /// A host restarts before the fault ends. It may crash again during its recovery.
    #[cold]
    pub(in crate::world) fn restart_early(&mut self, index: usize, host: u32, id: CausalId) {
        if self.faults.active(index).is_some() {
            self.hosts.arm_repeated_crash(host, index);
            self.end_downtime(index, host, id);
        }
    }

    /// A rolling restart reaches a host.
    #[cold]
    pub(in crate::world) fn rolling_restart(&mut self, index: usize, host: u32, id: CausalId) {
        if self.faults.active(index).is_none() {
            return;
        }
        let OpenFault::RollingRestart(RollingRestart { down, unsynced, .. }) = self.plan.faults[index].inject
        else {
            unreachable!("only the fault rolling-restart restarts hosts in turn")
        };
        self.crash_node(index, host, unsynced, id);
        self.end_downtime_after(down, index, host, id);
    }

    /// A host starts for the first time.
    pub(in crate::world) fn boot(&mut self, host: u32, id: CausalId) {
        // If it has crashed before, it starts when the crash ends.
        if !self.hosts.is_down(host) {
            self.accept(host, id, Input::Start);
        }
    }

    /// A node restarts, unless another fault has stopped it in the meantime.
    #[cold]
    pub(in crate::world) fn restart_node(&mut self, host: u32, id: CausalId) {
        let now = self.now();
        let Some(stopped_by) = self.hosts.restart(host, now) else { return };
        let node = self.plan.cluster.nodes()[host as usize];
        let down = self.ledger.node_restarted(node, now);
        if stopped_by != BY_OPERATOR {
            self.faults.effect(stopped_by).down += down;
        }
        let killed = if S::OPERATING_SYSTEM { self.hosts.take_killed(host) } else { None };
        self.hosts.confinement().enter(host, self.now());
        self.hosts.replace_node(
            host,
            killed.unwrap_or_else(|| self.system_of(node).node(node, &self.plan.cluster)),
        );
        if self.hosts.pending_crash(host).is_some() {
            // Another fault may have reset the disk while the node was down.
            self.hosts.disk_mut(host).keep_undo(true);
        }
        if S::OPERATING_SYSTEM && self.hosts.process_paused_by(host).is_some() {
            self.notify(host, id, HostEvent::Paused);
        }
        if S::OPERATING_SYSTEM && self.faults.short_io(&self.plan, host).is_some() {
            self.tell_short_io(host, id.child(FOLLOW_UP));
        }
        self.notice(NodeEvent::Restart, host as usize);
        self.accept(host, id, Input::Start);
        self.resume_deferred(node, id);
    }
}

//! Faults of nodes: crashes, restarts, pauses and slowness.

use stormglass_core::disk::CrashLoss;
use stormglass_core::network::LookupFault;
use stormglass_core::random::{CausalId, Draws, Purpose, Ratio};
use stormglass_core::system::HostEvent;
use stormglass_core::time::Duration;
use stormglass_plan::fault::{BadLookups, Crash, CrashAtPoint, CrashInRecovery, Fault, RollingRestart, Slow};
use stormglass_plan::kind::Kind;

use crate::hosts::{CrashTrigger, PendingCrash, RecoveryPosition, RepeatedCrash};
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;
use crate::world::control::Control;

impl dyn Control + '_ {
    pub(super) fn begin_process_fault(&mut self, index: usize, id: CausalId, fault: &Fault, host: u32) {
        match fault {
            Fault::Pause(_) if self.has_operating_system() && self.is_node(host) => {
                self.set_process_paused(host, index, id, true);
            }
            Fault::Pause(_) => self.parts().hosts.begin_pause(host, index),
            Fault::Slow(Slow { factor, step, .. }) => {
                self.parts().hosts.begin_slowdown(host, index, *factor, *step);
            }
            Fault::ShortIo(_) | Fault::Preempt(_) | Fault::BadLookups(_) => {
                self.tell_host(host, id, fault.kind());
            }
            // Clients have their own fault.
            _ if !self.is_node(host) => {}
            Fault::Crash(Crash { after_effects: None, unsynced, .. }) => {
                self.crash_node(index, host, *unsynced, id);
            }
            Fault::Crash(Crash { after_effects: Some(effects), unsynced, .. }) => {
                self.arm_crash(index, host, CrashTrigger::StepEffects(*effects), *unsynced);
            }
            Fault::CrashAtPoint(CrashAtPoint { point, nth, unsynced, .. }) => {
                self.arm_crash(index, host, CrashTrigger::Point(point.clone(), *nth), *unsynced);
            }
            Fault::CrashInRecovery(CrashInRecovery {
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
                self.parts().hosts.begin_repeated_crash(host, crash);
                self.crash_node(index, host, first_unsynced.unwrap_or(unsynced), id);
                self.end_downtime_after(down, index, host, id);
            }
            Fault::RollingRestart(RollingRestart { down, gap, .. }) => {
                let on = self.parts().faults.active(index).map_or(&[][..], |active| &active.on);
                let turn = on.iter().position(|&other| other == host as usize).unwrap_or(0);
                let at = self.now() + (*down + *gap) * turn as u64;
                self.schedule(at, id, ControlEvent::RollingRestart { fault: index as u32, host });
            }
            Fault::Wipe(_) => {
                self.crash_node(index, host, CrashLoss::Everything, id);
                let bytes = self.parts().hosts.disk_mut(host).wipe();
                self.parts().faults.effect(index).bytes += bytes;
                self.parts().ledger.stats_mut().bytes_lost += bytes;
            }
            other => unreachable!("{} is not a fault of processes", other.name()),
        }
    }

    pub(super) fn end_process_fault(&mut self, index: usize, id: CausalId, fault: &Fault, host: u32) {
        match fault {
            Fault::Pause(_) if self.has_operating_system() && self.is_node(host) => {
                self.set_process_paused(host, index, id, false);
            }
            Fault::Pause(_) => {
                let now = self.now();
                let began = self.parts().faults.began_at(index);
                let waited = self.end_pause(host, index, began);
                self.parts().faults.effect(index).delay += waited;
                self.schedule(now, id, ControlEvent::Wake { host });
            }
            Fault::Slow(_) => self.parts().hosts.end_slowdown(host, index),
            Fault::ShortIo(_) | Fault::Preempt(_) | Fault::BadLookups(_) => {
                self.tell_host(host, id, fault.kind());
            }
            _ => {
                self.parts().hosts.cancel_crashes(host, index);
                self.end_downtime(index, host, id);
            }
        }
    }

    /// Tells a node what the latest active fault of this kind does to its calls, threads or lookups, or that there is none.
    pub(in crate::world) fn tell_host(&mut self, host: u32, cause: CausalId, kind: Kind) {
        if self.is_node(host) {
            let plan = self.plan();
            let event = match self.parts().faults.latest(&plan, host, kind).map(|it| &plan.faults[it].inject)
            {
                Some(Fault::ShortIo(it)) => {
                    HostEvent::ShortIo { short: it.short, interrupted: it.interrupted }
                }
                Some(Fault::Preempt(it)) => HostEvent::Preempt(Some(it.for_host())),
                Some(&Fault::BadLookups(BadLookups { rate, delay, fails, .. })) => {
                    HostEvent::Lookups(Some(LookupFault { rate, delay, fails }))
                }
                _ if kind == Kind::BadLookups => HostEvent::Lookups(None),
                _ if kind == Kind::Preempt => HostEvent::Preempt(None),
                _ => HostEvent::ShortIo { short: Ratio::ZERO, interrupted: Ratio::ZERO },
            };
            self.notify(host, cause, event);
        }
    }

    /// Adds a crash that happens when the host reaches the trigger, unless the host is down.
    fn arm_crash(&mut self, index: usize, host: u32, trigger: CrashTrigger, unsynced: CrashLoss) {
        if !self.parts().hosts.is_down(host) {
            self.parts().hosts.arm_crash(host, PendingCrash { fault: index, trigger, unsynced });
        }
    }

    /// Destroys the part of the disk that `unsynced` names. Returns the number of lost bytes.
    pub(in crate::world) fn lose_unsynced(
        &mut self,
        index: usize,
        host: u32,
        unsynced: CrashLoss,
        id: CausalId,
    ) -> u64 {
        let atomic_write = self.plan().conditions_at(self.now()).1.atomic_write as usize;
        let draws = &mut Draws::new(id, Purpose::Disk);
        let damage = self.parts().hosts.disk_mut(host).crash(unsynced, atomic_write, draws);
        self.parts().ledger.stats_mut().bytes_lost += damage.bytes_lost;
        let effect = self.parts().faults.effect(index);
        effect.bytes += damage.bytes_lost;
        effect.torn += damage.torn;
        damage.bytes_lost
    }

    /// The fault no longer keeps the host down. The host restarts, unless another fault keeps it down.
    pub(super) fn end_downtime(&mut self, index: usize, host: u32, id: CausalId) {
        if self.parts().hosts.end_downtime(host, index) {
            self.schedule(self.now(), id, ControlEvent::Restart { host });
        }
    }

    /// Ends the downtime of a host after the time `down`, although the fault is still active.
    pub(in crate::world) fn end_downtime_after(
        &mut self,
        down: Duration,
        index: usize,
        host: u32,
        id: CausalId,
    ) {
        let end = ControlEvent::EndDowntime { fault: index as u32, host };
        self.schedule(self.now() + down, id.child(FOLLOW_UP), end);
    }

    /// A host restarts before the fault ends. It may crash again during its recovery.
    pub(in crate::world) fn restart_early(&mut self, index: usize, host: u32, id: CausalId) {
        if self.parts().faults.active(index).is_some() {
            self.parts().hosts.arm_repeated_crash(host, index);
            self.end_downtime(index, host, id);
        }
    }

    /// A rolling restart reaches a host.
    pub(in crate::world) fn rolling_restart(&mut self, index: usize, host: u32, id: CausalId) {
        if self.parts().faults.active(index).is_none() {
            return;
        }
        let Fault::RollingRestart(RollingRestart { down, unsynced, .. }) = self.plan().faults[index].inject
        else {
            unreachable!("only the fault rolling-restart restarts hosts in turn")
        };
        self.crash_node(index, host, unsynced, id);
        self.end_downtime_after(down, index, host, id);
    }
}

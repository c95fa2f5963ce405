//! Repeated crashes: a node restarts and crashes again before it has recovered.

use stormglass_core::disk::CrashLoss;
use stormglass_core::time::Duration;

use super::{CrashTrigger, Machines, PendingCrash};

/// Crashes that will happen, each while the node recovers from the one before.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RepeatedCrash {
    /// The index of the fault in the plan.
    pub(crate) fault: usize,
    /// The largest number of further crashes.
    pub(crate) left: u32,
    pub(crate) position: RecoveryPosition,
    pub(crate) down: Duration,
    pub(crate) unsynced: CrashLoss,
}

/// When a node crashes during its recovery.
#[derive(Clone, Copy, Debug)]
pub(crate) enum RecoveryPosition {
    /// After this number of effects.
    Effects(u32),
    /// After this number of writes and completed syncs, plus one more in each recovery.
    Every(u32),
}

impl Machines {
    pub(crate) fn begin_repeated_crash(&mut self, host: u32, crash: RepeatedCrash) {
        self.machines[host as usize].repeated_crash = Some(crash);
    }

    /// Cancels all crashes of a fault that have not happened yet.
    pub(crate) fn cancel_crashes(&mut self, host: u32, fault: usize) {
        self.machines[host as usize].repeated_crash.take_if(|crash| crash.fault == fault);
        if self.pending_crash(host).is_some_and(|crash| crash.fault == fault) {
            self.disarm_crash(host);
        }
    }

    /// How long the host is down after each crash of this fault, if the fault repeats its crashes.
    pub(crate) fn repeated_downtime(&self, host: u32, fault: usize) -> Option<Duration> {
        let crash = self.machines[host as usize].repeated_crash.filter(|crash| crash.fault == fault);
        crash.map(|crash| crash.down)
    }

    /// Adds the next crash of a fault that repeats its crashes. The host is about to restart.
    pub(crate) fn arm_repeated_crash(&mut self, host: u32, fault: usize) {
        let crash = self.machines[host as usize].repeated_crash.as_mut();
        let Some(crash) = crash.filter(|crash| crash.fault == fault && crash.left > 0) else { return };
        crash.left -= 1;
        let unsynced = crash.unsynced;
        let trigger = match &mut crash.position {
            RecoveryPosition::Effects(effects) => CrashTrigger::RecoveryEffects(*effects),
            RecoveryPosition::Every(next) => {
                *next += 1;
                CrashTrigger::RecoveryDiskOps(*next)
            }
        };
        self.arm_crash(host, PendingCrash { fault, trigger, unsynced });
    }
}

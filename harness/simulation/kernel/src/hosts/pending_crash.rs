//! Crashes that happen when a host reaches a certain position: between two effects of a step, at a crash point, or while it
//! recovers.

use stormglass_core::context::Effect;
use stormglass_core::disk::CrashLoss;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::system::{Node as _, System};

use super::{Hosts, Machines};

/// A crash that waits for its trigger.
#[derive(Clone, Debug)]
pub(crate) struct PendingCrash {
    /// The index of the fault in the plan.
    pub(crate) fault: usize,
    pub(crate) trigger: CrashTrigger,
    pub(crate) unsynced: CrashLoss,
}

/// Where a pending crash happens.
#[derive(Clone, Debug)]
pub(crate) enum CrashTrigger {
    /// After this number of effects of the next step that has any. For applications and with an operating system, the effects of
    /// all steps count.
    StepEffects(u32),
    /// At the n-th visit of a crash point. `None` means any point.
    Point(Option<String>, u32),
    /// After this number of effects of a recovery, in all its steps. At its end, if it has fewer.
    RecoveryEffects(u32),
    /// After this number of writes and completed syncs of a recovery. Never, if it has fewer.
    RecoveryDiskOps(u32),
}

impl Machines {
    /// Whether a pending crash or a trigger needs to see the effects of steps.
    #[inline(always)]
    pub(crate) const fn are_watched(&self) -> bool {
        self.watchers > 0
    }

    /// From now on, the effects of all steps are looked at.
    pub(crate) const fn watch(&mut self) {
        self.watchers += 1;
    }

    /// Adds a pending crash. It replaces an earlier one of the same host.
    pub(crate) fn arm_crash(&mut self, host: u32, crash: PendingCrash) {
        let machine = &mut self.machines[host as usize];
        machine.disk.keep_undo(true);
        let is_first = machine.pending_crash.replace(crash).is_none();
        self.watchers += u32::from(is_first);
    }

    /// Cancels the pending crash of a host and returns it.
    pub(crate) fn disarm_crash(&mut self, host: u32) -> Option<PendingCrash> {
        let machine = &mut self.machines[host as usize];
        let crash = machine.pending_crash.take()?;
        machine.disk.keep_undo(false);
        self.watchers -= 1;
        Some(crash)
    }

    #[inline]
    pub(crate) fn pending_crash(&self, host: u32) -> Option<&PendingCrash> {
        self.machines[host as usize].pending_crash.as_ref()
    }
}

impl<S: System> Hosts<S> {
    /// The number of effects of this step after which the pending crash of the host happens. `None` if it does not happen in this step.
    pub(crate) fn crash_position(&mut self, host: u32, effects: &[Effect<S>]) -> Option<usize> {
        let crash = self.pending_crash(host).filter(|_| !self.is_down(host))?;
        // The network of a host would send again what the crash of a process has cut off.
        let cuts_step = !S::HAS_OS || crash.unsynced.is_power_loss();
        let counts_effects =
            matches!(crash.trigger, CrashTrigger::StepEffects(_) | CrashTrigger::RecoveryEffects(_));
        let counts = |index: &usize| match effects[*index] {
            Effect::Emit(_) => false,
            // The timers of an operating system are the model's own work, not that of the process.
            Effect::SetTimer { .. } | Effect::CancelTimer { .. } => !S::HAS_OS,
            _ => true,
        };
        let counted: Vec<usize> = (0..effects.len()).filter(counts).collect();
        let position = self.count_effects(host, effects, counted.len())?;
        Some(match (cuts_step, counts_effects) {
            (false, _) => effects.len(),
            (true, true) => counted.get(position).copied().unwrap_or(effects.len()),
            (true, false) => position,
        })
    }

    /// Advances the trigger of a pending crash by one step, of whose effects `counted` count. Returns the position of the crash.
    fn count_effects(&mut self, host: u32, effects: &[Effect<S>], counted: usize) -> Option<usize> {
        let applications = self.common.0.applications || S::HAS_OS;
        let crash = self.common.0.machines[host as usize].pending_crash.as_mut()?;
        let crashes_at_end = match &mut crash.trigger {
            CrashTrigger::StepEffects(count) if !applications => {
                return (counted > 0).then_some(counted.min(*count as usize));
            }
            CrashTrigger::StepEffects(left) | CrashTrigger::RecoveryEffects(left)
                if counted >= (*left as usize).max(1) =>
            {
                return Some(*left as usize);
            }
            CrashTrigger::StepEffects(left) => {
                *left -= counted as u32;
                return None;
            }
            CrashTrigger::Point(wanted, left) => {
                let is_visit = |effect: &Effect<S>| match effect {
                    Effect::Point(label) => wanted.as_ref().is_none_or(|wanted| wanted == label),
                    _ => false,
                };
                return count_down(left, effects, &is_visit);
            }
            CrashTrigger::RecoveryEffects(left) => {
                *left -= counted as u32;
                true
            }
            CrashTrigger::RecoveryDiskOps(left) => {
                let write = count_down(left, effects, &|effect| matches!(effect, Effect::Write { .. }));
                if let Some(write) = write {
                    return Some(write + 1);
                }
                false
            }
        };
        if !self.has_recovered(host) {
            return None;
        }
        if crashes_at_end {
            return Some(effects.len());
        }
        // The recovery had fewer positions than this one, so all of them have been tried.
        self.common.0.machines[host as usize].repeated_crash = None;
        self.disarm_crash(host);
        None
    }

    /// A sync has completed, but the host does not know it yet. Returns whether the pending crash of the host happens now.
    #[cold]
    pub(crate) fn crashes_after_sync(&mut self, host: u32) -> bool {
        let crash = self.common.0.machines[host as usize].pending_crash.as_mut();
        let Some(CrashTrigger::RecoveryDiskOps(left)) = crash.map(|crash| &mut crash.trigger) else {
            return false;
        };
        *left -= 1;
        *left == 0
    }

    /// Whether a restarted node has recovered: its syncs have completed, and it does not wait for other nodes. For an application
    /// this is unknown, so the result is `false`.
    fn has_recovered(&self, host: u32) -> bool {
        let waits = self.nodes[host as usize].as_ref().is_some_and(|node| node.awaits().is_some());
        !self.common.0.applications && !waits && self.common.0.machines[host as usize].disk.is_idle()
    }
}

/// Subtracts the number of effects that count. Returns the index of the effect at which the counter reaches zero.
fn count_down<S: System>(
    left: &mut u32,
    effects: &[Effect<S>],
    counts: &dyn Fn(&Effect<S>) -> bool,
) -> Option<usize> {
    effects.iter().position(|effect| {
        *left -= u32::from(counts(effect));
        *left == 0
    })
}

//! Makes faults weaker or simpler by one step, for minimizing. No step makes a fault stronger, so repeated steps end.

use stormglass_core::disk::CrashLoss;
use stormglass_core::time::{Duration, Skew};

use super::{Clock, Fault};
use crate::latency::Latency;

/// The minimum of halved durations.
const SPAN: Duration = Duration::from_millis(1);

/// The fault after each of these changes. Changes without an effect are left out.
pub(super) fn steps<F: Clone + Into<Fault>>(fault: &F, changes: &[fn(&mut F)]) -> Vec<Fault> {
    differing(&fault.clone().into(), changes.len(), &|index| {
        let mut changed = fault.clone();
        changes[index](&mut changed);
        changed.into()
    })
}

fn differing(original: &Fault, count: usize, changed: &dyn Fn(usize) -> Fault) -> Vec<Fault> {
    (0..count).map(changed).filter(|changed| changed != original).collect()
}

/// Replaces the loss by a simpler one. Losing a part is the most complicated, losing nothing the simplest.
pub(super) fn lose(unsynced: &mut CrashLoss, loss: CrashLoss) {
    let simpler = matches!(
        (&*unsynced, loss),
        (CrashLoss::Sectors(_) | CrashLoss::Any, _) | (CrashLoss::Everything, CrashLoss::Nothing)
    );
    if simpler {
        *unsynced = loss;
    }
}

pub(super) fn only_wall(clock: &mut Clock) {
    if *clock == Clock::Both {
        *clock = Clock::Wall;
    }
}

/// Half of the number, but at least `least`.
pub(super) fn half_count(count: u32, least: u32) -> u32 {
    (count / 2).max(least).min(count)
}

/// Half of the duration in whole milliseconds; unchanged if that is less than 1 ms.
pub(super) fn half_span(span: Duration) -> Duration {
    let half = Duration::from_millis(span.as_millis() / 2);
    if half < SPAN { span } else { half }
}

/// Replaces a distribution by its longest delay, and halves a constant.
pub(super) fn half_latency(latency: &Latency) -> Latency {
    Latency::Constant(match latency {
        Latency::Constant(delay) => half_span(*delay),
        other => other.longest(),
    })
}

pub(super) fn half_skew(by: Skew) -> Skew {
    let half = half_span(Duration::from_nanos(by.as_nanos().unsigned_abs()));
    match by.as_nanos() {
        ahead if ahead.unsigned_abs() / 2 < SPAN.as_nanos() => by,
        ahead if ahead > 0 => Skew::ahead(half),
        _ => Skew::behind(half),
    }
}

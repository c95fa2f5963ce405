//! Moves the events of a plan in time.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::{OpenPlan, Timeline};

use crate::explain::shrink::pass::{earlier, ending};

/// The longest gap between two operations that have moved behind the boot.
const MOVED_GAP: Duration = Duration::from_millis(100);

/// Moves the operations of the boot behind it, so that all such plans share one boot. Everything else makes room.
pub(super) fn after_boot(mut plan: OpenPlan) -> OpenPlan {
    let Some(booted) = plan.boot.as_ref().map(|boot| boot.until) else { return plan };
    let (early, mut next) = (plan.operations.partition_point(|operation| operation.at < booted), booted);
    for index in 0..early {
        let following = plan.operations.get(index + 1).map_or(booted, |it| it.at.min(booted));
        let gap = following.since(std::mem::replace(&mut plan.operations[index].at, next));
        next += gap.min(MOVED_GAP);
    }
    let Timeline { chaos, heal, settle, end, .. } = &mut plan.timeline;
    let faults = plan.faults.iter_mut().flat_map(|fault| [&mut fault.at, &mut fault.until]);
    let operations = plan.operations[early..].iter_mut().map(|operation| &mut operation.at);
    for time in [chaos, heal, settle, end].into_iter().chain(faults).chain(operations) {
        *time += next.since(booted);
    }
    plan
}

/// The same without moving anything else, if the boot has only a few operations, and there is room for them after it.
pub(super) fn into_gap_after_boot(mut plan: OpenPlan) -> OpenPlan {
    let Some(booted) = plan.boot.as_ref().map(|boot| boot.until) else { return plan };
    let early = plan.operations.partition_point(|operation| operation.at < booted);
    let next = [plan.operations.get(early).map(|it| it.at), plan.faults.first().map(|it| it.at)];
    if next.into_iter().flatten().fold(plan.timeline.chaos, Time::min) > booted + MOVED_GAP * early as u64 {
        (0..).zip(&mut plan.operations[..early]).for_each(|(index, it)| it.at = booted + MOVED_GAP * index);
    }
    plan
}

/// The times between two planned events from `ready` on, in order. The last operation keeps its time until the end of the run.
pub(super) fn gaps(plan: &OpenPlan, ready: Time) -> Vec<(Time, Time)> {
    let mut times: Vec<Time> = plan.operations.iter().map(|operation| operation.at).collect();
    times.extend(plan.faults.iter().flat_map(|fault| [fault.at, fault.until]));
    times.retain(|&time| time > ready && time < plan.timeline.end);
    times.push(ready);
    times.sort_unstable();
    times.windows(2).map(|pair| (pair[0], pair[1])).collect()
}

/// The same plan, but this gap lasts at most for the time `most`.
pub(super) fn shortened(plan: &OpenPlan, (from, until): (Time, Time), most: Duration) -> OpenPlan {
    earlier(plan, from + most, until.since(from).saturating_sub(most))
}

/// The same plan, but the run ends at `end`. The phases and faults that lasted until the old end last until the new one.
pub(super) fn with_end(plan: &OpenPlan, end: Time) -> OpenPlan {
    let mut plan = plan.clone();
    let (old, timeline) = (plan.timeline.end, &mut plan.timeline);
    let phases = [
        &mut timeline.warm_up,
        &mut timeline.chaos,
        &mut timeline.heal,
        &mut timeline.settle,
        &mut timeline.end,
    ];
    let lasting = plan.faults.iter_mut().filter(|fault| fault.at < fault.until).map(|fault| &mut fault.until);
    for time in phases.into_iter().chain(lasting).filter(|time| **time == old) {
        *time = end.max(old);
    }
    ending(&plan, end)
}

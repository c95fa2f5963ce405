//! Moves the events of a plan in time.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::Fault;
use stormglass_plan::kind::Family;
use stormglass_plan::plan::{Plan, Timeline};

use crate::explain::shrink::pass::{earlier, ending};

/// The longest gap between two operations that have moved behind the boot.
const MOVED_GAP: Duration = Duration::from_millis(100);
/// The time that a restarted node gets in addition.
const RECOVERY: Duration = Duration::from_secs(3);

/// Moves the operations of the boot behind it, so that all such plans share one boot. Everything else makes room.
pub(super) fn after_boot(mut plan: Plan) -> Plan {
    let Some(booted) = plan.boot.as_ref().map(|boot| boot.until) else { return plan };
    let (early, mut next) = (plan.operations.partition_point(|operation| operation.at < booted), booted);
    for index in 0..early {
        let following = plan.operations.get(index + 1).map_or(booted, |it| it.at.min(booted));
        let gap = following.since(std::mem::replace(&mut plan.operations[index].at, next));
        next += gap.min(MOVED_GAP);
    }
    delay(&mut plan, early, booted, next.since(booted));
    plan
}

/// Delays the operations after the last fault that stops a node. They may have been the first ones that the restarted node could serve,
/// and in another run it needs longer.
pub(super) fn with_time_to_recover(mut plan: Plan) -> Plan {
    if let Some(last) = plan.faults.iter().filter(|fault| stops_nodes(&fault.inject)).map(|it| it.until).max()
    {
        let earlier = plan.operations.partition_point(|operation| operation.at <= last);
        delay(&mut plan, earlier, last + Duration::from_nanos(1), RECOVERY);
    }
    plan
}

/// Delays the operations from this index on, and the faults and the ends of phases from this time on.
fn delay(plan: &mut Plan, index: usize, from: Time, by: Duration) {
    let Timeline { chaos, heal, settle, end, .. } = &mut plan.timeline;
    let faults = plan.faults.iter_mut().flat_map(|fault| [&mut fault.at, &mut fault.until]);
    [chaos, heal, settle, end]
        .into_iter()
        .chain(faults)
        .filter(|time| **time >= from)
        .for_each(|time| *time += by);
    plan.operations[index..].iter_mut().for_each(|operation| operation.at += by);
}

/// The same without moving anything else, if the boot has only a few operations, and there is room for them after it.
pub(super) fn into_gap_after_boot(mut plan: Plan) -> Plan {
    let Some(booted) = plan.boot.as_ref().map(|boot| boot.until) else { return plan };
    let early = plan.operations.partition_point(|operation| operation.at < booted);
    let next = [plan.operations.get(early).map(|it| it.at), plan.faults.first().map(|it| it.at)];
    if next.into_iter().flatten().fold(plan.timeline.chaos, Time::min) > booted + MOVED_GAP * early as u64 {
        (0..).zip(&mut plan.operations[..early]).for_each(|(index, it)| it.at = booted + MOVED_GAP * index);
    }
    plan
}

/// The times between two planned events from `ready` on, in order. The last operation keeps its time until the end of the run.
pub(super) fn gaps(plan: &Plan, ready: Time) -> Vec<(Time, Time)> {
    let mut times: Vec<Time> = plan.operations.iter().map(|operation| operation.at).collect();
    times.extend(plan.faults.iter().flat_map(|fault| [fault.at, fault.until]));
    times.retain(|&time| time > ready && time < plan.timeline.end);
    times.push(ready);
    times.sort_unstable();
    times.windows(2).map(|pair| (pair[0], pair[1])).collect()
}

/// The same plan, but this gap lasts at most for the time `most`.
pub(super) fn shortened(plan: &Plan, (from, until): (Time, Time), most: Duration) -> Plan {
    earlier(plan, from + most, until.since(from).saturating_sub(most))
}

/// The same plan, but the run ends at `end`. The phases and faults that lasted until the old end last until the new one.
pub(super) fn with_end(plan: &Plan, end: Time) -> Plan {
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

pub(super) fn stops_nodes(fault: &Fault) -> bool {
    matches!(fault, Fault::RegionOutage(_) | Fault::ZoneOutage(_))
        || (fault.kind().family() == Family::Process
            && !matches!(
                fault,
                Fault::Slow(_) | Fault::ShortIo(_) | Fault::Preempt(_) | Fault::BadLookups(_)
            ))
}

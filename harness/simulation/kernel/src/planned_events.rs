//! The events that a plan determines before the run: boots, faults and the heal phase. Operations are added one after another.

use stormglass_core::random::{CausalId, Purpose};
use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;
use stormglass_plan::script::waits_for_storm;

use crate::schedule::ControlEvent;
use crate::world::key_of;

/// Passes the events to `push`. With `from`, it leaves out the boots, and all that begins before this time.
pub(crate) fn planned_events(
    plan: &Plan,
    from: Option<Time>,
    push: &mut dyn FnMut(Time, CausalId, ControlEvent),
) {
    let lifecycle = CausalId::root(plan.first_seed(), Purpose::Lifecycle);
    for host in (0..plan.cluster.len() as u32).filter(|_| from.is_none()) {
        let id = lifecycle.child(key_of(plan.cluster.address_at(host as usize)));
        push(Time::ZERO, id, ControlEvent::Boot { host });
    }
    if let Some(boot) = plan.boot.as_ref().filter(|_| from.is_none()) {
        // With the smallest id, it comes before all else at its time.
        push(boot.until, CausalId::from_u64(0), ControlEvent::EndBoot);
    }
    let from = from.unwrap_or(Time::ZERO);
    if plan.script.is_some() {
        // Only the end of the boot comes before it.
        push(plan.timeline.warm_up, CausalId::from_u64(1), ControlEvent::Script);
    }
    if plan.timeline.heal >= from {
        let id = CausalId::root(plan.seed_at(plan.timeline.heal), Purpose::Lifecycle).child(u64::MAX - 1);
        push(plan.timeline.heal, id, ControlEvent::Heal);
    }
    for (fault, planned) in
        (0..).zip(&plan.faults).filter(|(_, planned)| planned.at >= from && !waits_for_storm(plan, planned))
    {
        let id = CausalId::root(plan.seed_at(planned.at), Purpose::Nemesis).child(planned.id);
        push(planned.at, id, ControlEvent::BeginFault { fault });
        // The end of a fault that waits for a leader or a trigger depends on when it begins.
        if !planned.inject.waits_for_leader() && planned.after.is_none() {
            push(planned.until, id.child(0), ControlEvent::EndFault { fault });
        }
    }
}

/// Whether [`planned_events`] has this event from this time on.
pub(crate) fn is_planned_from(plan: &Plan, from: Time, event: ControlEvent) -> bool {
    match event {
        // A run can change its plan only before its script starts.
        ControlEvent::Script => true,
        ControlEvent::Heal => plan.timeline.heal >= from,
        ControlEvent::BeginFault { fault } | ControlEvent::EndFault { fault } => {
            plan.faults[fault as usize].at >= from
        }
        _ => false,
    }
}

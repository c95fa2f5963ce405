//! A fault that a scenario writes must happen, or the report must say that it did not.

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::sorted::SortedMap;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::script::is_tried;

use crate::report::TARGETS;

/// Counts for each written fault the members that it hit, and as excused those that the budget spared.
pub(crate) fn count_targets(plan: &Plan, injected: &[InjectedFault], counts: &mut Counts) {
    let none = Coverage::new(TARGETS, 0, 0);
    let mut targets: SortedMap<u64, Coverage> =
        plan.faults.iter().filter(|it| !is_tried(it.id)).filter_map(|it| Some((it.timed()?, none))).collect();
    for injected in injected {
        let Some(counts) = plan.faults[injected.fault].timed().and_then(|index| targets.get_mut(&index))
        else {
            continue;
        };
        // A port, a request or a kind of message that never occurred is a target that was missed, perhaps because its name is mistyped.
        let fault = &plan.faults[injected.fault].inject;
        if (fault.unlimited() != fault || fault.kind() == Kind::Exchange) && injected.effect.is_none() {
            continue;
        }
        // A region may have only clients, and these are not listed.
        counts.judged += (injected.on.len() as u64).max(injected.effect.dropped.min(1));
        counts.excused += injected.effect.spared;
    }
    for (index, cases) in targets {
        cases.add_to(&format!("fault[{index}]"), counts);
    }
}

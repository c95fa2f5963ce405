//! Makes each fault shorter and weaker, limits it to fewer nodes, and names its targets.

use stormglass_core::time::Duration;
use stormglass_plan::fault::Target;
use stormglass_plan::plan::{Plan, PlannedFault};

use super::changed;
use super::weaker;
use crate::explain::shrink::search::Search;

/// Faults are not made shorter than this.
const SHORTEST: Duration = Duration::from_millis(1);
/// The largest number of steps for one fault.
const STEPS: usize = 48;

/// Reduces every fault as far as possible.
pub(in crate::explain::shrink) fn narrow(search: &mut Search<'_>) {
    for index in 0..search.best.faults.len() {
        name_targets(search, index);
        for _ in 0..STEPS {
            let best = search.best.clone();
            let fault = &best.faults[index];
            let weaker = weaker::weaker(&fault.inject, best.cluster.nodes())
                .into_iter()
                .map(|inject| changed(fault, |it| it.inject = inject));
            let candidates = shorter(fault).chain(weaker).map(|fault| with(&best, index, fault));
            if search.first(candidates).is_none() {
                break;
            }
        }
    }
}

fn with(plan: &Plan, index: usize, fault: PlannedFault) -> Plan {
    let mut plan = plan.clone();
    plan.faults[index] = fault;
    plan
}

/// The same fault for a part of its duration.
fn shorter(fault: &PlannedFault) -> impl Iterator<Item = PlannedFault> + use<'_> {
    let lasts = fault.until.since(fault.at);
    let parts = [lasts / 16, lasts / 4, lasts / 2].into_iter().filter(|&part| part >= SHORTEST);
    parts.map(|part| changed(fault, |it| it.until = fault.at + part))
}

/// Replaces a target such as `leader` by the nodes that it meant in this run, if the plan still fails. Otherwise it
/// could mean another node as soon as the code changes.
pub(in crate::explain::shrink) fn name_targets(search: &mut Search<'_>, index: usize) {
    let injected_faults = search.finding.injected_faults.iter();
    let Some((_, on)) = injected_faults.clone().find(|(fault, on)| *fault == index && !on.is_empty()) else {
        return;
    };
    let named = Target::Nodes(on.clone());
    let best = search.best.clone();
    let mut fault = best.faults[index].clone();
    // The affected nodes belong to the first target. A second target is not changed.
    let Some(target) = fault.inject.targets_mut().into_iter().next() else { return };
    if !matches!(target, Target::Nodes(_) | Target::All | Target::Clients(_)) {
        *target = named;
        search.first([with(&best, index, fault)]);
    }
}

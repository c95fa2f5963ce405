//! Writes that the service lacked while the node that had acknowledged them was away. They count as lost, even if they return with that node.

use std::collections::BTreeSet;

use stormglass_core::history::OperationId;
use stormglass_core::time::Duration;
use stormglass_core::tolerance::Impact;
use stormglass_plan::plan::Plan;
use stormglass_subject::{AnySystem, FinishedRun};

use crate::prepared::Outline;

/// Writes that were on their way have arrived after this time, or after half of a shorter absence.
const ON_THEIR_WAY: Duration = Duration::from_secs(1);

/// The lost writes that reads reveal: at the end of the run, and during each absence of nodes.
pub(crate) fn revealed(
    subject: &dyn AnySystem,
    plan: &Plan,
    run: &FinishedRun,
    outline: &Outline,
) -> BTreeSet<OperationId> {
    let mut lost = subject.lost_writes(&*run.history, plan.timeline.settle);
    for injected in run.injected_faults.iter().filter(|_| subject.finds_losses()) {
        let absence = plan.disturbance(injected);
        if !matches!(absence.impact, Impact::Down | Impact::Unreachable) || absence.fault.nodes.is_empty() {
            continue;
        }
        let (from, until) = (injected.at, injected.until.unwrap_or(run.stats.ended));
        let reads = from + ON_THEIR_WAY.min(until.since(from) / 2)..until;
        lost.extend(subject.writes_missing_in(&*run.history, reads).into_iter().filter(|&id| {
            let write = outline.operation(id);
            write.completed.is_some_and(|completed| completed.at <= from)
                && write.server.is_none_or(|server| absence.fault.nodes.contains(&server))
        }));
    }
    lost
}

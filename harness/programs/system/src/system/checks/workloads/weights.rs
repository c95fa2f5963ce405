//! The check that a load balancer follows its weights, before the first fault and after the last one.

use std::collections::BTreeMap;
use std::ops::Range;

use stormglass_check::histories::balance::{Share, distribution};
use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_subject::{Judgement, WholeRun};

use super::histories::renamed;
use crate::system::checks::system::CheckedSystem;

pub(super) const CHECK: &str = "weights";
pub(super) const ABOUT: &str =
    "with `weights`: before the faults and after them, each node serves its share of the operations";
/// The probability that a balancer which chooses at random by its weights is rejected.
const FALSE_ALARM: f64 = 1e-9;

pub(super) fn judge(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let timeline = run.plan.timeline;
    let first_fault =
        run.injected_faults.first().map_or(timeline.settle, |fault| fault.at.min(timeline.settle));
    let periods = [
        ("before the first fault", Time::ZERO..first_fault),
        ("in the last phase", timeline.settle..Time::MAX),
    ];
    let (mut verdict, mut coverage) = (Verdict::Ok, Coverage::new("periods", 0, 0));
    for (name, period) in periods {
        let mut found = renamed(distribution(&shares(run, &period), FALSE_ALARM).verdict, CHECK);
        if let Verdict::Violated(violation) = &mut found {
            violation.summary = format!("{name}, {}", violation.summary);
        }
        // A period with too few operations shows nothing.
        if coverage.count(!matches!(found, Verdict::Unknown(_))) {
            verdict = verdict.and(found);
        }
    }
    Judgement::new(verdict, coverage)
}

/// A node without a weight must serve nothing.
fn shares(run: &WholeRun<'_, impl CheckedSystem>, period: &Range<Time>) -> Vec<Share<NodeId>> {
    let weights = &run.system.settings().promises.weights;
    let mut served: BTreeMap<NodeId, u64> = weights.keys().map(|&node| (node, 0)).collect();
    for one in run.history.operations() {
        let is_inside =
            period.contains(&one.invoked.at) && one.completed.is_some_and(|end| period.contains(&end.at));
        if let Some(node) = one.outcome.ok().and_then(|answer| answer.node).filter(|_| is_inside) {
            *served.entry(node).or_default() += 1;
        }
    }
    let share = |(name, got)| Share { name, weight: weights.get(&name).copied().unwrap_or(0).into(), got };
    served.into_iter().map(share).collect()
}

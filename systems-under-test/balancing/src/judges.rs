//! The check on histories of balancers: how they have distributed requests.

use crate::balancer::Balancing;
use crate::{figures, goodput};
use stormglass_check::histories::balance::{Share, distribution};
use stormglass_core::history::History;
use stormglass_core::id::NodeId;
use stormglass_core::op::request::{RequestOp, RequestRet, Tally};
use stormglass_core::sorted::SortedMap;
use stormglass_core::verdict::Verdict;
use stormglass_subject::{Migrations, NameKind, SystemUnderTest};

/// The significance level of the statistical test. The test's approximation is poor so far out in the tail. With at
/// least [`ENOUGH`] expected requests on each server, Chernoff's bound still keeps the probability of a false alarm
/// below 10⁻¹⁰ for each tally.
const FALSE_ALARM: f64 = 1e-15;
/// The minimum number of requests that every server must expect. Smaller tallies are not checked.
const ENOUGH: u64 = 50;

/// The balancers, with their monitors and the check on their tallies.
pub(crate) fn subject() -> SystemUnderTest<Balancing> {
    SystemUnderTest::unjudged().serving_in_run(crate::balancer::is_owed).judged_by(
        "distribution",
        "requests are distributed by weight; a correct balancer fails this test less than once in 10¹⁰ tallies",
        by_weight,
    )
    .partly_judged_by(goodput::CHECK, goodput::ABOUT, goodput::judge)
    .reporting(figures::measure)
    .with_migrations(Migrations::new().replaced(NameKind::Check, "somebody-to-choose", "servers-available").replaced(NameKind::Check, "panic", "panic-mode"))
}

/// Checks the last tally of each generation of each balancer, which includes the earlier ones.
fn by_weight(history: &History<RequestOp, RequestRet>) -> Verdict {
    let mut last: SortedMap<(NodeId, u64, u64), (u64, &Tally)> = SortedMap::new();
    for operation in history.operations() {
        let Some(RequestRet::Tally(tally)) = operation.outcome.ok() else { continue };
        let total = tally.sent.iter().map(|&(_, _, sent)| sent).sum();
        let judged = last.entry((tally.balancer, tally.boot, tally.generation)).or_insert((total, tally));
        if total > judged.0 {
            *judged = (total, tally);
        }
    }
    last.into_values()
        .filter(|&(total, tally)| tally.by_weight && is_enough(total, tally))
        .map(|(_, tally)| {
            let share = |&(name, weight, got): &(NodeId, u64, u64)| Share { name, weight, got };
            let shares: Vec<Share<NodeId>> = tally.sent.iter().map(share).collect();
            distribution(&shares, FALSE_ALARM).verdict
        })
        .fold(Verdict::Ok, Verdict::and)
}

fn is_enough(total: u64, tally: &Tally) -> bool {
    let weights: u64 = tally.sent.iter().map(|&(_, weight, _)| weight).sum();
    tally.sent.len() > 1 && tally.sent.iter().all(|&(_, weight, _)| total * weight >= ENOUGH * weights)
}

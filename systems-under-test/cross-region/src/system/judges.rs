//! The checks and figures of what clients observed.

use stormglass_subject::{
    FaultModel, Judgement, RecoveryObjective, SystemUnderTest, WholeRun, lost_kv_writes,
};

use super::{CrossRegion, latency, regions};
use crate::Mode;

pub(super) type Run<'r> = WholeRun<'r, CrossRegion>;

/// The system with its checks on histories.
pub(crate) fn subject() -> SystemUnderTest<CrossRegion> {
    SystemUnderTest::unjudged()
        .lost_writes_found_by(lost_kv_writes)
        .partly_judged_by(
            "linearizable",
            "with one primary at a time, every operation takes effect at one moment between its invocation and its completion, except for the answers that an asynchronous failover takes back",
            linearizable,
        )
        .recovering_by("within-rto", "while enough regions work, clients that are not cut off wait no longer than the RTO", objective)
        .promising_after_loss(|run, check| {
            run.system.settings.store.holds_after_loss::<CrossRegion>(&regions(run.cluster), &run.disturbances(), check)
        })
        .reporting(|run, measures| run.system.settings.store.active_loss_figures(run, measures))
        .measured_by(|run| latency::figure(run).into_iter().collect())
}

fn linearizable(run: &Run<'_>) -> Judgement {
    run.system.settings.store.mode.linearizability(regions(run.cluster).count(), run.history)
}

/// A region works with a majority of its nodes. A failover needs a majority of regions, unless it may be forced.
fn objective<'a>(run: &'a Run<'a>) -> RecoveryObjective<'a> {
    let (regions, store) = (regions(run.cluster), &run.system.settings.store);
    let model = FaultModel::new(move |works| {
        let is_lost = |&region: &usize| {
            let nodes = regions.nodes(region);
            nodes.iter().filter(|&&node| works(node)).count() * 2 <= nodes.len()
        };
        let lost: Vec<usize> = (0..regions.count()).filter(is_lost).collect();
        let needed =
            if store.force_failover || store.mode == Mode::ActiveActive { 1 } else { regions.majority() };
        (regions.count() - lost.len() >= needed).then_some(lost)
    });
    RecoveryObjective::new(run.system.settings.rto, model.tolerating(store.tolerance()))
}

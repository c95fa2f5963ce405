//! The recovery time that clients see, and the bound that follows from the objectives of the service.

use stormglass_availability::Measures;
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_subject::{Judgement, WholeRun};

use super::Backup;
use crate::archive::verdict;

pub(super) const CHECK: &str = "served-within-rto";
pub(super) const ABOUT: &str = "if the scenario sets `rto`, each client is served again after this time, a try of each node, and the redo of lost writes";

/// After a takeover, a client may try every node in vain. Redoing the lost work takes no longer than doing it did.
fn bound(run: &WholeRun<'_, Backup>) -> Option<Duration> {
    let settings = run.system.settings;
    let search = settings.request_timeout * run.plan.cluster.nodes().len() as u64;
    let redo = if settings.redo { settings.rpo } else { Duration::ZERO };
    Some(settings.rto? + search + redo)
}

pub(super) fn figures(run: &WholeRun<'_, Backup>, measures: &Measures) -> Vec<Figure> {
    let at_most = bound(run).map(Duration::as_secs_f64);
    let recoveries = measures.recoveries().into_iter();
    recoveries.map(|recovery| Figure { at_most, ..measures.recovery_figure(recovery) }).collect()
}

pub(super) fn judge(run: &WholeRun<'_, Backup>) -> Judgement {
    let Some(bound) = bound(run) else {
        return Judgement::new(Verdict::Ok, Coverage::new("recoveries", 0, 0));
    };
    let recoveries = || run.figures.iter().filter(|figure| figure.name == Measures::RTO);
    let slow = recoveries()
        .find(|figure| figure.value > bound.as_secs_f64())
        .map(|figure| format!("a client waited longer than {bound}: {}", figure.about));
    Judgement::new(
        verdict(CHECK, run.ended, slow),
        Coverage::new("recoveries", recoveries().count() as u64, 0),
    )
}

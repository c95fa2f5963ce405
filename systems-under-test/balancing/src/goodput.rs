//! The check for metastable failures: overload that lasts although its trigger has gone.
//!
//! The check `recovers` cannot find them, because it first stops the load. This one compares the time before the first
//! fault with the rest of the chaos phase after the last one, at the same offered load
//! (Huang et al., *Metastable Failures in the Wild*, OSDI 2022). It counts planned requests, so those
//! that a blocked client never sent count as failed.

use stormglass_core::coverage::Coverage;
use stormglass_core::history::OperationId;
use stormglass_core::op::request::RequestOp;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_subject::{Judgement, WholeRun};

use crate::balancer::Balancing;
use crate::figures::{SERIES, ratio, requests};

pub(crate) const CHECK: &str = "goodput";
pub(crate) const ABOUT: &str = "`goodput-within` after the last fault, and under the same load, requests succeed at least 90% as often as before the first";

/// With fewer requests before or after the faults, the verdict is unknown.
const ENOUGH: u64 = 50;
const RECOVERED: f64 = 0.9;

pub(crate) fn judge(run: &WholeRun<'_, Balancing>) -> Judgement {
    match run.system.settings().goodput_within.zip(run.injected_faults.first()) {
        Some((within, first)) => Judgement::new(verdict(run, within, first.at), Coverage::new("runs", 1, 0)),
        None => Judgement::new(Verdict::Ok, Coverage::new("runs", 0, 0)),
    }
}

fn verdict(run: &WholeRun<'_, Balancing>, within: Duration, first: Time) -> Verdict {
    let healed =
        run.injected_faults.iter().map(|fault| fault.until.unwrap_or(run.ended)).fold(first, Time::max);
    // Later requests may still be open when the run ends.
    let decided = run.plan.timeline.end.since(Time::ZERO + run.system.settings().client_deadline);
    let (from, until) = (healed + within, run.plan.timeline.chaos.min(Time::ZERO + decided));
    let (served_before, offered_before) = served_and_offered(run, Time::ZERO, first);
    let (served, offered) = served_and_offered(run, from, until);
    if served_before < ENOUGH || offered < ENOUGH {
        let reason = format!(
            "{served_before} requests succeeded before the first fault, and the chaos phase has {offered} after {from}; {ENOUGH} of each are needed"
        );
        return Verdict::unknown(CHECK, reason);
    }
    if ratio(served, offered) >= RECOVERED * ratio(served_before, offered_before) {
        return Verdict::Ok;
    }
    let summary = format!(
        "the last fault ended at {healed}, but {served} of {offered} requests from {from} to {until} succeeded"
    );
    let mut evidence =
        vec![format!("before the first fault at {}, {served_before} of {offered_before} succeeded", first)];
    let series = run.figures.iter().filter(|figure| figure.about.starts_with(SERIES));
    evidence.extend(series.map(|figure| format!("{:20} {}", figure.name, figure.about)));
    // The timeline leads up to the first request that should have succeeded again.
    let all = run.history.operations();
    let example = all.iter().position(|one| one.invoked.at >= from && one.outcome.ok().is_none());
    let at = example.and_then(|index| all[index].completed).map_or(until, |completed| completed.at);
    let operations = example.map(OperationId).into_iter().collect();
    Violation { at: Some(at), operations, evidence, ..Violation::new(CHECK, summary) }.into()
}

/// How many requests of this period succeeded, and how many were planned.
fn served_and_offered(run: &WholeRun<'_, Balancing>, from: Time, until: Time) -> (u64, u64) {
    let period = from..until;
    let served = requests(run)
        .filter(|request| period.contains(&request.invoked.at) && request.outcome.ok().is_some());
    let offered = run.plan.operations.iter().filter(|planned| {
        period.contains(&planned.at) && matches!(planned.op.get(), RequestOp::Serve { .. })
    });
    (served.count() as u64, offered.count() as u64)
}

//! The evidence about each bound of `[availability]`.

use stormglass_availability::{Bounds, MeasurementSettings, Measures};
use stormglass_core::counts::Counts;
use stormglass_core::evidence::{Finding, Topic, Witness};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_subject::incidents::Incident;
use stormglass_subject::judge::AVAILABILITY;
use stormglass_subject::{CUT_OFF, served_at};

use crate::judging::JudgedRun;
use crate::prepare::Trial;

/// One bound of `[availability]`.
pub struct Bound {
    /// Its key.
    pub key: &'static str,
    /// `≤` or `≥`.
    pub sign: &'static str,
    /// Its value.
    pub limit: String,
    /// The figure that it bounds.
    pub figure: &'static str,
    /// The table with only this bound.
    alone: Bounds,
}

/// The bounds that are set.
#[must_use]
pub fn each_bound(bounds: &Bounds) -> Vec<Bound> {
    let &Bounds {
        availability,
        success,
        unavailable_at_most,
        rto,
        detection,
        rpo,
        lost_writes,
        p99,
        of,
        measured,
    } = bounds;
    macro_rules! bound {
        ($field:ident, $key:literal, $sign:literal, $figure:expr) => {
            $field.map(|value| Bound {
                key: $key,
                sign: $sign,
                limit: value.to_string(),
                figure: $figure,
                alone: Bounds { $field, of, measured, ..Bounds::default() },
            })
        };
    }
    let all = [
        bound!(rto, "rto", "≤", Measures::RTO),
        bound!(rpo, "rpo", "≤", Measures::RPO),
        bound!(lost_writes, "lost-writes", "≤", Measures::LOST_WRITES),
        bound!(availability, "availability", "≥", Measures::AVAILABILITY),
        bound!(success, "success", "≥", Measures::ERRORS),
        bound!(unavailable_at_most, "unavailable-at-most", "≤", "longest outage"),
        bound!(detection, "detection", "≤", "detection"),
        bound!(p99, "p99", "≤", "p99"),
    ];
    all.into_iter().flatten().collect()
}

pub(super) fn record(trial: &Trial, judged: &JudgedRun, incidents: &[Incident], counts: &mut Counts) {
    let seed = trial.own_seed().0;
    let failed = || judged.verdicts.iter().filter(|it| it.check() == AVAILABILITY.name);
    for Bound { key, alone, .. } in trial.plan.availability.iter().flat_map(each_bound) {
        let mut claim = Topic::Objective.claim(key, counts);
        let Some(Ok(measures)) = &judged.measures else {
            claim.lacking(1, "runs that could not be measured");
            continue;
        };
        let is_about_losses = alone.rpo.is_some() || alone.lost_writes.is_some();
        match alone.judge_run(measures) {
            Verdict::Violated(_) if failed().all(|it| it.violation().is_none()) => {
                claim.exempt(1, "runs with an accepted failure")
            }
            Verdict::Violated(_) => claim.add(Finding::Violated, seed, ""),
            Verdict::Unknown(_) if failed().next().is_none() => {
                claim.exempt(1, "runs with an accepted failure")
            }
            Verdict::Unknown(_) => claim.add(Finding::Undecided, seed, ""),
            Verdict::Ok if is_about_losses && judged.may_hide_losses => {
                claim.add(Finding::Undecided, seed, "")
            }
            Verdict::Ok if is_about_losses => {
                let last = incidents.iter().map(|it| it.span.end).max().unwrap_or(Time::ZERO);
                let writes = judged.outline.operations().iter().filter(|it| it.op != "read");
                let at_risk = writes.filter_map(served_at).filter(|&at| at < last).count();
                claim.judged_or(at_risk, "writes", "runs without a write before a fault")
            }
            Verdict::Ok => count(&mut claim, &alone, trial, measures, incidents),
        };
    }
}

/// Counts the cases of a bound on times or shares that has held.
fn count<'c, 'w>(
    claim: &'c mut Witness<'w>,
    bound: &Bounds,
    trial: &Trial,
    measures: &Measures,
    incidents: &[Incident],
) -> &'c mut Witness<'w> {
    let (measured, due) = (measures.measured(), &trial.plan.operations);
    let idle = incidents
        .iter()
        .filter(|it| it.span.start >= trial.plan.timeline.chaos && it.span.end <= trial.plan.timeline.settle)
        .count();
    let shortest = Some(bound.measured.shortest).filter(|it| *it != MeasurementSettings::default().shortest);
    if bound.rto.is_some() && bound.rto < shortest {
        claim.lacking(1, "runs in which `measured.shortest` hides longer outages")
    } else if let Some(rto) = bound.rto {
        // A fault that interrupts no client has tested the bound too, if a request came in time.
        let has_met = |it: &&Incident| {
            let next = due.get(due.partition_point(|planned| planned.at < it.span.start));
            let is_idle =
                it.span.start >= trial.plan.timeline.chaos && it.span.end >= trial.plan.timeline.heal;
            next.is_some_and(|next| next.at <= it.span.end.max(it.span.start + rto)) && !is_idle
        };
        let met = incidents.iter().filter(has_met).count().max(measures.interruptions().len().min(1));
        claim
            .judged_or(met, "faults", "runs in which no fault met a request")
            .exempt(measures.cut_off_waits().len(), CUT_OFF)
    } else if bound.detection.is_some() {
        let losses = measured.failovers.iter().filter(|it| it.cause.is_some());
        claim.judged_or(losses.count(), "losses of a leader", "runs in which no leader was lost")
    } else if idle > 0 && idle == incidents.len() && trial.setup.is_drill {
        claim.lacking(1, "runs in which no fault met a request")
    } else {
        claim
            .judged(measured.whole().invoked as usize, "requests")
            .exempt(measures.left_out() as usize, "requests of the start, the end or dead clients")
            .exempt(idle, "faults that met no request")
    }
}

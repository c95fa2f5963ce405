//! A written fault without `lasts` ends with the phase of faults. If only that brings the service back, the length of the run decides the
//! recovery time, and a bound on it is undecided. So is the length of an outage that outlasts the requests of a drill.

use std::collections::BTreeSet;

use stormglass_availability::{GapEnd, Measures, Unavailable};
use stormglass_core::evidence::{Finding, Topic};
use stormglass_core::time::Duration;
use stormglass_core::verdict::Verdict;
use stormglass_plan::plan::Plan;
use stormglass_subject::history::Outline;
use stormglass_subject::incidents::{Origin, incidents};
use stormglass_subject::judge::{AVAILABILITY, WITHIN_BOUNDS};
use stormglass_subject::{FinishedRun, cut_off_figure};

use crate::prepare::Trial;

/// An outage that begins this soon after a fault belongs to it.
const AT_ONCE: Duration = Duration::from_secs(1);

pub(super) fn judge(trial: &Trial, run: &mut FinishedRun, outline: &Outline, verdicts: &mut Vec<Verdict>) {
    let (plan, bounds) = (&*trial.plan, trial.plan.availability.as_ref());
    let is_promised = || run.figures.iter().any(|it| it.name == Measures::RTO && it.at_most.is_some());
    let endless = &trial.setup.written.endless_faults;
    if endless.is_empty() || !verdicts.is_empty() || bounds.is_none() && !is_promised() {
        return;
    }
    let (chaos, heal) = (plan.timeline.chaos, plan.timeline.heal);
    let fault = incidents(plan, run).into_iter().rfind(|it| {
        it.span.end >= heal && matches!(it.origin, Origin::Written(index) if endless.contains(&index))
    });
    let Some(fault) = fault else { return };
    // In a storm, a later outage may be that of a drawn fault.
    let latest = if trial.setup.is_drill { chaos } else { chaos.min(fault.span.start + AT_ONCE) };
    // No setting of the measurement may hide such an outage.
    let plain = Plan { availability: None, ..plan.clone() };
    let Ok(measures) = run.measures(&plain, outline, BTreeSet::new()) else { return };
    let has_rto = bounds.is_some_and(|it| it.rto.is_some());
    let counts_cuts =
        has_rto && trial.is_enabled(WITHIN_BOUNDS.name) && cut_off_figure(plan, run, &measures).is_some();
    let mut waits =
        measures.interruptions().iter().chain(measures.cut_off_waits().iter().filter(|_| counts_cuts));
    let is_waiting = waits.any(|it| it.span.start < latest && it.served_by() >= heal);
    let is_away = bounds.filter(|it| it.unavailable_at_most.is_some()).is_some_and(|bounds| {
        measures
            .judged_outages(bounds)
            .any(|it| it.from < latest && (it.until >= heal || outlasts_requests(it, plan)))
    });
    let (check, claim) = match (is_waiting, is_away) {
        (true, _) if has_rto => (AVAILABILITY.name, "rto"),
        (_, true) => (AVAILABILITY.name, "unavailable-at-most"),
        (true, _) if is_promised() && trial.is_enabled(WITHIN_BOUNDS.name) => {
            (WITHIN_BOUNDS.name, Measures::RTO)
        }
        _ => return,
    };
    Topic::Objective.claim(claim, &mut run.counts).add(Finding::Undecided, plan.seed.0, "");
    verdicts.push(Verdict::unknown(check, format!(
        "the service did not return while {} lasted, which only the end of its phase at {heal} stopped; lengthen `phases.chaos`, or give the fault a `lasts`",
        fault.origin
    )));
}

/// Adds the verdict on an outage whose end no request has seen, if it may have exceeded `unavailable-at-most`.
pub(super) fn judge_unseen_end(
    trial: &Trial,
    run: &mut FinishedRun,
    measures: &Measures,
    verdicts: &mut Vec<Verdict>,
) {
    let plan = &*trial.plan;
    let Some((bounds, most)) = plan.availability.as_ref().and_then(|it| Some((it, it.unavailable_at_most?)))
    else {
        return;
    };
    let has_steps = || incidents(plan, run).iter().any(|it| matches!(it.origin, Origin::Step(_)));
    let unseen = measures.judged_outages(bounds).find(|it| {
        plan.timeline.settle.since(it.from) > most
            && outlasts_requests(it, plan)
            && (!it.causes.is_empty() || has_steps())
    });
    let Some(outage) = unseen.filter(|_| verdicts.is_empty()) else { return };
    let mut claim = Topic::Objective.claim("unavailable-at-most", &mut run.counts);
    if trial.setup.is_drill {
        claim.add(Finding::Undecided, plan.seed.0, "");
        verdicts.push(Verdict::unknown(AVAILABILITY.name, format!("requests ended during the outage from {}, so it may have lasted longer than {most}; lengthen `phases.chaos`", outage.from)));
    } else {
        claim.exempt(1, "outages that outlasted the requests");
    }
}

/// Whether the requests of the chaos phase ended during an outage.
fn outlasts_requests(outage: &Unavailable, plan: &Plan) -> bool {
    let later = outage.until + outage.length()..plan.timeline.chaos;
    outage.from < later.end
        && outage.ended != GapEnd::Served
        && plan.operations.iter().all(|it| !later.contains(&it.at))
}

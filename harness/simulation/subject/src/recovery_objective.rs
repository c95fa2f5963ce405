//! The recovery time that a system promises while faults last.
//!
//! `docs/reference/measures.md` has the rules.

use std::ops::Range;

use stormglass_availability::{Interruption, Measures};
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::evidence::Topic;
use stormglass_core::excuse::Harm;
use stormglass_core::figure::Figure;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::{Involved, Verdict, Violation, ViolationDetails};
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::plan::Plan;

use crate::fault_model::{FaultModel, Window};
use crate::judge::WITHIN_BOUNDS;
use crate::judgement::Judgement;
use crate::measuring::{CUT_OFF, cut_off_figure, span_of};
use crate::simulation::FinishedRun;

/// The figure for the longest time on a client's clock.
const JUDGED_WAIT: &str = "wait within the fault model";

/// The mean recovery time that a formula predicts for the client and the fault of an interruption.
type Prediction<'a> = dyn Fn(&Interruption) -> Option<Duration> + 'a;

/// The promise that every client that is not cut off is served again in time.
pub struct RecoveryObjective<'a> {
    rto: Duration,
    model: FaultModel<'a>,
    prediction: Box<Prediction<'a>>,
}

/// What the objective says about a run.
pub(crate) struct Recoveries {
    pub(crate) judgement: Judgement,
    pub(crate) figures: Vec<Figure>,
    pub(crate) counts: Counts,
    /// Why a recovery that took longer than the objective is no violation.
    pub(crate) excuse: Option<Verdict>,
}

impl<'a> RecoveryObjective<'a> {
    /// Clients wait at most `rto` while faults are within `model`.
    #[must_use]
    pub fn new(rto: Duration, model: FaultModel<'a>) -> RecoveryObjective<'a> {
        RecoveryObjective { rto, model, prediction: Box::new(|_| None) }
    }

    /// Sets the formula that predicts the figure `RTO`.
    #[must_use]
    pub fn predicted(
        self,
        prediction: impl Fn(&Interruption) -> Option<Duration> + 'a,
    ) -> RecoveryObjective<'a> {
        RecoveryObjective { prediction: Box::new(prediction), ..self }
    }

    /// The verdict of the check with this name, and the figures of recovery.
    pub(crate) fn judge(
        &self,
        check: &str,
        plan: &Plan,
        run: &FinishedRun,
        measures: Option<&Measures>,
    ) -> Recoveries {
        let windows = self.model.windows_of(plan, &run.injected_faults, &run.downs, run.end(plan));
        let [coverage, from_start] = self.coverage(plan, run, &windows, measures);
        let (mut figures, mut counts) = (Vec::new(), Counts::default());
        if from_start.judged + from_start.excused > 0 {
            from_start.add_to(check, &mut counts);
        }
        let Some(measures) = measures else {
            return Recoveries {
                judgement: Judgement::new(Verdict::Ok, coverage),
                figures,
                counts,
                excuse: None,
            };
        };
        let waits: Vec<(&Interruption, Range<Time>)> = measures
            .interruptions()
            .iter()
            .flat_map(|it| waits(it, &windows).into_iter().map(move |wait| (it, wait)))
            .collect();
        let verdict = match waits.iter().find(|(_, wait)| length(wait) > self.rto) {
            Some((interruption, wait)) => self.violation(check, plan, run, interruption, wait).into(),
            None => Verdict::Ok,
        };
        figures.append(&mut self.figures(measures, &waits));
        figures.extend(cut_off_figure(plan, run, measures));
        Topic::Objective.claim(Measures::RTO, &mut counts).exempt(measures.cut_off_waits().len(), CUT_OFF);
        let missed = measures.interruptions().iter().find(|it| verdict.is_ok() && it.length() > self.rto);
        let excuse = missed.map(|it| Verdict::unknown(WITHIN_BOUNDS.name, excuse(check, plan, run, it)));
        Recoveries { judgement: Judgement::new(verdict, coverage), figures, counts, excuse }
    }

    /// The region losses whose recovery was judged, and of those that the system claims to survive, the ones that were judged from their start. The clocks of the
    /// others start when enough has returned.
    fn coverage(
        &self,
        plan: &Plan,
        run: &FinishedRun,
        windows: &[Window],
        measures: Option<&Measures>,
    ) -> [Coverage; 2] {
        let decides = |index: usize, loss: Range<Time>| {
            measures.is_some_and(|measures| self.decides(&windows[index..], loss, measures))
        };
        let [mut all, mut from_start] =
            ["region losses", "region losses from their start"].map(|of| Coverage::new(of, 0, 0));
        for injected in run.injected_faults.iter().filter(|injected| !injected.on.is_empty()) {
            if plan.disturbance(injected).does(Harm::TakesRegion) {
                let loss = span_of(injected, run.stats.ended);
                let during = |index: &usize| {
                    let span = &windows[*index].span;
                    span.start <= loss.end && span.end > loss.start
                };
                let first = (0..windows.len()).filter(during).find(|&index| decides(index, loss.clone()));
                all.count(first.is_some());
                if self.model.survives(plan, injected) {
                    from_start.count(first.is_some_and(|index| windows[index].span.start <= loss.start));
                }
            }
        }
        if all.judged + all.excused == 0 {
            all = Coverage::new("runs without a region loss", 0, 0);
            all.count((0..windows.len()).any(|index| decides(index, windows[index].span.clone())));
        }
        [all, from_start]
    }

    /// Whether the clocks that ran in the first of these windows during a loss came to a result before they were started again: a client
    /// missed the objective, or a client was served and none that waited until then, or during the loss, was left waiting.
    fn decides(&self, windows: &[Window], loss: Range<Time>, measures: &Measures) -> bool {
        let windows = &windows[..=windows[1..].iter().take_while(|window| window.resumes).count()];
        let (from, end) = (windows[0].span.start.max(loss.start), windows[windows.len() - 1].span.end);
        let served = measures.next_success(from).filter(|&at| at < end);
        let judged = from..served.map_or(end, |at| at.max(loss.end).min(end)).min(from + self.rto);
        let hit = || measures.interruptions().iter().filter(|it| !overlap(&it.span, &judged).is_empty());
        let missed = hit().any(|it| waits(it, windows).iter().any(|wait| length(wait) > self.rto));
        missed || served.is_some() && hit().all(|it| it.recovered && it.span.end <= end)
    }

    /// A sample of `RTO` for each recovery, with the objective as its bound. If time was excused, the longest wait that was judged follows.
    fn figures(&self, measures: &Measures, waits: &[(&Interruption, Range<Time>)]) -> Vec<Figure> {
        let judged_whole = waits.iter().filter(|(it, wait)| it.span == *wait).count();
        let is_whole = judged_whole == measures.interruptions().len();
        let figure = |recovery: &Interruption| Figure {
            at_most: Some(self.rto.as_secs_f64()),
            predicted: (self.prediction)(recovery).map(Duration::as_secs_f64),
            ..measures.recovery_figure(recovery)
        };
        let mut figures: Vec<Figure> = measures.recoveries().into_iter().map(figure).collect();
        if let Some((it, wait)) = waits.iter().max_by_key(|(_, wait)| length(wait)).filter(|_| !is_whole) {
            let about = format!("{} from {} to {}", it.client, wait.start, wait.end);
            figures.push(Figure::time(JUDGED_WAIT, length(wait)).at_most(self.rto).about(about));
        }
        figures
    }

    fn violation(
        &self,
        check: &str,
        plan: &Plan,
        run: &FinishedRun,
        it: &Interruption,
        wait: &Range<Time>,
    ) -> Violation {
        let active = faults_during(wait, plan, run);
        let faults = describe(&active, plan);
        let when = match &faults[..] {
            [] => "without a fault".to_owned(),
            [only] => format!("during {only}"),
            _ => "during faults that the system claims to tolerate".to_owned(),
        };
        let (client, region, waited) = (it.client, plan.region_of(it.client), length(wait).rounded());
        let summary =
            format!("{client} in {region} was not served for {waited} {when}, but the RTO is {}", self.rto);
        let rule = match active[..] {
            [only] => format!(
                "a client in {region} is not served during the fault {}",
                plan.disturbance(only).fault.kind
            ),
            _ => format!("a client in {region} is not served {when}"),
        };
        let involved = Some(Involved { nodes: Vec::new(), faults: active.iter().map(|it| it.id).collect() });
        ViolationDetails { rule: Some(rule), involved, ..ViolationDetails::default() }.attach(Violation {
            at: Some(wait.start + self.rto),
            operations: it.operation.into_iter().collect(),
            evidence: (faults.len() > 1)
                .then(|| format!("active from {} on: {}", wait.start, faults.join(", ")))
                .into_iter()
                .collect(),
            ..Violation::new(check, summary)
        })
    }
}

/// The faults that were active during a wait, and could delay its end.
fn faults_during<'r>(wait: &Range<Time>, plan: &Plan, run: &'r FinishedRun) -> Vec<&'r InjectedFault> {
    let hit = run.injected_faults.iter().filter(|injected| !injected.on.is_empty());
    let active = hit.filter(|it| it.at < wait.end && span_of(it, run.stats.ended).end >= wait.start);
    active.filter(|injected| plan.disturbance(injected).hinders()).collect()
}

fn describe(faults: &[&InjectedFault], plan: &Plan) -> Vec<String> {
    faults.iter().map(|it| format!("the {} at {}", plan.disturbance(it).fault.kind, it.at)).collect()
}

/// Why a check excuses an interruption that was longer than the objective.
fn excuse(check: &str, plan: &Plan, run: &FinishedRun, it: &Interruption) -> String {
    match &describe(&faults_during(&it.span, plan, run), plan)[..] {
        [] => format!("`{check}` does not count the time before {} sent its request", it.client),
        faults => format!("`{check}` promises nothing under {}", faults.join(" and ")),
    }
}

/// The readings of a client's clock at the end of each window in which it waited, as spans that end there.
fn waits(interruption: &Interruption, windows: &[Window]) -> Vec<Range<Time>> {
    let mut waits: Vec<Range<Time>> = Vec::new();
    for window in windows {
        let wait = interruption.within(&window.span);
        if wait.is_empty() {
            continue;
        }
        // A degradation beyond the model can undo as much progress as it lasted.
        let before = waits.last().filter(|_| window.resumes);
        let kept = before
            .map_or(Duration::ZERO, |before| length(before).saturating_sub(wait.start.since(before.end)));
        waits.push(Time::ZERO + wait.start.since(Time::ZERO).saturating_sub(kept)..wait.end);
    }
    waits
}

/// The time that two spans have in common. It may be empty.
fn overlap(one: &Range<Time>, other: &Range<Time>) -> Range<Time> {
    one.start.max(other.start)..one.end.min(other.end)
}

const fn length(span: &Range<Time>) -> Duration {
    span.end.since(span.start)
}

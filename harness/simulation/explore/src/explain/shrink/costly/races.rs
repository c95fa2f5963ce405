//! Finds the one preemption that a race needs.
//!
//! A run has hundreds of them, and any removal changes which threads are held. So each one near the violation is tried alone, with the
//! operations that were open during it.

use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::{Duration, Time};
use stormglass_kernel::Preempted;
use stormglass_plan::fault::Fault;
use stormglass_plan::plan::{Plan, PlannedOperation, Timeline};

use super::sketch::{Element, Sketch, Style};
use super::suspects::Suspects;
use super::{CostlySearch, RUN};

/// So many places are tried, each with so many operations that its thread may have served.
const PLACES: usize = 6;
const HELD: usize = 3;
/// The time between the steps of a candidate. A message and a new connection mostly take less.
const STEP: Duration = Duration::from_millis(60);
/// Threads that were ready at once take about this long to answer.
const ANSWERING: Duration = Duration::from_micros(100);

impl CostlySearch<'_> {
    /// Tries the witness with one preemption and nothing else. Returns whether there is a new best plan.
    pub(super) fn isolate_race(&mut self, sketch: &Sketch) -> bool {
        suspects(sketch).into_iter().any(|preempted| {
            let is_held =
                |it: &&PlannedOperation| it.at <= preempted.at && preempted.until <= served(sketch, it);
            let held = sketch.operations().iter().rev().filter(is_held).take(HELD);
            let plans: Vec<_> =
                held.map(|it| self.behind_boot(alone(sketch, preempted, it.id, self.ready()))).collect();
            self.search.extend(RUN * plans.len() as u64 / 2);
            self.first(plans)
        })
    }

    /// Leaves a fault that the race needs only one of its places.
    pub(super) fn narrow_preemptions(&mut self) {
        let best = self.search.best.clone();
        let candidates = suspects(&self.sketch()).into_iter().map(|preempted| {
            let mut plan = Plan::clone(&best);
            narrow(&mut plan, preempted, preempted.until.since(preempted.at));
            plan
        });
        self.first(candidates.collect());
    }
}

/// The last preemption at each of a few places during the witness, and first those in which one of its operations was answered.
fn suspects(sketch: &Sketch) -> Vec<Preempted> {
    let witness = || sketch.operations().iter().filter(|operation| sketch.witness().contains(&operation.id));
    let mut all: Vec<Preempted> = sketch.preemptions().rev().collect();
    all.retain(|it| {
        sketch.witness().is_empty() || witness().any(|own| own.at <= it.until && it.at <= served(sketch, own))
    });
    sort_by_key(&mut all, |it| {
        !witness().any(|own| (it.at..=it.until + ANSWERING).contains(&served(sketch, own)))
    });
    let mut chosen: Vec<Preempted> = Vec::new();
    for preempted in all {
        if chosen.len() < PLACES && chosen.iter().all(|it| it.place != preempted.place) {
            chosen.push(preempted);
        }
    }
    chosen
}

/// A candidate with four steps: the operations before the hold, the one that is `held`, those that overtake it, and the later ones.
fn alone(sketch: &Sketch, preempted: Preempted, held: u64, ready: Time) -> Plan {
    let step = |it: &PlannedOperation| match served(sketch, it) {
        _ if it.id == held => 1,
        at if at < preempted.at => 0,
        at if at <= preempted.until + ANSWERING => 2,
        _ => 3,
    };
    let mut kept = Suspects::new(sketch).witness_with(0);
    let overtaking = sketch.operations().iter().filter(|it| sketch.witness().is_empty() && step(it) == 2);
    kept.extend(
        overtaking
            .map(|it| it.id)
            .chain([held])
            .map(Element::Operation)
            .chain([Element::Fault(preempted.fault)]),
    );
    let mut plan = sketch.plan(&kept, Style::Faithful, ready);
    let original = |id: u64| sketch.operations().iter().find(|it| it.id == id);
    let (begin, span) = (preempted.at + STEP, preempted.until.since(preempted.at));
    let hold = span + STEP * 2;
    plan.order.clear();
    for operation in &mut plan.operations {
        let Some(own) = original(operation.id) else { continue };
        let later = own.at.max(preempted.at).since(preempted.at);
        operation.at = [own.at, begin, begin + STEP + later, begin + hold + STEP + later][step(own)];
        plan.order.extend((step(own) == 3).then_some([held, own.id]));
    }
    sort_by_key(&mut plan.operations, |operation| operation.at);
    narrow(&mut plan, preempted, hold);
    let (Timeline { chaos, heal, settle, end, .. }, until) = (&mut plan.timeline, begin + hold);
    // The run may have ended soon after the hold.
    [chaos, heal, settle, end].into_iter().filter(|it| **it >= preempted.at).for_each(|it| *it += STEP * 4);
    for fault in &mut plan.faults {
        (fault.at, fault.after) = (begin.min(plan.timeline.heal), None);
        fault.until = (until + STEP).min(plan.timeline.heal);
    }
    plan
}

fn narrow(plan: &mut Plan, preempted: Preempted, hold: Duration) {
    for fault in plan.faults.iter_mut().filter(|fault| fault.id == preempted.fault) {
        if let Fault::Preempt(preempt) = &mut fault.inject {
            (preempt.place, preempt.hold) = (Some(preempted.place), hold);
        }
    }
}

/// When a node answered an operation, or else when its client gave up.
fn served(sketch: &Sketch, operation: &PlannedOperation) -> Time {
    let answered = sketch.answer(operation.id).map(|answer| answer.sent);
    answered.or(sketch.completed(operation.id).map(|(at, _)| at)).unwrap_or(Time::MAX)
}

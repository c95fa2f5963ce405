//! Finds the one preemption that a race needs.
//!
//! A run has hundreds of them, and any removal changes which threads are held. So each one near the violation is tried alone, with the
//! operations that were open during it.

use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::{Duration, Time};
use stormglass_kernel::Preempted;
use stormglass_plan::fault::OpenFault;
use stormglass_plan::plan::{OpenPlan, PlannedOperation};

use super::sketch::{Element, Sketch, Style};
use super::suspects::Suspects;
use super::{CostlySearch, RUN};

/// So many places are tried.
const PLACES: usize = 8;
/// A candidate holds its thread this much longer, because its messages take other times.
const MARGIN: Duration = Duration::from_millis(50);

impl CostlySearch<'_> {
    /// Tries the witness with one preemption and nothing else. Returns whether there is a new best plan.
    pub(super) fn isolate_race(&mut self, sketch: &Sketch) -> bool {
        suspects(sketch).into_iter().any(|preempted| {
            let plans =
                [false, true].map(|all| self.behind_boot(alone(sketch, preempted, all, self.ready())));
            self.search.grant(RUN);
            self.first(plans.to_vec())
        })
    }

    /// Leaves a fault that the race needs only one of its places.
    pub(super) fn narrow_preemptions(&mut self) {
        let best = self.search.best.clone();
        let candidates = suspects(&self.sketch()).into_iter().map(|preempted| {
            let mut plan = OpenPlan::clone(&best);
            narrow(&mut plan, preempted, Duration::ZERO);
            plan
        });
        self.first(candidates.collect());
    }
}

/// The last preemption at each of a few places during the witness, and first those that span one of its operations.
fn suspects(sketch: &Sketch) -> Vec<Preempted> {
    let witness = || sketch.operations().iter().filter(|operation| sketch.witness().contains(&operation.id));
    let mut all: Vec<Preempted> = sketch.preemptions().rev().collect();
    all.retain(|it| {
        sketch.witness().is_empty() || witness().any(|operation| overlaps(sketch, operation, it))
    });
    sort_by_key(&mut all, |it| {
        let spans = |operation: &PlannedOperation| {
            it.at <= operation.at && end(sketch, operation) <= it.until + MARGIN
        };
        (it.at == it.until, !witness().any(spans))
    });
    let mut chosen: Vec<Preempted> = Vec::new();
    for preempted in all {
        if chosen.len() < PLACES && chosen.iter().all(|it| it.place != preempted.place) {
            chosen.push(preempted);
        }
    }
    chosen
}

/// The operation that spans the hold begins with it, the others meet it in the middle, and later ones wait for all of them.
/// Unless it `keeps_all`, the others are only those of the witness.
fn alone(sketch: &Sketch, preempted: Preempted, keeps_all: bool, ready: Time) -> OpenPlan {
    let is_held = |it: &PlannedOperation| it.at <= preempted.at && end(sketch, it) >= preempted.until;
    let mut kept = Suspects::new(sketch).witness_with(0);
    let is_kept =
        |it: &PlannedOperation| keeps_all || is_held(it) || kept.contains(&Element::Operation(it.id));
    let during: Vec<&PlannedOperation> =
        sketch.operations().iter().filter(|it| overlaps(sketch, it, &preempted) && is_kept(it)).collect();
    kept.extend(during.iter().map(|it| Element::Operation(it.id)).chain([Element::Fault(preempted.fault)]));
    let mut plan = sketch.plan(&kept, Style::Faithful, ready);
    plan.order.clear();
    let span = preempted.until.since(preempted.at);
    for operation in &mut plan.operations {
        match during.iter().find(|it| it.id == operation.id) {
            Some(_) if span.is_zero() => {}
            Some(own) if is_held(own) => operation.at = preempted.at,
            Some(own) => operation.at = own.at.max(preempted.at) + MARGIN / 2,
            None if operation.at > preempted.at => {
                operation.at += MARGIN;
                plan.order.extend(during.iter().map(|earlier| [earlier.id, operation.id]));
            }
            None => {}
        }
    }
    sort_by_key(&mut plan.operations, |operation| operation.at);
    narrow(&mut plan, preempted, if span.is_zero() { span } else { MARGIN });
    for fault in plan.faults.iter_mut().filter(|_| !span.is_zero()) {
        (fault.at, fault.after) = (preempted.at.min(plan.timeline.heal), None);
        fault.until = (preempted.until + MARGIN * 20).min(plan.timeline.heal);
    }
    plan
}

fn narrow(plan: &mut OpenPlan, preempted: Preempted, longer: Duration) {
    for fault in plan.faults.iter_mut().filter(|fault| fault.id == preempted.fault) {
        if let OpenFault::Preempt(preempt) = &mut fault.inject {
            (preempt.place, preempt.hold) =
                (Some(preempted.place), preempted.until.since(preempted.at) + longer);
        }
    }
}

fn overlaps(sketch: &Sketch, operation: &PlannedOperation, preempted: &Preempted) -> bool {
    operation.at <= preempted.until && preempted.at <= end(sketch, operation)
}

/// An operation that never completes counts only for a moment.
fn end(sketch: &Sketch, operation: &PlannedOperation) -> Time {
    sketch.completed(operation.id).map_or(operation.at + MARGIN, |(at, _)| at)
}

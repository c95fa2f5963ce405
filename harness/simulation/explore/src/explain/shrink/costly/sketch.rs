//! The best plan as it really happened, and candidates that consist of some of its operations and faults.

mod aiming;

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::{Duration, Time};
use stormglass_kernel::{Answer, Preempted};
use stormglass_plan::fault::{Crash, Fault};
use stormglass_plan::plan::{Plan, PlannedFault, PlannedOperation};

use super::observed::{Observed, ObservedFault};
use super::timing::{stops_nodes, with_end};
use crate::explain::shrink::Finding;
use crate::explain::shrink::pass::earlier;
use crate::explain::shrink::search::forget_order;
use aiming::{anchor, event_of};

/// The largest number of operations in the witness.
const WITNESS: usize = 4;
/// How long a candidate continues after the time of the violation, which may now come later.
const SLACK: Duration = Duration::from_secs(2);
/// How long a system runs before the first element of a robust candidate, after it has started.
const LEAD: Duration = Duration::from_millis(500);
const FEW_HOLDS: usize = 3;
/// An operation follows another one at once if it began at most this long after its end.
const CHAIN_GAP: Duration = Duration::from_secs(1);

/// An operation or a fault, by its id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Element {
    Operation(u64),
    Fault(u64),
}

pub(super) type Selection = BTreeSet<Element>;

/// How a candidate is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Style {
    /// It depends little on the schedule. The fault nearest to an answer waits for that answer, faults that hit the leader aim at the leader,
    /// the operations of the witness follow each other at once, and the idle time at the beginning is left out.
    Robust,
    /// It has the times and the nodes of the best run, and crashes keep their positions in a step.
    Faithful,
}

pub(super) struct Sketch {
    /// The best plan with the real times of its operations and faults.
    pinned: Plan,
    /// The crashes of the best plan that wait for a position in a step.
    positioned: Vec<PlannedFault>,
    /// The faults of the best plan that wait for an event of a node.
    waiting: Vec<PlannedFault>,
    /// The number of operations and faults that had not begun at the violation. No candidate has them.
    unused: usize,
    conflicting: Vec<u64>,
    /// When the violation was complete, or else the end of the run.
    violated: Time,
    /// When candidates end, if not with the best plan.
    end: Option<Time>,
    observed: Option<Observed>,
    keeps_timeline: bool,
}

impl Sketch {
    pub(super) fn new(
        best: &Plan,
        finding: &Finding,
        observed: Option<Observed>,
        keeps_timeline: bool,
    ) -> Sketch {
        let violated = finding.at.unwrap_or(best.timeline.end);
        let is_positioned = |fault: &&PlannedFault| {
            matches!(fault.inject, Fault::Crash(Crash { after_effects: Some(_), .. }))
        };
        let mut pinned = best.clone();
        if let Some(observed) = &observed {
            let last = if keeps_timeline { Time::MAX } else { violated };
            pinned.operations.retain_mut(|operation| {
                operation.at = observed.invoked.get(&operation.id).copied().unwrap_or(Time::MAX);
                operation.at <= last.min(best.timeline.end)
            });
            pinned.faults.retain_mut(|fault| {
                let begun = observed.faults.get(&fault.id).filter(|begun| begun.at <= last);
                begun.map(|begun| pin(fault, begun, best.timeline.heal)).is_some()
            });
        }
        let unused =
            best.operations.len() + best.faults.len() - pinned.operations.len() - pinned.faults.len();
        Sketch {
            pinned,
            positioned: best.faults.iter().filter(is_positioned).cloned().collect(),
            waiting: best.faults.iter().filter(|it| event_of(it).is_some()).cloned().collect(),
            unused,
            conflicting: finding.conflicting.clone(),
            violated,
            end: finding.at.filter(|_| !keeps_timeline).map(|at| at + SLACK),
            observed,
            keeps_timeline,
        }
    }

    /// Leaves the written faults out of all selections. The premise adds them to each candidate.
    pub(super) fn without_written_faults(mut self) -> Sketch {
        self.pinned.faults.retain(|fault| fault.timed().is_none());
        self
    }

    pub(super) fn operations(&self) -> &[PlannedOperation] {
        &self.pinned.operations
    }

    pub(super) fn faults(&self) -> &[PlannedFault] {
        &self.pinned.faults
    }

    pub(super) fn everything(&self) -> Selection {
        let operations = self.operations().iter().map(|operation| Element::Operation(operation.id));
        operations.chain(self.faults().iter().map(|fault| Element::Fault(fault.id))).collect()
    }

    /// Whether the best plan has operations or faults that had not begun at the violation.
    pub(super) const fn has_unused(&self) -> bool {
        self.unused > 0
    }

    /// The latest few of the conflicting operations. A checker may name many more than the violation needs.
    pub(super) fn witness(&self) -> &[u64] {
        &self.conflicting[self.conflicting.len().saturating_sub(WITNESS)..]
    }

    pub(super) fn is_conflicting(&self, operation: u64) -> bool {
        self.conflicting.contains(&operation)
    }

    /// The operations that wrote what the witness returned.
    pub(super) fn sources(&self) -> impl Iterator<Item = u64> {
        let sources = self.observed.iter().flat_map(|observed| &observed.sources);
        sources.filter(|(reader, _)| self.witness().contains(reader)).map(|&(_, writer)| writer)
    }

    /// A violation of the whole run, such as lost writes, does not name the read that reveals it. These are the operations that may: for
    /// each key of the witness, the last success of each other kind.
    pub(super) fn revealing(&self) -> Vec<u64> {
        let in_witness = |operation: &&PlannedOperation| self.witness().contains(&operation.id);
        let witness: Vec<&PlannedOperation> = self.operations().iter().filter(in_witness).collect();
        let may_reveal = |PlannedOperation { id, op, .. }: &&PlannedOperation| {
            self.keeps_timeline
                && self.answer(*id).is_some()
                && witness.iter().any(|other| other.op.key() == op.key() && other.op.kind() != op.kind())
        };
        let by_kind =
            |operation: &PlannedOperation| ((operation.op.key(), operation.op.kind()), operation.id);
        let last: BTreeMap<_, u64> = self.operations().iter().filter(may_reveal).map(by_kind).collect();
        last.into_values().collect()
    }

    /// The operations that may have given the clients of the witness their connections: the first success of each, and its last failure
    /// before the witness with the success after that.
    pub(super) fn connecting(&self) -> Selection {
        let (revealing, mut connecting) = (self.revealing(), Selection::new());
        let has_succeeded = |it: &&PlannedOperation| self.completed(it.id).is_some_and(|(_, is_ok)| is_ok);
        for (index, one) in self.operations().iter().enumerate() {
            if !self.witness().contains(&one.id) && !revealing.contains(&one.id) {
                continue;
            }
            let earlier: Vec<_> =
                self.operations()[..index].iter().filter(|it| it.client == one.client).collect();
            let failed = earlier.iter().rposition(|it| !has_succeeded(it));
            let renewing = failed.iter().flat_map(|&failed| earlier[failed..].iter().copied().take(2));
            let first = earlier.iter().copied().find(has_succeeded);
            connecting.extend(first.into_iter().chain(renewing).map(|it| Element::Operation(it.id)));
        }
        connecting
    }

    pub(super) fn is_idle(&self, fault: u64) -> bool {
        self.begun(fault).is_some_and(|begun| begun.was_idle)
    }

    /// When the operations of the witness were answered and when the violation was complete, in order.
    pub(super) fn moments(&self) -> Vec<Time> {
        let conflicting = self.operations().iter().filter(|operation| self.witness().contains(&operation.id));
        let answered =
            conflicting.map(|operation| self.answer(operation.id).map_or(operation.at, |answer| answer.sent));
        let mut moments: Vec<Time> = answered.chain([self.violated]).collect();
        moments.sort_unstable();
        moments
    }

    /// A candidate with these elements. Before the time `ready`, the system may still be starting.
    pub(super) fn plan(&self, kept: &Selection, style: Style, ready: Time) -> Plan {
        let mut plan = self.pinned.clone();
        plan.operations.retain(|operation| kept.contains(&Element::Operation(operation.id)));
        plan.faults.retain(|fault| kept.contains(&Element::Fault(fault.id)));
        for fault in plan.faults.iter_mut().filter(|_| style == Style::Faithful) {
            if let Some(planned) = self.positioned.iter().find(|planned| planned.id == fault.id) {
                fault.clone_from(planned);
            }
        }
        self.chain(&mut plan, style);
        if let Some(end) = self.end {
            plan = with_end(&plan, end);
        }
        let mut anchors = self.anchors(&plan, style);
        let heal = plan.timeline.heal;
        for (index, fault) in plan.faults.iter_mut().enumerate() {
            fault.after = None;
            match self.waiting_again(fault.id, style, kept) {
                Some(planned) if planned.at < heal => {
                    *fault = planned;
                    fault.until = fault.until.min(heal);
                    anchors.retain(|&(anchored, _)| anchored != index);
                }
                _ => self.aim(fault, style),
            }
        }
        for (index, answer) in anchors {
            anchor(&mut plan, index, answer, style);
        }
        sort_by_key(&mut plan.operations, |operation| operation.at);
        sort_by_key(&mut plan.faults, |fault| fault.at);
        forget_order(&mut plan);
        let starts = plan
            .operations
            .iter()
            .map(|operation| operation.at)
            .chain(plan.faults.iter().map(|fault| fault.at));
        match starts.min() {
            Some(first) if style == Style::Robust && !self.keeps_timeline && first > ready + LEAD * 2 => {
                earlier(&plan, ready + LEAD, first.since(ready + LEAD))
            }
            _ => plan,
        }
    }

    /// The same candidate, but the first client of the witness invokes all of it.
    pub(super) fn with_one_client(&self, candidate: &Plan) -> Plan {
        let (mut plan, mut first) = (candidate.clone(), None);
        for operation in plan.operations.iter_mut().filter(|it| self.witness().contains(&it.id)) {
            operation.client = *first.get_or_insert(operation.client);
        }
        plan
    }

    /// Lets each operation of the witness that began soon after another one had ended begin at once then. With less load, that one ends
    /// at another time, and a fixed time would miss the moment after it. A faithful candidate only keeps the order that it has.
    fn chain(&self, plan: &mut Plan, style: Style) {
        let invoked: Vec<(u64, Time)> = plan.operations.iter().map(|it| (it.id, it.at)).collect();
        for (index, &(id, at)) in invoked.iter().enumerate() {
            let ended = |other: usize| Some((self.completed(invoked[other].0)?.0, other));
            // A crash needs the time before it, in which writes become durable, and the time after it, in which its node restarts.
            let is_calm = |&(end, other): &(Time, usize)| {
                let disturbs = |fault: &PlannedFault| {
                    (end..=at).contains(&fault.at)
                        || stops_nodes(&fault.inject) && fault.at >= invoked[other].1
                };
                at.since(end) <= CHAIN_GAP && !plan.faults.iter().any(disturbs)
            };
            let in_witness = (0..index).filter(|&other| self.is_conflicting(invoked[other].0));
            let latest = in_witness.filter_map(ended).filter(|&(end, _)| end <= at).max();
            let new = latest.filter(|it| style == Style::Robust && self.is_conflicting(id) && is_calm(it));
            let known = (0..index).find(|&other| plan.order.contains(&[invoked[other].0, id]));
            if let Some(first) = known.or(new.map(|(_, other)| other)) {
                plan.order.extend(known.is_none().then_some([invoked[first].0, id]));
                plan.operations[index].at = plan.operations[first].at;
            }
        }
    }

    /// The preemptions before the violation, in order.
    pub(super) fn preemptions(&self) -> impl DoubleEndedIterator<Item = Preempted> {
        self.observed.iter().flat_map(|it| &it.preemptions).copied().filter(|it| it.at <= self.violated)
    }

    /// The operations that were open during the whole of a hold, if there were only a few holds.
    pub(super) fn held(&self) -> impl Iterator<Item = u64> {
        let holds: Vec<Preempted> = self.preemptions().take(FEW_HOLDS + 1).collect();
        let is_held = move |it: &&PlannedOperation| {
            let spans = |hold: &Preempted| {
                it.at <= hold.at && self.completed(it.id).is_some_and(|(end, _)| end >= hold.until)
            };
            holds.len() <= FEW_HOLDS && holds.iter().any(spans)
        };
        self.operations().iter().filter(is_held).map(|it| it.id)
    }

    pub(super) fn answer(&self, operation: u64) -> Option<&Answer> {
        self.observed.as_ref()?.answers.get(&operation)
    }

    pub(super) fn completed(&self, operation: u64) -> Option<(Time, bool)> {
        self.observed.as_ref()?.completed.get(&operation).copied()
    }

    fn begun(&self, fault: u64) -> Option<&ObservedFault> {
        self.observed.as_ref()?.faults.get(&fault)
    }
}

/// Gives a fault the times that it really had. A crash that waited for a position of its only node happens just after that step.
fn pin(fault: &mut PlannedFault, begun: &ObservedFault, heal: Time) {
    (fault.at, fault.until) = (begun.at, (begun.at + fault.until.since(fault.at)).min(heal));
    if let Fault::Crash(Crash { after_effects: effects @ Some(_), .. }) = &mut fault.inject
        && let (Some(crashed), [_]) = (begun.crashed, &begun.nodes[..])
    {
        fault.at = (crashed + Duration::from_nanos(1)).min(fault.until);
        *effects = None;
    }
}

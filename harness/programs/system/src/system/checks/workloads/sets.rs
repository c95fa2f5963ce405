//! The judges of the workload `set`. Losses and duplicates are separate checks, because many systems promise only one of them.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_check::histories::sets::{SetGuarantee, set, set_full};
use stormglass_core::history::{self, History, Moment, OperationId, Outcome};
use stormglass_core::op::set::{SetOp, SetRet};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_core::verdict::ViolationDetails;
use stormglass_subject::{Judgement, WholeRun};

use super::histories::{AnyHistory, CONVERGES, renamed, successes, typed, violated_by};
use crate::system::checks::eventual::without_late_adds;
use crate::system::checks::system::CheckedSystem;
use crate::system::workloads::operation::{Answer, Operation, Returned};

pub(super) const ONCE: &str = "adds-happen-once";
pub(super) const ABOUT_ONCE: &str =
    "no read returns an element twice, or one whose add has failed or has not begun";
pub(super) const KEPT: &str = "adds-are-kept";
pub(super) const ABOUT_KEPT: &str =
    "a read returns every element that was acknowledged or read before it began";

pub(super) fn adds_happen_once(history: &AnyHistory) -> Verdict {
    let adds = adds(history);
    for (read, _, returned) in successes(history) {
        let Returned::Elements(elements) = returned else { continue };
        let mut seen = BTreeSet::new();
        for element in elements {
            let add = adds.get(element).copied();
            let what = match add {
                None => "it was never added",
                Some(add) if !may_precede(history.operation(add), history.operation(read).completed) => {
                    "its add had failed or had not begun"
                }
                Some(_) if seen.insert(element) => continue,
                Some(_) => "more than once, so its add was applied again",
            };
            let (client, but) =
                (history.operation(read).client, if seen.contains(element) { "" } else { ", but" });
            let summary = format!("{client} read {element}{but} {what}");
            return violated_by(ONCE, summary, history, add.into_iter().chain([read]).collect());
        }
    }
    Verdict::Ok
}

pub(super) fn adds_are_kept(history: &AnyHistory) -> Verdict {
    renamed(set_full(&plausible_reads(history, Time::ZERO), SetGuarantee::Linearizable).verdict, KEPT)
}

pub(super) fn converges(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let settle = run.plan.timeline.settle;
    let late = plausible_reads(&without_late_adds(run.history, settle), settle);
    let verdict = match renamed(set_full(&late, SetGuarantee::Linearizable).verdict, CONVERGES) {
        // The third operation is a read that still has the element. With a rule of its own, minimizing keeps that read.
        Verdict::Violated(it) if it.operations.len() > 2 => {
            ViolationDetails::of_rule("the replicas differ", &[]).attach(it).into()
        }
        other => other,
    };
    Judgement::of_history(verdict, &late)
}

/// The acknowledged adds that the last read lacks.
pub(super) fn lost_adds(history: &AnyHistory, _: Time) -> BTreeSet<OperationId> {
    let adds = adds(history);
    set(&as_set(history)).lost.iter().filter_map(|element| adds.get(element).copied()).collect()
}

/// The add of each element.
fn adds(history: &AnyHistory) -> BTreeMap<u64, OperationId> {
    let operations = history.operations().iter().enumerate();
    let add = |op: &Operation| if let Operation::Add { element } = *op { Some(element) } else { None };
    operations.filter_map(|(index, one)| Some((add(&one.op)?, OperationId(index)))).collect()
}

/// Whether a read that has completed at this moment may show the add.
fn may_precede(add: &history::Operation<Operation, Answer>, read: Option<Moment>) -> bool {
    !matches!(add.outcome, Outcome::Fail(_)) && Some(add.invoked) < read
}

fn as_set(history: &AnyHistory) -> History<SetOp, SetRet> {
    typed(
        history,
        |op| Some(if let Operation::Add { element } = *op { SetOp::Add { element } } else { SetOp::Read }),
        |returned| {
            Some(if let Returned::Elements(all) = returned {
                SetRet::Elements(all.clone())
            } else {
                SetRet::Done
            })
        },
    )
}

/// The history with only the reads from this time on, and without the elements that violate [`ONCE`].
fn plausible_reads(history: &AnyHistory, from: Time) -> History<SetOp, SetRet> {
    let adds = adds(history);
    as_set(history).map(
        |one| one.op,
        |one| match &one.outcome {
            Outcome::Ok(SetRet::Elements(_)) if one.invoked.at < from => {
                Outcome::Fail("it may be stale".into())
            }
            Outcome::Ok(SetRet::Elements(elements)) => {
                let is_plausible = |element: &u64| {
                    adds.get(element).is_some_and(|&add| may_precede(history.operation(add), one.completed))
                };
                let elements: BTreeSet<u64> = elements.iter().copied().filter(is_plausible).collect();
                Outcome::Ok(SetRet::Elements(elements.into_iter().collect()))
            }
            other => other.clone(),
        },
    )
}

//! The judges of texts, sets, queues and counters. An initial value becomes operations that precede all others.
//!
//! Histories can contain operations that a judge lacks, such as draining a queue. The result is then unknown.

use std::collections::BTreeSet;
use std::fmt::Display;

use stormglass_check::histories::counter::counter_bounds;
use stormglass_check::histories::final_sums::final_sums;
use stormglass_check::histories::queues::{queue, total_queue};
use stormglass_check::histories::sets::{SetGuarantee, set, set_full};
use stormglass_check::linearizability::Options;
use stormglass_check::linearizable_with;
use stormglass_check::models::{
    self, AppendKvModel, CounterModel, GrowingSetModel, GrowingSetOp, GrowingSetRet, QueueModel,
};
use stormglass_core::history::{History, Outcome};
use stormglass_core::op::append_kv::{AppendKvOp, AppendKvRet};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::op::queue::{QueueOp, QueueRet};
use stormglass_core::op::set::{SetOp, SetRet};
use stormglass_core::verdict::Verdict;
use stormglass_formats::initial;
use stormglass_formats::names::Names;
use stormglass_formats::node::Node;
use stormglass_formats::vocabulary::{AppendKv, Counter, Queue, Set};

use super::arguments::{Check, name};
use super::result::{CheckResult, Judged};
use crate::exit::UsageError;
use crate::history_models::HistoryModel;

pub(super) fn texts(check: &Check) -> Result<CheckResult, UsageError> {
    let value =
        initial_value(check).map(|value| value.word().map_or_else(|| value.data.to_string(), str::to_owned));
    Ok(check.read(AppendKv)?.judge(|history| {
        let keys: BTreeSet<&str> = history.operations().iter().map(|one| one.op.key()).collect();
        let put = |key: &str| {
            Some((AppendKvOp::Put { key: key.to_owned(), value: value.clone()? }, AppendKvRet::Done))
        };
        after(keys.into_iter().filter_map(put).collect(), history, |history| {
            Judged::new(history, linearizable_with(&AppendKvModel, history, &check.search_options()))
        })
    }))
}

pub(super) fn sets(check: &Check) -> Result<CheckResult, UsageError> {
    let mut file = check.read(Set)?;
    let elements = initial_elements(check, &mut file.recording.loaded.names)?;
    let adds = || elements.iter().map(|&element| (SetOp::Add { element }, SetRet::Done)).collect();
    Ok(file.judge(|history| after(adds(), history, |history| judge_set(check, history))))
}

pub(super) fn queues(check: &Check) -> Result<CheckResult, UsageError> {
    let mut file = check.read(Queue)?;
    let values = initial_elements(check, &mut file.recording.loaded.names)?;
    let enqueues = || values.iter().map(|&value| (QueueOp::Enqueue { value }, QueueRet::Enqueued)).collect();
    Ok(file.judge(|history| after(enqueues(), history, |history| judge_queue(check, history))))
}

pub(super) fn counters(check: &Check) -> Result<CheckResult, UsageError> {
    let amount = initial_value(check)
        .map_or(Ok(0), |value| value.integer("").map_err(|_| wrong_initial(value, "a whole number")))?;
    Ok(check.read(Counter)?.judge(|history| match check.model {
        HistoryModel::Counter => {
            let reads = history.operations().iter().filter(|one| one.op == CounterOp::Read).count();
            let never = if reads == 0 { " (no read was checked)" } else { "" };
            Judged::new(history, counter_bounds(history, amount)).with([("reads", format!("{reads}{never}"))])
        }
        HistoryModel::EventualCounter => Judged::new(history, final_sums(history, amount)),
        _ => after(
            Vec::from_iter((amount != 0).then_some((CounterOp::Add { amount }, CounterRet::Added))),
            history,
            |history| {
                Judged::new(history, linearizable_with(&CounterModel, history, &check.search_options()))
            },
        ),
    }))
}

fn initial_value(check: &Check) -> Option<&Node> {
    check.initial.as_ref().filter(|value| !value.is_nil())
}

fn initial_elements(check: &Check, names: &mut Names) -> Result<Vec<u64>, UsageError> {
    let Some(value) = initial_value(check) else { return Ok(Vec::new()) };
    let elements =
        value.sequence("").map_err(|_| wrong_initial(value, "a list of values, such as '[1 2]'"))?;
    Ok(elements.iter().map(|element| names.number(element)).collect())
}

fn wrong_initial(value: &Node, expected: &str) -> UsageError {
    UsageError::new(format!("`--initial {}` does not fit this model; expected {expected}", value.data))
}

/// Judges the history after the operations `first`.
fn after<O: Clone + Display, R: Clone + Display>(
    first: Vec<(O, R)>,
    history: &History<O, R>,
    judge: impl FnOnce(&History<O, R>) -> Judged,
) -> Judged {
    if first.is_empty() {
        judge(history)
    } else {
        judge(&initial::preceded_by(history, first)).after_initial_values(history)
    }
}

fn judge_set(check: &Check, history: &History<SetOp, SetRet>) -> Judged {
    if check.model == HistoryModel::LinearizableSet {
        return Judged::new(history, growing_set(history, &check.search_options()));
    }
    let effective = || history.operations().iter().filter(|one| !matches!(one.outcome, Outcome::Fail(_)));
    if effective().any(|one| matches!(one.op, SetOp::Remove { .. })) {
        return Judged::unknown(
            &name(check.model),
            "elements are removed, but this model is for sets that only grow",
        );
    }
    let has_queries = effective().any(|one| matches!(one.op, SetOp::Contains { .. }));
    let ignored = has_queries.then(|| "the answers of contains are not checked".to_owned());
    if check.model == HistoryModel::Set {
        let report = set(history);
        let operations = history.operations();
        let last_read =
            operations.iter().rposition(|one| one.op == SetOp::Read && one.outcome.ok().is_some());
        let later = &operations[last_read.map_or(operations.len(), |index| index + 1)..];
        let unread = later.iter().take(later.iter().rposition(|one| one.op == SetOp::Read).unwrap_or(0));
        let verdict = match unread.filter(|one| one.outcome.ok().is_some()).count() {
            0 => report.verdict,
            adds => report.verdict.and(Verdict::unknown(
                "set",
                format!("the last read did not succeed, so {adds} acknowledged adds were never read"),
            )),
        };
        return Judged::new(history, verdict).assuming(ignored).with([
            ("lost", report.lost.len()),
            ("unexpected", report.unexpected.len()),
            ("duplicated", report.duplicated.len()),
            ("recovered", report.recovered.len()),
        ]);
    }
    let report = set_full(history, SetGuarantee::Eventual);
    let stable = report
        .time_to_stability
        .map(|(half, all)| ("stable in", format!("{half} for half of them, {all} for all")));
    let counts = [
        ("attempted", report.attempted),
        ("stable", report.stable),
        ("lost", report.lost.len()),
        ("stale", report.stale.len()),
        ("never read", report.never_read.len()),
        ("duplicated", report.duplicated.len()),
        ("unexpected", report.unexpected.len()),
    ];
    Judged::new(history, report.verdict).assuming(ignored).with(counts).with(stable)
}

fn judge_queue(check: &Check, history: &History<QueueOp, QueueRet>) -> Judged {
    match check.model {
        HistoryModel::Queue => Judged::new(history, fifo(history, &check.search_options())),
        HistoryModel::Bag => Judged::by(history, queue),
        _ => {
            let report = total_queue(history);
            Judged::new(history, report.verdict).with([
                ("enqueued", report.enqueues.1),
                ("dequeued", report.dequeued),
                ("lost", report.lost.len()),
                ("unexpected", report.unexpected.len()),
                ("duplicated", report.duplicated.len()),
                ("recovered", report.recovered.len()),
            ])
        }
    }
}

/// Whether a queue is first in, first out.
fn fifo(history: &History<QueueOp, QueueRet>, options: &Options) -> Verdict {
    if history.operations().iter().any(|one| one.op == QueueOp::Drain) {
        let reason = "a drain dequeues many values one after another; write each of them as a dequeue";
        return Verdict::unknown("linearizable", reason);
    }
    let history = history.map(
        |one| match one.op {
            QueueOp::Enqueue { value } => models::QueueOp::Enqueue(value),
            QueueOp::Dequeue | QueueOp::Drain => models::QueueOp::Dequeue,
        },
        |one| {
            one.outcome.map(|ret| match ret {
                QueueRet::Dequeued(value) => models::QueueRet::Dequeued(*value),
                QueueRet::Enqueued | QueueRet::Drained(_) => models::QueueRet::Enqueued,
            })
        },
    );
    linearizable_with(&QueueModel, &history, options)
}

/// Whether a set that only grows is linearizable.
fn growing_set(history: &History<SetOp, SetRet>, options: &Options) -> Verdict {
    if history.operations().iter().any(|one| matches!(one.op, SetOp::Remove { .. } | SetOp::Contains { .. }))
    {
        let reason = "the set has other operations than add and read";
        return Verdict::unknown("linearizable", reason);
    }
    let history = history.map(
        |one| one.op.element().map_or(GrowingSetOp::Read, GrowingSetOp::Add),
        |one| {
            one.outcome.map(|ret| match ret {
                SetRet::Elements(elements) => GrowingSetRet::Elements(elements.clone()),
                SetRet::Done | SetRet::Answer(_) => GrowingSetRet::Added,
            })
        },
    );
    linearizable_with(&GrowingSetModel, &history, options)
}

//! The judges of each workload. Each gives the history the types of an existing checker.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::history::{History, OperationId};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_core::op::txn::{ListOp, ListReads, ListTxn, Txn};
use stormglass_core::time::Time;
use stormglass_core::verdict::{Undecided, Verdict, Violation};
use stormglass_isolation::isolated;
use stormglass_judges::counter::counter_bounds;
use stormglass_judges::final_sums::final_sums;
use stormglass_judges::locks::{Holding, fenced_resource, fencing_tokens, mutex};
use stormglass_subject::system_under_test::is_linearizable;
use stormglass_subject::{Judgement, SystemUnderTest, WholeRun, linearizable_kv_losses};

use super::{Answer, Operation, Promises, Returned, WorkloadKind, sets, weights};
use crate::system::programs::Programs;
use crate::system::progress::{
    ABOUT_EVERY_KIND, ABOUT_FINAL_READS, EVERY_KIND, FINAL_READS, every_kind_recovers, final_reads,
};

pub(super) type AnyHistory = History<Operation, Answer>;

pub(super) const CONVERGES: &str = "converges";
const ABOUT_CONVERGES: &str = "with `eventual`: after the settle phase, reads show every acknowledged add";

/// The system with the judges of these promises.
pub(in crate::system) fn judged(promises: &Promises) -> SystemUnderTest<Programs> {
    let system = of_workload(promises).partly_judged_by(EVERY_KIND, ABOUT_EVERY_KIND, every_kind_recovers);
    let system = match promises.workload {
        WorkloadKind::Lock | WorkloadKind::Echo | WorkloadKind::UniqueIds => system,
        _ => system.run_judged_by(FINAL_READS, ABOUT_FINAL_READS, final_reads),
    };
    match promises.weights.is_empty() {
        true => system,
        false => system.partly_judged_by(weights::CHECK, weights::ABOUT, weights::judge),
    }
}

fn of_workload(promises: &Promises) -> SystemUnderTest<Programs> {
    let (system, level) = (SystemUnderTest::<Programs>::unjudged(), promises.isolation);
    match promises.workload {
        WorkloadKind::Kv => {
            system.lost_writes_found_by(|history, _| linearizable_kv_losses(&kv(history))).judged_by(
                "linearizable",
                "every operation takes effect at one moment between its invocation and its completion",
                |history| is_linearizable(&kv(history)),
            )
        }
        WorkloadKind::Lock => with_locks(system, promises),
        WorkloadKind::ListAppend => system.lost_writes_found_by(lost_appends).judged_by(
            "isolation",
            "transactions show no anomaly that the level `isolation` forbids",
            move |history| isolated(&lists(history), level),
        ),
        WorkloadKind::Set => {
            let system = system.lost_writes_found_by(sets::lost_adds);
            let system = system.judged_by(sets::ONCE, sets::ABOUT_ONCE, sets::adds_happen_once);
            match promises.is_eventual {
                true => system.partly_judged_by(CONVERGES, ABOUT_CONVERGES, sets::converges),
                false => system.judged_by(sets::KEPT, sets::ABOUT_KEPT, sets::adds_are_kept),
            }
        }
        WorkloadKind::Counter if promises.is_eventual => {
            system.partly_judged_by(CONVERGES, ABOUT_CONVERGES, sum_converges)
        }
        WorkloadKind::Counter => system.judged_by(
            "counter",
            "a read returns at least the acknowledged adds, and at most those that have begun",
            |history| renamed(counter_bounds(&counter(history), 0), "counter"),
        ),
        WorkloadKind::Echo => {
            system.judged_by("echo", "the server returns the text that it was sent", echoes)
        }
        WorkloadKind::UniqueIds => system.judged_by("unique-ids", "no id is returned twice", unique_ids),
    }
}

fn with_locks(system: SystemUnderTest<Programs>, promises: &Promises) -> SystemUnderTest<Programs> {
    let system = system
        .judged_by(
            "fencing-tokens",
            "a later acquisition has a greater token than an earlier one, and no two tokens are equal",
            |history| fencing_tokens(&locks(history)),
        )
        .judged_by(
            "fenced-resource",
            "the resource never accepts a token after it has accepted a greater one",
            |history| fenced_resource(&locks(history), Holding::UntilReleased),
        );
    let Some(lease) = promises.lease else { return system };
    system.judged_by(
        "mutex",
        "with `lease`: for that long, no client gets a lock that another one holds",
        move |history| mutex(&locks(history), Holding::AtMost(lease)),
    )
}

/// The history with other types. All its operations are of one workload, and clients return only what fits them.
pub(super) fn typed<O, R>(
    history: &AnyHistory,
    op: fn(&Operation) -> Option<O>,
    ret: fn(&Returned) -> Option<R>,
) -> History<O, R> {
    history.map(
        |one| op(&one.op).expect("a plan has the operations of its workload"),
        |one| one.outcome.map(|answer| ret(&answer.returned).expect("a result fits its operation")),
    )
}

/// The verdict of a checker under the name of the check that uses it.
pub(super) fn renamed(verdict: Verdict, check: &str) -> Verdict {
    match verdict {
        Verdict::Ok => Verdict::Ok,
        Verdict::Unknown(Undecided { reason, .. }) => Verdict::unknown(check, reason),
        Verdict::Violated(violation) => Violation { check: check.to_owned(), ..violation }.into(),
    }
}

/// A violation that is complete with the last of these operations.
pub(super) fn violated_by(
    check: &str,
    summary: String,
    history: &AnyHistory,
    mut operations: Vec<OperationId>,
) -> Verdict {
    operations.sort_unstable();
    let at =
        operations.iter().filter_map(|&id| history.operation(id).completed).map(|moment| moment.at).max();
    Violation { at, operations, ..Violation::new(check, summary) }.into()
}

/// The successful operations with their results.
pub(super) fn successes(history: &AnyHistory) -> impl Iterator<Item = (OperationId, &Operation, &Returned)> {
    let operations = history.operations().iter().enumerate();
    operations.filter_map(|(index, one)| Some((OperationId(index), &one.op, &one.outcome.ok()?.returned)))
}

/// The history of the workload `kv`; `None` for another one.
pub(crate) fn key_values(history: &AnyHistory) -> Option<History<KvOp, KvRet>> {
    history.operations().iter().all(|it| it.op.as_kv().is_some()).then(|| kv(history))
}

fn kv(history: &AnyHistory) -> History<KvOp, KvRet> {
    typed(
        history,
        Operation::as_kv,
        |returned| if let Returned::Kv(it) = returned { Some(*it) } else { None },
    )
}

fn locks(history: &AnyHistory) -> History<LockOp, LockRet> {
    typed(
        history,
        Operation::as_lock,
        |returned| if let Returned::Lock(it) = returned { Some(*it) } else { None },
    )
}

fn lists(history: &AnyHistory) -> History<ListTxn, ListReads> {
    typed(
        history,
        |op| if let Operation::Txn(steps) = op { Some(Txn(steps.clone())) } else { None },
        |returned| if let Returned::Lists(lists) = returned { Some(lists.clone()) } else { None },
    )
}

fn counter(history: &AnyHistory) -> History<CounterOp, CounterRet> {
    typed(
        history,
        |op| {
            Some(if let Operation::Increase { amount } = *op {
                CounterOp::Add { amount }
            } else {
                CounterOp::Read
            })
        },
        |returned| {
            Some(if let Returned::Sum(sum) = *returned { CounterRet::Value(sum) } else { CounterRet::Added })
        },
    )
}

fn sum_converges(run: &WholeRun<'_, Programs>) -> Judgement {
    Judgement::of_history(renamed(final_sums(&counter(run.history), 0), CONVERGES), run.history)
}

/// The acknowledged transactions with an append that the last read of its list lacks.
fn lost_appends(history: &AnyHistory, _: Time) -> BTreeSet<OperationId> {
    let mut last_reads: BTreeMap<u64, (OperationId, &[u64])> = BTreeMap::new();
    let mut appends = Vec::new();
    for (id, op, returned) in successes(history) {
        let (Operation::Txn(steps), Returned::Lists(lists)) = (op, returned) else { continue };
        let mut lists = lists.0.iter();
        for step in steps {
            match *step {
                ListOp::Read { key } => last_reads.extend(lists.next().map(|list| (key, (id, &list[..])))),
                ListOp::Append { key, value } => appends.push((id, key, value)),
            }
        }
    }
    let is_lost = |&(id, key, value): &(OperationId, u64, u64)| {
        last_reads.get(&key).is_some_and(|&(read, list)| {
            history.operation(id).completed < Some(history.operation(read).invoked) && !list.contains(&value)
        })
    };
    appends.into_iter().filter(is_lost).map(|(id, ..)| id).collect()
}

fn echoes(history: &AnyHistory) -> Verdict {
    let is_wrong = |(_, op, returned): &(_, &Operation, &Returned)| !matches!((op, returned), (Operation::Echo { text }, Returned::Text(echo)) if text == echo);
    successes(history).find(is_wrong).map_or(Verdict::Ok, |(id, ..)| {
        violated_by(
            "echo",
            format!("the answer is another text: {}", history.operation(id)),
            history,
            vec![id],
        )
    })
}

fn unique_ids(history: &AnyHistory) -> Verdict {
    let mut owners = BTreeMap::new();
    for (id, _, returned) in successes(history) {
        if let Returned::Text(text) = returned
            && let Some(first) = owners.insert(text, id)
        {
            return violated_by(
                "unique-ids",
                format!("the id {text} was returned twice"),
                history,
                vec![first, id],
            );
        }
    }
    Verdict::Ok
}

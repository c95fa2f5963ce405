//! The judges of each workload. Each gives the history the types of an existing checker.

mod banks;
mod histories;
mod logs;
mod queues;
mod sets;
mod weights;

use std::collections::{BTreeMap, BTreeSet};

use stormglass_check::histories::counter::counter_bounds;
use stormglass_check::histories::final_sums::final_sums;
use stormglass_check::histories::locks::{Holding, fenced_resource, fencing_tokens, mutex};
use stormglass_check::isolation::isolated;
use stormglass_core::check_facts::{Assertions, CheckFacts};
use stormglass_core::history::{History, OperationId};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_core::op::txn::{ListOp, ListReads, ListTxn, RegisterOp, RegisterReads, RegisterTxn, Txn};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_subject::system_under_test::is_linearizable;
use stormglass_subject::{EVERY_KIND, Judgement, SystemUnderTest, WholeRun, linearizable_kv_losses};

use super::progress::{ABOUT_EVERY_KIND, ABOUT_FINAL_READS, FINAL_READS, every_kind_recovers, final_reads};
use super::system::CheckedSystem;
use super::{assertions, changes, checker, commands, eventual, monitors, served, set_up};
use crate::system::settings::promises::Promises;
use crate::system::settings::test::TestCode;
use crate::system::workloads::kind::WorkloadKind;
use crate::system::workloads::operation::{Operation, Returned};
use histories::{AnyHistory, CONVERGES, renamed, successes, typed, violated_by};

/// The user's checker may also demand something after the settle phase.
pub(crate) const FACTS: CheckFacts = CheckFacts {
    about_service: &[CONVERGES, weights::CHECK, served::CHECK],
    due_after_settling: &[
        queues::KEPT,
        queues::REDELIVERY,
        logs::KEPT,
        logs::COMMITS,
        banks::KEPT,
        checker::CHECK,
    ],
    assertions: Assertions::Only(&[
        assertions::CHECK,
        changes::CHECK,
        checker::CHECK,
        monitors::COMMANDS_SUCCEED,
        monitors::NO_FORBIDDEN_LINES,
    ]),
};

const ABOUT_CONVERGES: &str = "with `eventual`: after the settle phase, reads show every acknowledged add";

/// The system with the judges of these promises.
pub(crate) fn judged<S: CheckedSystem>(promises: &Promises) -> SystemUnderTest<S> {
    let mut system = of_workload(promises);
    if !matches!(promises.workload, WorkloadKind::Commands | WorkloadKind::Stack | WorkloadKind::Nothing) {
        system = system.partly_judged_by(EVERY_KIND, ABOUT_EVERY_KIND, every_kind_recovers);
    }
    use WorkloadKind::{Bank, Counter, Kv, ListAppend, RwRegister, Set};
    if matches!(promises.workload, Kv | ListAppend | Set | Counter | Bank | RwRegister) {
        system = system.run_judged_by(FINAL_READS, ABOUT_FINAL_READS, final_reads);
    }
    if promises.shares_state {
        system = system.partly_judged_by(set_up::CHECK, set_up::ABOUT, set_up::judge);
    }
    if promises.has_checker {
        system = system.run_judged_by(checker::CHECK, checker::ABOUT, checker::judge);
    }
    match promises.weights.is_empty() {
        true => system,
        false => system.partly_judged_by(weights::CHECK, weights::ABOUT, weights::judge),
    }
}

/// Adds the judges of a test in Rust, and the check of its clients.
pub(crate) fn with_judges_of<S: CheckedSystem>(
    test: &TestCode,
    system: SystemUnderTest<S>,
) -> SystemUnderTest<S> {
    let system = system.partly_judged_by(served::CHECK, served::ABOUT, served::judge);
    test.judges.iter().cloned().fold(system, |system, (name, judge)| {
        system.judged_by(name, "a check of this test", move |history| {
            let op = |op: &Operation| {
                if let Operation::Test { json, .. } = op { Some(json.clone()) } else { None }
            };
            judge(&typed(history, op, |it| {
                if let Returned::Test { json, .. } = it { Some(json.clone()) } else { None }
            }))
        })
    })
}

fn of_workload<S: CheckedSystem>(promises: &Promises) -> SystemUnderTest<S> {
    let (system, level) = (SystemUnderTest::<S>::unjudged(), promises.isolation);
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
            move |history| isolated(&lists(history), level).and(shows_writes(history)),
        ),
        WorkloadKind::Set => {
            let system = match promises.is_eventual {
                true => system.lost_writes_found_by(|history, settle| {
                    sets::lost_adds(&eventual::without_late_adds(history, settle), settle)
                }),
                false => system.lost_writes_found_by(sets::lost_adds),
            };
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
        WorkloadKind::RwRegister => system.judged_by(
            "isolation",
            "transactions show no anomaly that the level `isolation` forbids",
            move |history| {
                with_hint(isolated(&registers(history), level), history).and(shows_writes(history))
            },
        ),
        WorkloadKind::Bank => {
            let (about, accounts) = (
                "every read shows all accounts with the same total, and no negative balance",
                promises.accounts,
            );
            let system =
                system.judged_by("bank", about, move |history| banks::keeps_total(history, accounts));
            system.partly_judged_by(banks::KEPT, banks::ABOUT_KEPT, banks::transfers_are_kept)
        }
        WorkloadKind::Queue => {
            let is_exactly_once = promises.is_exactly_once;
            let system = system
                .lost_writes_found_by(queues::lost_enqueues)
                .run_judged_by(queues::KEPT, queues::ABOUT_KEPT, queues::messages_are_kept)
                .partly_judged_by(queues::REDELIVERY, queues::ABOUT_REDELIVERY, queues::redelivery)
                .judged_by(queues::DELIVERIES, queues::ABOUT_DELIVERIES, move |history| {
                    queues::deliveries(history, is_exactly_once)
                });
            if promises.is_ordered {
                system.judged_by(queues::ORDER, queues::ABOUT_ORDER, queues::order)
            } else {
                system
            }
        }
        WorkloadKind::Log => system
            .judged_by("logs", logs::ABOUT_LOGS, logs::logs)
            .run_judged_by(logs::KEPT, logs::ABOUT_KEPT, logs::sends_are_kept)
            .partly_judged_by(logs::COMMITS, logs::ABOUT_COMMITS, logs::commits),
        WorkloadKind::Commands => {
            system.without_vacuity().run_judged_by(commands::END, commands::ABOUT_END, commands::commands_end)
        }
        WorkloadKind::Test => system,
        WorkloadKind::Stack | WorkloadKind::Nothing => system.without_vacuity(),
    }
}

fn with_locks<S: CheckedSystem>(system: SystemUnderTest<S>, promises: &Promises) -> SystemUnderTest<S> {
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

fn registers(history: &AnyHistory) -> History<RegisterTxn, RegisterReads> {
    typed(
        history,
        |op| if let Operation::Registers(steps) = op { Some(Txn(steps.clone())) } else { None },
        |returned| if let Returned::Registers(values) = returned { Some(values.clone()) } else { None },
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

fn sum_converges(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let all = counter(run.history);
    let before = eventual::before_zeros(&all)
        .map(|it| final_sums(&it, 0))
        .filter(|it| !matches!(it, Verdict::Unknown(_)));
    let verdict = before.unwrap_or_else(|| final_sums(&eventual::without_zeros(&all), 0));
    Judgement::of_history(renamed(verdict, CONVERGES), run.history)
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

/// A map of Go has 0 for a key that it lacks.
fn with_hint(mut verdict: Verdict, history: &AnyHistory) -> Verdict {
    let mut answers = history.operations().iter().filter_map(|one| one.outcome.ok());
    if let Verdict::Violated(violation) = &mut verdict
        && answers.any(
            |answer| matches!(&answer.returned, Returned::Registers(reads) if reads.0.contains(&Some(0))),
        )
    {
        violation
            .evidence
            .push("no transaction writes 0; a key without a value must read as `null`".to_owned());
    }
    verdict
}

/// Weak levels allow reads that are stale for ever, so a server that stores nothing would pass them.
fn shows_writes(history: &AnyHistory) -> Verdict {
    const ENOUGH: usize = 20;
    let (mut written, mut blind) = (BTreeSet::new(), 0);
    for (_, op, returned) in successes(history) {
        let (steps, mut are_found): (Vec<(u64, bool)>, Vec<bool>) = match (op, returned) {
            (Operation::Txn(steps), Returned::Lists(lists)) => (
                steps
                    .iter()
                    .map(|step| match *step {
                        ListOp::Read { key } => (key, false),
                        ListOp::Append { key, .. } => (key, true),
                    })
                    .collect(),
                lists.0.iter().rev().map(|list| !list.is_empty()).collect(),
            ),
            (Operation::Registers(steps), Returned::Registers(values)) => (
                steps
                    .iter()
                    .map(|step| match *step {
                        RegisterOp::Read { key } => (key, false),
                        RegisterOp::Write { key, .. } => (key, true),
                    })
                    .collect(),
                values.0.iter().rev().map(Option::is_some).collect(),
            ),
            _ => continue,
        };
        let mut own = BTreeSet::new();
        for (key, writes) in steps {
            if writes {
                own.insert(key);
            } else if are_found.pop() == Some(true) && !own.contains(&key) {
                return Verdict::Ok;
            } else {
                blind += usize::from(written.contains(&key) && !own.contains(&key));
            }
        }
        written.append(&mut own);
    }
    match blind < ENOUGH {
        true => Verdict::Ok,
        false => Verdict::unknown(
            "isolation",
            "no transaction has read what another one wrote, so nothing was judged",
        ),
    }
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

//! Checks causal consistency against its definition by trying all orders.

use std::collections::BTreeSet;

use stormglass_check::histories::causal::causal;
use stormglass_core::history::Outcome;
use stormglass_core::op::kv::KvOp;

use super::random::{
    Answer, KvHistory, One, Tally, cases, draws, may_store, observed, registers, seen, show,
};

/// Whether the causes of each operation have an order that explains what it saw. Tries all orders of the writes to
/// its key that causality allows.
fn causally_explained(history: &KvHistory) -> bool {
    let seen = seen(history);
    let happened = |one: &&One| match &one.outcome {
        Outcome::Ok(_) => true,
        Outcome::Fail(_) => false,
        Outcome::Info(_) => may_store(one).is_some_and(|value| seen.contains(&value)),
    };
    let all: Vec<&One> = history.operations().iter().filter(happened).collect();
    let writer = |value: u64| all.iter().position(|one| may_store(one) == Some(value));
    // A swap whose value was read has seen its expected value, if that value was written.
    let saw = |one: &One| match (one.op, &one.outcome) {
        (KvOp::Cas { expect, .. }, Outcome::Info(_)) => writer(expect).map(|_| Some(expect)),
        _ => observed(one),
    };
    let mut before = vec![vec![false; all.len()]; all.len()];
    for (later, one) in all.iter().enumerate() {
        for earlier in 0..later {
            before[earlier][later] |= all[earlier].process == one.process;
        }
        if let Some(writer) = saw(one).flatten().and_then(writer) {
            before[writer][later] = true;
        }
    }
    for via in 0..all.len() {
        for from in 0..all.len() {
            for to in 0..all.len() {
                before[from][to] |= before[from][via] && before[via][to];
            }
        }
    }
    (0..all.len()).all(|one| !before[one][one])
        && (0..all.len()).all(|one| {
            let Some(wanted) = saw(all[one]) else { return true };
            let writes = |&other: &usize| {
                before[other][one]
                    && may_store(all[other]).is_some()
                    && all[other].op.key() == all[one].op.key()
            };
            let causes: Vec<usize> = (0..all.len()).filter(writes).collect();
            ends(&causes, &before).into_iter().any(|end| end.and_then(|end| may_store(all[end])) == wanted)
        })
}

/// The operations of `left` that can come last in an order that `before` allows; only `None` if `left` is empty.
fn ends(left: &[usize], before: &[Vec<bool>]) -> BTreeSet<Option<usize>> {
    let mut last = BTreeSet::new();
    if left.is_empty() {
        last.insert(None);
    }
    for &first in left {
        if !left.iter().any(|&other| before[other][first]) {
            let rest: Vec<usize> = left.iter().copied().filter(|&other| other != first).collect();
            last.extend(if rest.is_empty() { BTreeSet::from([Some(first)]) } else { ends(&rest, before) });
        }
    }
    last
}

/// Causal consistency is violated exactly if the causes of some operation have no order that explains it.
#[test]
fn causal_consistency_agrees_with_all_orders() {
    let mut tally = Tally::default();
    for case in 0..cases(10_000) {
        let history = registers(&mut draws(case), 2, case % 3 == 0);
        let verdict = causal(&history);
        let answer = Answer::from(&verdict);
        let all = history.operations();
        let unread = all.iter().all(|one| observed(one).is_none());
        let written = |value: u64| all.iter().any(|one| may_store(one) == Some(value));
        let unwritten = all.iter().any(|one| observed(one).flatten().is_some_and(|value| !written(value)));
        if unread || unwritten {
            assert_eq!(answer, Answer::Unknown, "case {case}: {verdict}");
        } else {
            let explained = causally_explained(&history);
            assert_eq!(answer == Answer::Ok, explained, "case {case}: {verdict}\n{}", show(&history));
            assert_ne!(answer, Answer::Unknown, "case {case}: {verdict}");
        }
        tally.add(answer);
    }
    tally.shows(&[Answer::Ok, Answer::Violated]);
}

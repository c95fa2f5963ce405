//! Sequential consistency: handwritten histories, and an oracle that tries all orders.

use stormglass_check::linearizability::generate::{Execution, Shape};
use stormglass_check::linearizability::sequential::sequential;
use stormglass_check::linearizability::{KvModel, Model};
use stormglass_core::history::{History, Operation, Outcome};
use stormglass_core::id::{ClientId, ProcessId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;

use crate::linearizability::common::{KvHistory, cases, draws};

/// An operation of a process, with its outcome.
type Line = (u64, KvOp, Outcome<KvRet>);

const fn write(process: u64, key: u64, value: u64) -> Line {
    (process, KvOp::Write { key, value }, Outcome::Ok(KvRet::Written))
}

const fn read(process: u64, key: u64, value: Option<u64>) -> Line {
    (process, KvOp::Read { key }, Outcome::Ok(KvRet::Value(value)))
}

/// A write of unknown outcome.
fn maybe(process: u64, key: u64, value: u64) -> Line {
    (process, KvOp::Write { key, value }, Outcome::Info("timed out".into()))
}

/// The history of these operations, one after another.
fn serial(lines: &[Line]) -> KvHistory {
    let (mut history, mut now) = (History::new(), Time::ZERO);
    for (process, op, outcome) in lines {
        let id = history.invoke(ProcessId(*process), ClientId(*process as u32), *op, now);
        now += Duration::from_millis(1);
        history.complete(id, outcome.clone(), None, now);
    }
    history
}

fn judge(lines: &[Line]) -> Verdict {
    sequential(&KvModel, &serial(lines), 10_000)
}

#[test]
fn a_stale_read_is_accepted_but_a_process_that_reads_backwards_is_not() {
    let stale = [write(0, 1, 1), write(0, 1, 2), read(1, 1, Some(1)), read(1, 1, Some(2)), read(2, 1, None)];
    assert_eq!(judge(&stale), Verdict::Ok);
    let back = [write(0, 1, 1), write(0, 1, 2), read(1, 1, Some(2)), read(1, 1, Some(1))];
    let verdict = judge(&back);
    let violation = verdict.violation().expect("a violation");
    let words =
        "no legal order of all operations keeps the order of each process: c1 read 1 → 1 fits nowhere";
    assert_eq!(violation.summary, words);
    assert_eq!(violation.evidence, ["Longest legal order: 3 of 4 operations."]);
}

/// Each key alone would be legal; both together are not (Lamport's example).
#[test]
fn keys_are_checked_together() {
    let ran = [write(0, 1, 1), write(1, 2, 1), read(0, 2, None), read(1, 1, None)];
    assert!(judge(&ran).violation().is_some());
    assert_eq!(judge(&ran[..3]), Verdict::Ok);
}

#[test]
fn a_write_of_unknown_outcome_may_explain_a_read_at_any_later_time() {
    let late = [maybe(9, 1, 7), read(0, 1, None), read(0, 1, Some(7))];
    assert_eq!(judge(&late), Verdict::Ok);
}

#[test]
fn a_history_beyond_the_limit_or_without_successes_is_unknown() {
    let many: Vec<Line> =
        (0..20).map(|process| write(process, 1, process)).chain([read(50, 1, Some(99))]).collect();
    assert!(matches!(judge(&many), Verdict::Unknown(_)));
    assert!(matches!(judge(&[maybe(9, 1, 7)]), Verdict::Unknown(_)));
}

/// Operations of three processes with any results.
fn random_results(draws: &mut Draws) -> KvHistory {
    let line = |number: u64| {
        let (process, key) = (draws.below(3), draws.below(2));
        match draws.below(5) {
            0 | 1 => write(process, key, number % 3),
            // An operation of unknown outcome is the last one of its process.
            2 => maybe(10 + number, key, draws.below(3)),
            _ => read(process, key, draws.below(4).checked_sub(1)),
        }
    };
    serial(&(0..6).map(line).collect::<Vec<_>>())
}

/// An execution of real registers, in which up to five things were changed.
fn changed_execution(draws: &mut Draws, changes: u64) -> KvHistory {
    let shape = Shape {
        clients: 3,
        operations: draws.between(2, 8) as usize,
        unknown: Ratio::from_percent(10),
        failed: Ratio::from_percent(5),
    };
    let mut run = Execution::legal(&KvModel, shape, draws, |draws, _| {
        let key = draws.below(2);
        match draws.below(3) {
            0 => KvOp::Write { key, value: draws.below(3) },
            1 => KvOp::Cas { key, expect: draws.below(3), value: draws.below(3) },
            _ => KvOp::Read { key },
        }
    });
    for _ in 0..changes {
        run.mutate(draws);
    }
    run.history()
}

/// Whether some order of all operations keeps the order of each process. Tries all orders without memoization.
fn is_explained(states: &[Option<u64>], left: &[&Operation<KvOp, KvRet>]) -> bool {
    let is_next = |one: &&&Operation<KvOp, KvRet>| {
        !left.iter().any(|other| other.process == one.process && other.invoked < one.invoked)
    };
    left.iter().all(|one| one.outcome.ok().is_none())
        || left.iter().filter(is_next).any(|next| {
            let key = next.op.key() as usize;
            let Some(after) = KvModel.step(&states[key], &next.op, next.outcome.ok()) else { return false };
            let mut states = states.to_vec();
            states[key] = after;
            let rest: Vec<_> = left.iter().copied().filter(|other| other.invoked != next.invoked).collect();
            is_explained(&states, &rest)
        })
}

#[test]
fn sequential_consistency_agrees_with_all_orders() {
    let (mut legal, mut illegal, cases) = (0, 0, cases(10_000));
    for case in 0..cases {
        let mut draws = draws(case);
        let history = match case % 2 {
            0 => random_results(&mut draws),
            _ => changed_execution(&mut draws, case % 6),
        };
        let mut all: Vec<_> = history.operations().iter().collect();
        all.retain(|one| !matches!(one.outcome, Outcome::Fail(_)));
        let verdict = sequential(&KvModel, &history, 1_000_000);
        if all.iter().all(|one| one.outcome.ok().is_none()) {
            assert!(matches!(verdict, Verdict::Unknown(_)), "case {case}: {verdict}");
            continue;
        }
        assert!(!matches!(verdict, Verdict::Unknown(_)), "case {case}: {verdict}");
        let is_legal = is_explained(&[None, None], &all);
        assert_eq!(verdict.is_ok(), is_legal, "case {case}: {verdict}\n{history:#?}");
        *(if is_legal { &mut legal } else { &mut illegal }) += 1;
    }
    assert!(legal > cases / 20 && illegal > cases / 20, "{legal} legal, {illegal} illegal");
}

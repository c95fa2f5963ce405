//! Linearizability of handwritten histories: accepted, rejected (with the report) and undecided ones.

use crate::linearizability::common::*;
use stormglass_check::linearizability::{KvModel, Limits, Method, Options, linearizable, linearizable_with};
use stormglass_core::verdict::{Verdict, Violation};

fn violated(history: &KvHistory) -> Violation {
    linearizable(&KvModel, history).violation().expect("a violation").clone()
}

/// Overlapping operations may take effect in either order.
#[test]
fn a_read_during_a_write_may_return_the_old_or_the_new_value() {
    for value in [1, 2] {
        let ran = history(&[(write(1), 0, 10), (write(2), 20, 60), (read(value), 30, 40)]);
        assert_eq!(linearizable(&KvModel, &ran), Verdict::Ok, "{value}");
    }
}

/// A key that was never written has no value.
#[test]
fn keys_have_no_value_at_first() {
    assert_eq!(linearizable(&KvModel, &history(&[(read_nothing(), 0, 1)])), Verdict::Ok);
    assert_eq!(linearizable(&KvModel, &history(&[(cas(0, 1, false), 0, 1)])), Verdict::Ok);
    assert!(linearizable(&KvModel, &history(&[(cas(0, 1, true), 0, 1)])).violation().is_some());
}

/// The report of a stale read names the write that replaced its value, and how long ago that was.
#[test]
fn a_stale_read_names_the_value_the_age_and_the_three_operations() {
    let ran = history(&[
        (write(7), 0, 5),
        (write(41), 10, 20),
        (read(41), 30, 35),
        (write(58), 1_500, 1_902),
        (read(41), 2_115, 2_200),
        (read(58), 2_300, 2_400),
    ]);
    let violation = violated(&ran);
    assert_eq!(violation.summary, "read 1 → 41, but 41 had been overwritten 213ms before the read began");
    assert_eq!(violation.subject.as_deref(), Some("key 1"));
    assert_eq!(violation.at.expect("a moment").as_nanos(), 2_200_000_000);
    assert_eq!(violation.operations.iter().map(|id| id.0).collect::<Vec<_>>(), [1, 3, 4]);
    let evidence = [
        "Longest legal order: 4 of 6 operations.",
        "c1 write 1 ← 41  ├──┤",
        "c3 write 1 ← 58        ├──┤",
        "c4 read 1 → 41               ├──┤",
    ];
    assert_eq!(violation.evidence, evidence);
}

/// If two reads contradict each other about concurrent writes, the report names the newer value that was read.
#[test]
fn reads_that_go_back_in_time_name_the_newer_value_that_was_read() {
    let ran = history(&[(write(1), 0, 10), (write(2), 20, 90), (read(2), 30, 40), (read(1), 50, 60)]);
    assert_eq!(
        violated(&ran).summary,
        "read 1 → 1, but 2, written after 1, had been read 10ms before the read began"
    );
}

/// Unexpected values are reported as never written, not yet written, or written only by a failed write.
#[test]
fn an_unexpected_value_is_explained_by_its_writes() {
    let summary = |operations: &[_]| violated(&history(operations)).summary;
    assert_eq!(summary(&[(write(1), 0, 1), (read(9), 2, 3)]), "read 1 → 9, but 9 was never written");
    assert_eq!(
        summary(&[(read(9), 0, 1), (write(9), 21, 22)]),
        "read 1 → 9, but it completed 20ms before the first write of 9 began"
    );
    assert_eq!(
        summary(&[(failed(write(9)), 0, 1), (read(9), 21, 22)]),
        "read 1 → 9, but the only attempt to write 9 had not succeeded"
    );
}

/// An operation with an unknown outcome may take effect long after the client gave up, or never, but at most once.
#[test]
fn an_unknown_write_may_take_effect_late_and_once() {
    let lost = history(&[(write(1), 0, 1), (unknown(write(2)), 2, 3), (read(1), 4, 5)]);
    assert_eq!(linearizable(&KvModel, &lost), Verdict::Ok);
    let late = history(&[(write(1), 0, 1), (unknown(write(2)), 2, 3), (read(1), 4, 5), (read(2), 6, 7)]);
    assert_eq!(linearizable(&KvModel, &late), Verdict::Ok);
    let twice = history(&[
        (write(1), 0, 1),
        (unknown(write(2)), 2, 3),
        (read(2), 4, 5),
        (write(3), 6, 7),
        (read(3), 8, 9),
        (read(2), 10, 11),
    ]);
    assert!(linearizable(&KvModel, &twice).violation().is_some());
}

/// Ten of forty pending swaps write 0, but the reads require that 0 is written eleven times. So no order is legal,
/// and the checker finds that without a search. With one more swap there is a legal order, and it is found as fast.
#[test]
fn missing_writes_are_detected_without_a_search() {
    for (more, is_legal) in [(0, false), (1, true)] {
        let swaps =
            [vec![(0, 1); 12], vec![(1, 2); 12], vec![(2, 0); 5 + more], vec![(1, 0); 5], vec![(2, 1); 6]];
        let swaps = swaps.concat().into_iter().map(|(from, to)| (unknown(cas(from, to, true)), 0, 1));
        let reads = (0..22).map(|index| (read(1 - index % 2), 10 + 2 * index, 11 + 2 * index));
        let all: Vec<_> = swaps.chain([(write(0), 2, 3)]).chain(reads).collect();
        let limits = Limits { configurations: 1_000, ..Limits::default() };
        let verdict = linearizable_with(&KvModel, &history(&all), &Options { limits, ..Options::default() });
        assert_eq!((verdict.is_ok(), verdict.violation().is_some()), (is_legal, !is_legal), "{verdict}");
    }
}

/// A failed operation did not happen.
#[test]
fn a_failed_write_is_never_read() {
    let ran = history(&[(write(1), 0, 1), (failed(write(2)), 2, 3), (read(1), 4, 5)]);
    assert_eq!(linearizable(&KvModel, &ran), Verdict::Ok);
}

/// If two keys are not linearizable, the report is about the one that became illegal first.
#[test]
fn the_first_violation_in_real_time_is_reported() {
    use stormglass_core::history::Outcome;
    use stormglass_core::op::kv::{KvOp, KvRet};
    let stale = |key| (KvOp::Read { key }, Outcome::Ok(KvRet::Value(Some(9))));
    let violation = violated(&history(&[(stale(1), 0, 20), (stale(5), 5, 10)]));
    assert_eq!(violation.subject.as_deref(), Some("key 5"));
    assert_eq!(
        violation.evidence.last().unwrap(),
        "One more key is not linearizable. Its violation is later."
    );
}

/// If the limits are exceeded, the verdict is unknown and tells how far the search came.
#[test]
fn an_exhausted_budget_is_unknown_and_reports_progress() {
    let ran = history(&[(write(1), 0, 10), (write(2), 0, 10), (cas(2, 3, true), 0, 10), (read(1), 20, 30)]);
    let limits = Limits { configurations: 3, ..Limits::default() };
    let verdict = linearizable_with(&KvModel, &ran, &Options { limits, method: Method::Plain }).to_string();
    assert!(
        verdict.starts_with("unknown: linearizable: key 1: undecided after 3 configurations"),
        "{verdict}"
    );
}

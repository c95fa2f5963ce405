//! Queues as bags: every dequeued value was enqueued, and a full drain returns everything else.
//!
//! These checks ignore order. Use [`linearizable`](crate::linearizability::linearizable) to check first in, first out.

use stormglass_core::history::{History, Outcome};
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::queue::{QueueOp, QueueRet};
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, first_few, moments, verdict};

/// The verdict, and what happened to the values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueReport {
    /// Violated if a value was lost, unexpected or duplicated; unknown if the history cannot show that.
    pub verdict: Verdict,
    /// The number of enqueues, and of acknowledged ones.
    pub enqueues: (usize, usize),
    /// The number of dequeued values.
    pub dequeued: usize,
    /// Values that were acknowledged, but that no successful operation dequeued.
    pub lost: Vec<u64>,
    /// Values that were dequeued, but never enqueued, or only by enqueues that failed.
    pub unexpected: Vec<u64>,
    /// Values that were dequeued more often than clients tried to enqueue them.
    pub duplicated: Vec<u64>,
    /// Values that were dequeued although the outcome of their enqueue was unknown.
    pub recovered: Vec<u64>,
}

/// The values that an operation removed.
fn taken(ret: &QueueRet) -> &[u64] {
    match ret {
        QueueRet::Dequeued(Some(value)) => std::slice::from_ref(value),
        QueueRet::Drained(values) => values,
        QueueRet::Enqueued | QueueRet::Dequeued(None) => &[],
    }
}

/// Checks that every dequeue returns a value whose enqueue had begun before, and that no other dequeue had returned.
pub fn queue(history: &History<QueueOp, QueueRet>) -> Verdict {
    let operations = history.operations();
    let mut inside: NumberMap<i64> = NumberMap::new();
    let mut findings = Vec::new();
    let mut dequeued = false;
    for (rank, index) in moments(operations) {
        let one = &operations[index];
        match (one.op, rank != one.invoked.rank) {
            (QueueOp::Enqueue { value }, false) if !matches!(one.outcome, Outcome::Fail(_)) => {
                *inside.get_or_default(value) += 1;
            }
            (QueueOp::Dequeue | QueueOp::Drain, true) => {
                for &value in one.outcome.ok().map_or(&[][..], taken) {
                    dequeued = true;
                    let left = inside.get_or_default(value);
                    *left -= 1;
                    if *left < 0 {
                        *left = 0;
                        let summary = format!("{} dequeued {value}, which was not in the queue", one.client);
                        findings.push(
                            Finding::new(summary)
                                .about(format!("value {value}"))
                                .at(one.completed)
                                .by([index]),
                        );
                    }
                }
            }
            _ => {}
        }
    }
    verdict("queue", findings, (!dequeued).then(|| "nothing was ever dequeued".to_owned()))
}

/// What happened to one value.
#[derive(Clone, Copy, Default)]
struct ValueCounts {
    ok: u64,
    info: u64,
    dequeued: u64,
    enqueue: Option<usize>,
    dequeue: Option<usize>,
}

/// Checks that every value comes out exactly once. The history must end with a full drain: a successful drain, or a
/// dequeue that found the queue empty, after all enqueues completed.
pub fn total_queue(history: &History<QueueOp, QueueRet>) -> QueueReport {
    let operations = history.operations();
    let mut counts_by_value: NumberMap<ValueCounts> = NumberMap::new();
    let mut report = QueueReport {
        verdict: Verdict::Ok,
        enqueues: (0, 0),
        dequeued: 0,
        lost: Vec::new(),
        unexpected: Vec::new(),
        duplicated: Vec::new(),
        recovered: Vec::new(),
    };
    // How many values operations of unknown outcome may have removed; `None` if there is no limit.
    let mut unreported = Some(0_usize);
    for (index, one) in operations.iter().enumerate() {
        match (one.op, &one.outcome) {
            (QueueOp::Enqueue { value }, outcome) => {
                let counts = counts_by_value.get_or_default(value);
                counts.enqueue = counts.enqueue.or(Some(index));
                report.enqueues.0 += 1;
                match outcome {
                    Outcome::Ok(_) => counts.ok += 1,
                    Outcome::Info(_) => counts.info += 1,
                    Outcome::Fail(_) => {}
                }
                report.enqueues.1 += usize::from(outcome.ok().is_some());
            }
            (_, Outcome::Ok(ret)) => {
                for &value in taken(ret) {
                    let counts = counts_by_value.get_or_default(value);
                    counts.dequeued += 1;
                    counts.dequeue = Some(index);
                    report.dequeued += 1;
                }
            }
            (QueueOp::Drain, Outcome::Info(_)) => unreported = None,
            (QueueOp::Dequeue, Outcome::Info(_)) => unreported = unreported.map(|unreported| unreported + 1),
            (_, Outcome::Fail(_)) => {}
        }
    }
    let mut findings = Vec::new();
    let mut missing = 0;
    for (value, counts) in counts_by_value.iter() {
        let (certain, possible) = (counts.ok, counts.ok + counts.info);
        let find = |what: String| {
            let at = counts.dequeue.and_then(|index| operations[index].completed);
            Finding::new(what)
                .about(format!("value {value}"))
                .at(at)
                .by(counts.enqueue.into_iter().chain(counts.dequeue))
        };
        if counts.dequeued > 0 && possible == 0 {
            report.unexpected.push(value);
            findings.push(find(format!("{value} was dequeued, but no enqueue of it can have succeeded")));
        } else if counts.dequeued > possible {
            report.duplicated.push(value);
            findings.push(find(format!(
                "{value} was dequeued {} times, but enqueued at most {possible} times",
                counts.dequeued
            )));
        } else if counts.dequeued < certain {
            report.lost.push(value);
            missing += certain - counts.dequeued;
        } else if counts.dequeued > certain {
            report.recovered.push(value);
        }
    }
    let lost = &report.lost;
    let unknown = match (lost.is_empty(), drained(history), unreported) {
        (true, _, _) if report.enqueues.0 == 0 => Some("nothing was ever enqueued".to_owned()),
        (true, _, _) => None,
        (false, false, _) => Some(format!(
            "the queue was not fully drained; these values are missing so far: {}",
            first_few(lost)
        )),
        (false, true, Some(unreported)) if missing > unreported as u64 => {
            let mut summary =
                format!("{missing} acknowledged values were never dequeued: {}", first_few(lost));
            if unreported > 0 {
                summary += &format!("; dequeues of unknown outcome explain at most {unreported}");
            }
            findings.push(
                Finding::new(summary)
                    .by(lost.iter().filter_map(|&value| counts_by_value.get(value)?.enqueue)),
            );
            None
        }
        (false, true, _) => Some(format!(
            "a dequeue of unknown outcome may have removed the missing values: {}",
            first_few(lost)
        )),
    };
    report.verdict = verdict("total-queue", findings, unknown);
    report
}

/// Whether an operation found the queue empty after the last enqueue had completed.
fn drained(history: &History<QueueOp, QueueRet>) -> bool {
    let operations = history.operations();
    let enqueues = operations
        .iter()
        .filter(|one| matches!(one.op, QueueOp::Enqueue { .. }) && one.outcome.ok().is_some());
    let last = enqueues.filter_map(|one| one.completed).max();
    operations.iter().any(|one| {
        let empty = matches!(one.outcome.ok(), Some(QueueRet::Drained(_) | QueueRet::Dequeued(None)));
        empty && last.is_none_or(|last| last < one.invoked)
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{fail, history, info, serial};
    use super::*;

    const IN: Outcome<QueueRet> = Outcome::Ok(QueueRet::Enqueued);
    const fn put(value: u64) -> QueueOp {
        QueueOp::Enqueue { value }
    }
    const fn out(value: Option<u64>) -> Outcome<QueueRet> {
        Outcome::Ok(QueueRet::Dequeued(value))
    }
    fn drain(values: &[u64]) -> Outcome<QueueRet> {
        Outcome::Ok(QueueRet::Drained(values.to_vec()))
    }

    /// An enqueue of unknown outcome may have succeeded.
    #[test]
    fn a_drained_queue_is_accepted() {
        let ran = serial(&[
            (0, put(1), IN),
            (0, put(2), info()),
            (1, QueueOp::Dequeue, out(Some(2))),
            (1, QueueOp::Drain, drain(&[1])),
        ]);
        let report = total_queue(&ran);
        assert_eq!((report.verdict, report.recovered), (Verdict::Ok, vec![2]));
        assert_eq!(queue(&ran), Verdict::Ok);
    }

    #[test]
    fn a_dequeue_may_overlap_its_enqueue_but_not_precede_it() {
        let overlap = history(&[(0, put(1), IN, 0, 10), (1, QueueOp::Dequeue, out(Some(1)), 1, 5)]);
        assert_eq!(queue(&overlap), Verdict::Ok);
        let before = history(&[(1, QueueOp::Dequeue, out(Some(1)), 0, 1), (0, put(1), IN, 2, 3)]);
        assert_eq!(queue(&before).violation().unwrap().summary, "c1 dequeued 1, which was not in the queue");
        assert!(matches!(queue(&serial(&[(0, put(1), IN)])), Verdict::Unknown(_)));
    }

    #[test]
    fn each_kind_of_error_is_a_violation() {
        let lost = total_queue(&serial(&[(0, put(1), IN), (1, QueueOp::Drain, drain(&[]))]));
        assert_eq!(lost.verdict.violation().unwrap().summary, "1 acknowledged values were never dequeued: 1");
        let ran = serial(&[(0, put(1), IN), (0, put(9), fail()), (1, QueueOp::Drain, drain(&[1, 1, 9]))]);
        let report = total_queue(&ran);
        assert_eq!((&report.unexpected, &report.duplicated), (&vec![9], &vec![1]));
        let words = "1 was dequeued 2 times, but enqueued at most 1 times";
        assert_eq!(report.verdict.violation().unwrap().summary, words);
    }

    /// The history may not be drained, or a dequeue of unknown outcome may have removed the value.
    #[test]
    fn a_missing_value_that_can_be_explained_is_unknown() {
        let open = serial(&[(0, put(1), IN), (0, put(2), IN), (1, QueueOp::Dequeue, out(Some(1)))]);
        assert!(matches!(total_queue(&open).verdict, Verdict::Unknown(_)));
        let unreported = [(0, put(1), IN), (1, QueueOp::Dequeue, info()), (2, QueueOp::Dequeue, out(None))];
        assert!(matches!(total_queue(&serial(&unreported)).verdict, Verdict::Unknown(_)));
        let mut two = vec![(0, put(3), IN)];
        two.extend(unreported);
        assert!(
            total_queue(&serial(&two)).verdict.violation().is_some(),
            "two are missing, one is explained"
        );
    }
}

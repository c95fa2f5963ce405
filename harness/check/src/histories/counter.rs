//! Counters: every read lies between the sum of the adds that must have happened and of those that may have happened.
//!
//! This is a necessary condition, checked in linear time, for positive and negative adds. Linearizability is stricter.

use stormglass_core::history::{History, Outcome};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, moments, verdict};

/// Checks that every read is between two bounds. At least: `initial` plus everything that was certainly added before
/// the read began. At most: `initial` plus everything whose add began before the read ended. For negative amounts the
/// bounds are reversed.
///
/// A history without reads is ok. If there are reads but none succeeded, the verdict is unknown.
pub fn counter_bounds(history: &History<CounterOp, CounterRet>, initial: i64) -> Verdict {
    let operations = history.operations();
    let mut sums = Sums::default();
    let mut at_start = vec![Sums::default(); operations.len()];
    let mut findings = Vec::new();
    let (mut invoked, mut reads) = (0, 0);
    for (rank, index) in moments(operations) {
        let one = &operations[index];
        match (one.op, rank != one.invoked.rank) {
            (CounterOp::Add { .. }, _) if matches!(one.outcome, Outcome::Fail(_)) => {}
            (CounterOp::Add { amount }, false) => sums.begin(amount),
            (CounterOp::Add { amount }, true) if one.outcome.ok().is_some() => sums.complete(amount),
            (CounterOp::Add { .. }, true) => {}
            (CounterOp::Read, false) => {
                invoked += 1;
                at_start[index] = sums;
            }
            (CounterOp::Read, true) => {
                let Some(CounterRet::Value(value)) = one.outcome.ok() else {
                    continue;
                };
                reads += 1;
                let least = i128::from(initial) + at_start[index].gains_done - sums.losses_begun;
                let most = i128::from(initial) + sums.gains_begun - at_start[index].losses_done;
                if !(least..=most).contains(&i128::from(*value)) {
                    let summary =
                        format!("{} read {value}, but the sum was between {least} and {most}", one.client);
                    findings.push(Finding::new(summary).at(one.completed).by([index]));
                }
            }
        }
    }
    let unanswered = invoked > 0 && reads == 0;
    verdict("counter", findings, unanswered.then(|| format!("none of {invoked} reads succeeded")))
}

/// Sums of positive and negative amounts up to a moment. 128 bits prevent overflow.
#[derive(Clone, Copy, Default)]
struct Sums {
    gains_done: i128,
    gains_begun: i128,
    losses_done: i128,
    losses_begun: i128,
}

impl Sums {
    fn begin(&mut self, amount: i64) {
        let amount = i128::from(amount);
        self.gains_begun += amount.max(0);
        self.losses_begun += (-amount).max(0);
    }

    fn complete(&mut self, amount: i64) {
        let amount = i128::from(amount);
        self.gains_done += amount.max(0);
        self.losses_done += (-amount).max(0);
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{fail, history, info, serial};
    use super::*;

    const ADDED: Outcome<CounterRet> = Outcome::Ok(CounterRet::Added);
    const fn add(amount: i64) -> CounterOp {
        CounterOp::Add { amount }
    }
    const fn read(value: i64) -> Outcome<CounterRet> {
        Outcome::Ok(CounterRet::Value(value))
    }

    /// An add in flight may or may not count. Positive and negative adds have separate bounds.
    #[test]
    fn reads_between_the_certain_and_the_possible_sum_are_accepted() {
        for value in -3..=12 {
            let ran = history(&[
                (0, add(5), ADDED, 0, 1),
                (1, add(7), info(), 2, 3),
                (2, add(-8), ADDED, 4, 20),
                (3, CounterOp::Read, read(value), 5, 10),
            ]);
            assert_eq!(counter_bounds(&ran, 0), Verdict::Ok, "{value}");
        }
    }

    #[test]
    fn a_read_out_of_bounds_is_reported() {
        let ran = serial(&[(0, add(5), ADDED), (0, add(9), fail()), (1, CounterOp::Read, read(14))]);
        let verdict = counter_bounds(&ran, 0);
        assert_eq!(verdict.violation().unwrap().summary, "c1 read 14, but the sum was between 5 and 5");
        let lost = serial(&[(0, add(-5), ADDED), (1, CounterOp::Read, read(0))]);
        assert!(counter_bounds(&lost, 0).violation().is_some());
        assert_eq!(counter_bounds(&lost, 5), Verdict::Ok);
    }

    #[test]
    fn a_counter_whose_reads_all_failed_is_unknown() {
        assert_eq!(counter_bounds(&serial(&[(0, add(5), ADDED)]), 0), Verdict::Ok);
        let unanswered = serial(&[(0, add(5), ADDED), (1, CounterOp::Read, info())]);
        assert!(matches!(counter_bounds(&unanswered, 0), Verdict::Unknown(_)));
    }
}

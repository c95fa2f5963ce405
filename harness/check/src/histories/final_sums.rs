//! Counters that are eventually consistent: only the final read of each process counts.

use std::collections::BTreeSet;

use stormglass_core::history::{History, Outcome};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, verdict};

const CHECK: &str = "eventual-counter";

/// The maximum number of sums that are computed for the adds of unknown outcome.
const MAX_STEPS: usize = 20_000_000;

/// Checks that each final read returns `initial`, plus all acknowledged adds, plus any of the adds of unknown outcome.
///
/// A read is final if it is the last operation of its process, and began after every add had completed. Without such a read the
/// verdict is unknown.
pub fn final_sums(history: &History<CounterOp, CounterRet>, initial: i64) -> Verdict {
    let operations = history.operations();
    let (mut certain, mut uncertain, mut quiet) = (i128::from(initial), Vec::new(), None);
    let mut last = SortedMap::new();
    for (index, one) in operations.iter().enumerate() {
        last.insert(one.process, index);
        let CounterOp::Add { amount } = one.op else { continue };
        quiet = quiet.max(Some(one.completed.unwrap_or(one.invoked)));
        match one.outcome {
            Outcome::Ok(_) => certain += i128::from(amount),
            Outcome::Info(_) => uncertain.push(i128::from(amount)),
            Outcome::Fail(_) => {}
        }
    }
    let Some(sums) = possible_sums(certain, &uncertain) else {
        return Verdict::unknown(CHECK, "the adds of unknown outcome have too many possible sums");
    };
    let (mut findings, mut reads) = (Vec::new(), 0);
    for index in last.into_values().filter(|&index| Some(operations[index].invoked) > quiet) {
        let one = &operations[index];
        let Some(&CounterRet::Value(value)) = one.outcome.ok() else { continue };
        reads += 1;
        if !sums.contains(&value.into()) {
            let others = match uncertain.len() {
                0 => String::new(),
                count => {
                    format!(", and no choice of the {count} adds of unknown outcome explains the difference")
                }
            };
            let summary = format!(
                "{} read {value} at the end, but the acknowledged sum is {certain}{others}",
                one.client
            );
            findings.push(Finding::new(summary).at(one.completed).by([index]));
        }
    }
    verdict(
        CHECK,
        findings,
        (reads == 0).then(|| "no process ended with a read after the last add".to_owned()),
    )
}

/// All sums of `certain` and some of the amounts; `None` if there are too many.
fn possible_sums(certain: i128, amounts: &[i128]) -> Option<BTreeSet<i128>> {
    let (mut sums, mut steps) = (BTreeSet::from([certain]), 0);
    for amount in amounts {
        steps += sums.len();
        if steps > MAX_STEPS || sums.len() > MAX_STEPS / 20 {
            return None;
        }
        let more: Vec<i128> = sums.iter().map(|sum| sum + amount).collect();
        sums.extend(more);
    }
    Some(sums)
}

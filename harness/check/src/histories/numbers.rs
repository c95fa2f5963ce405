//! Number generators: unique ids, and numbers that only grow.
//!
//! Operations of unknown outcome returned no number, so they are ignored.

use stormglass_core::history::{History, Operation};
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::number::{NumberOp, NumberRet};
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, moments, verdict};

/// Which operations must return growing numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GrowingWithin {
    /// The operations of each process.
    EachProcess,
    /// All operations: one that begins after another one ended returns a greater number.
    AllProcesses,
}

fn number(one: &Operation<NumberOp, NumberRet>) -> Option<u64> {
    one.outcome.ok().map(|NumberRet::Number(number)| *number)
}

/// Checks that no number was returned twice.
pub fn unique_ids(history: &History<NumberOp, NumberRet>) -> Verdict {
    let mut owners: NumberMap<Vec<usize>> = NumberMap::new();
    for (index, one) in history.operations().iter().enumerate() {
        if let Some(number) = number(one) {
            owners.get_or_default(number).push(index);
        }
    }
    let seen = !owners.is_empty();
    let twice = owners.iter().filter(|(_, owners)| owners.len() > 1).map(|(number, owners)| {
        let clients: Vec<String> =
            owners.iter().map(|&owner| history.operations()[owner].client.to_string()).collect();
        let at = owners.iter().filter_map(|&owner| history.operations()[owner].completed).nth(1);
        let times = owners.len();
        Finding::new(format!(
            "the id {number} was returned {times} times: to {}",
            super::finding::first_few(&clients)
        ))
        .about(format!("id {number}"))
        .at(at)
        .by(owners.iter().copied())
    });
    verdict("unique-ids", twice.collect(), nothing(seen))
}

fn nothing(seen: bool) -> Option<String> {
    (!seen).then(|| "no number was returned".to_owned())
}

/// Checks that numbers grow: an operation returns more than every operation that completed before it was invoked.
pub fn monotonic(history: &History<NumberOp, NumberRet>, within: GrowingWithin) -> Verdict {
    let operations = history.operations();
    // By process, or for all together: the greatest number so far and its operation. `before` has the same for each
    // open operation, as of its invocation.
    let thread = |index: usize| match within {
        GrowingWithin::EachProcess => operations[index].process.0,
        GrowingWithin::AllProcesses => 0,
    };
    let mut greatest: NumberMap<(u64, usize)> = NumberMap::new();
    let mut before: Vec<Option<(u64, usize)>> = vec![None; operations.len()];
    let mut findings = Vec::new();
    for (rank, index) in moments(operations) {
        let Some(own) = number(&operations[index]) else { continue };
        if rank == operations[index].invoked.rank {
            before[index] = greatest.get(thread(index)).copied();
            continue;
        }
        if let Some((more, earlier)) = before[index].filter(|&(more, _)| own <= more) {
            let (one, other) = (&operations[index], &operations[earlier]);
            let summary = format!("{} got {own} after {} had got {more}", one.client, other.client);
            findings.push(Finding::new(summary).at(one.completed).by([earlier, index]));
        }
        let slot = greatest.get_or_insert(thread(index), (own, index));
        if own > slot.0 {
            *slot = (own, index);
        }
    }
    verdict("monotonic", findings, nothing(!greatest.is_empty()))
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{history, info, serial};
    use super::*;
    use stormglass_core::history::Outcome;

    fn got(process: u64, number: u64) -> (u64, NumberOp, Outcome<NumberRet>) {
        (process, NumberOp::Next, Outcome::Ok(NumberRet::Number(number)))
    }

    #[test]
    fn an_id_that_is_returned_twice_is_reported() {
        assert_eq!(unique_ids(&serial(&[got(0, 7), got(1, 3), (2, NumberOp::Next, info())])), Verdict::Ok);
        let twice = unique_ids(&serial(&[got(0, 7), got(1, 3), got(1, 7)]));
        assert_eq!(twice.violation().unwrap().summary, "the id 7 was returned 2 times: to c0, c1");
        assert!(matches!(unique_ids(&serial(&[(2, NumberOp::Next, info())])), Verdict::Unknown(_)));
    }

    /// Concurrent operations may get numbers in either order.
    #[test]
    fn a_number_that_does_not_grow_in_real_time_is_reported() {
        let line = |process, number, from, to| {
            let (process, op, outcome) = got(process, number);
            (process, op, outcome, from, to)
        };
        let concurrent = history(&[line(0, 5, 0, 10), line(1, 4, 5, 20), line(2, 6, 30, 40)]);
        assert_eq!(monotonic(&concurrent, GrowingWithin::AllProcesses), Verdict::Ok);
        let equal = history(&[line(0, 5, 0, 10), line(1, 5, 11, 20)]);
        let verdict = monotonic(&equal, GrowingWithin::AllProcesses);
        assert_eq!(verdict.violation().unwrap().summary, "c1 got 5 after c0 had got 5");
        assert_eq!(monotonic(&equal, GrowingWithin::EachProcess), Verdict::Ok);
        assert!(matches!(
            monotonic(&serial(&[(0, NumberOp::Next, info())]), GrowingWithin::AllProcesses),
            Verdict::Unknown(_)
        ));
    }
}

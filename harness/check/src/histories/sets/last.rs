//! Compares the last read of a set with all earlier adds.

use stormglass_core::history::{History, Outcome};
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::set::{SetOp, SetRet};
use stormglass_core::verdict::Verdict;

use crate::histories::finding::{Finding, first_few, verdict};

/// The verdict, and the errors of the last read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastReadReport {
    /// Violated if an element was lost, unexpected or duplicated; unknown without a read.
    pub verdict: Verdict,
    /// Elements that were acknowledged before the read began, but are missing.
    pub lost: Vec<u64>,
    /// Elements that are present, although no add of them can have succeeded.
    pub unexpected: Vec<u64>,
    /// Elements that are listed more than once.
    pub duplicated: Vec<u64>,
    /// Elements that are present although the outcome of their add was unknown.
    pub recovered: Vec<u64>,
}

/// Checks the last read: of all successful reads, the one that began last.
pub fn set(history: &History<SetOp, SetRet>) -> LastReadReport {
    let operations = history.operations();
    let read = operations.iter().enumerate().rev().find_map(|(index, one)| match one.outcome.ok() {
        Some(SetRet::Elements(elements)) => Some((index, one, elements)),
        _ => None,
    });
    let mut report = LastReadReport {
        verdict: Verdict::Ok,
        lost: Vec::new(),
        unexpected: Vec::new(),
        duplicated: Vec::new(),
        recovered: Vec::new(),
    };
    let Some((index, read, elements)) = read else {
        report.verdict = Verdict::unknown("set", "the set was never read");
        return report;
    };
    // Where the read lists each element first.
    let mut found: NumberMap<usize> = NumberMap::new();
    for (place, &element) in elements.iter().enumerate() {
        if *found.get_or_insert(element, place) != place {
            report.duplicated.push(element);
        }
    }
    report.duplicated.dedup();
    // The best outcome of each element's adds, and the operation that had it.
    let mut adds: NumberMap<(Known, usize)> = NumberMap::new();
    for (number, one) in operations.iter().enumerate() {
        let SetOp::Add { element } = one.op else { continue };
        let known = match one.outcome {
            _ if read.completed.is_some_and(|ended| ended < one.invoked) => continue,
            Outcome::Ok(_) if one.completed.is_some_and(|added| added < read.invoked) => Known::Acknowledged,
            Outcome::Ok(_) => Known::Concurrent,
            Outcome::Info(_) => Known::Unknown,
            Outcome::Fail(_) => Known::Failed,
        };
        let best = adds.get_or_insert(element, (known, number));
        *best = (*best).max((known, number));
    }
    let mut shown = vec![index];
    for (element, &(known, number)) in adds.iter() {
        match (known, found.get(element).is_some()) {
            (Known::Acknowledged, false) => report.lost.push(element),
            (Known::Failed, true) => report.unexpected.push(element),
            (Known::Unknown, true) => report.recovered.push(element),
            _ => continue,
        }
        if known != Known::Unknown {
            shown.push(number);
        }
    }
    let elements = found.iter().map(|(element, _)| element);
    report.unexpected.extend(elements.filter(|&element| adds.get(element).is_none()));
    let kinds = [
        ("acknowledged elements are missing from the last read", &report.lost),
        ("the last read contains elements that were never added", &report.unexpected),
        ("the last read contains elements more than once", &report.duplicated),
    ];
    let finding = |(what, which): (&str, &Vec<u64>)| {
        let summary = format!("{what}: {}", first_few(which));
        Finding::new(summary).at(read.completed).by(shown.iter().copied().take(8))
    };
    let findings = kinds.into_iter().filter(|(_, which)| !which.is_empty()).map(finding).collect();
    report.verdict = verdict("set", findings, None);
    report
}

/// The outcome of an add, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Known {
    Failed,
    Unknown,
    Concurrent,
    Acknowledged,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::histories::test_history::{fail, history, info, serial};

    const ADDED: Outcome<SetRet> = Outcome::Ok(SetRet::Done);
    const fn add(element: u64) -> SetOp {
        SetOp::Add { element }
    }
    fn read(elements: &[u64]) -> Outcome<SetRet> {
        Outcome::Ok(SetRet::Elements(elements.to_vec()))
    }

    #[test]
    fn a_complete_last_read_is_accepted() {
        for elements in [&[1_u64][..], &[2, 1], &[1, 2, 3]] {
            let ran = history(&[
                (0, add(1), ADDED, 0, 1),
                (0, SetOp::Read, read(&[]), 2, 3),
                (1, add(2), info(), 4, 5),
                (2, add(3), ADDED, 6, 10),
                (3, SetOp::Read, read(elements), 8, 12),
                (4, add(4), ADDED, 13, 14),
            ]);
            let report = set(&ran);
            assert_eq!(report.verdict, Verdict::Ok, "{elements:?}: the early read is not the last one");
            assert_eq!(report.recovered.len(), usize::from(elements.contains(&2)));
        }
    }

    #[test]
    fn lost_unexpected_and_duplicated_elements_are_reported() {
        let ran = serial(&[(0, add(1), ADDED), (0, add(5), fail()), (1, SetOp::Read, read(&[7, 5, 7]))]);
        let report = set(&ran);
        assert_eq!((report.lost, report.unexpected, report.duplicated), (vec![1], vec![5, 7], vec![7]));
        let violation = report.verdict.violation().unwrap().clone();
        assert_eq!(violation.summary, "acknowledged elements are missing from the last read: 1");
        assert_eq!(violation.evidence.len(), 2);
        assert!(matches!(set(&serial(&[(0, add(1), ADDED)])).verdict, Verdict::Unknown(_)));
    }
}

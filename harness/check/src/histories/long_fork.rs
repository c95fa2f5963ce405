//! Long fork: two reads disagree on the order of two independent writes. Parallel snapshot isolation allows it;
//! snapshot isolation does not (Sovran and others, "Transactional storage for geo-replicated systems", 2011).
//!
//! For workloads that write each key at most once and read groups of keys. Each read then returns a set of written
//! keys. For all reads of one group, these sets must be ordered by inclusion.

use stormglass_core::history::History;
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::txn::{RegisterOp, RegisterReads, RegisterTxn};
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, first_few, verdict};

/// A transaction that only reads. Reads of the same keys form a group.
struct Read {
    index: usize,
    /// Sorted.
    keys: Vec<u64>,
    /// The keys that it read as written, sorted.
    written: Vec<u64>,
}

/// Checks that of any two reads of the same keys, one contains all writes that the other one contains.
pub fn long_fork(history: &History<RegisterTxn, RegisterReads>) -> Verdict {
    let mut all_reads: Vec<Read> = Vec::new();
    let mut values: NumberMap<u64> = NumberMap::new();
    let mut repeated = Vec::new();
    let mut once = |key: u64, value: u64, repeated: &mut Vec<u64>| {
        if *values.get_or_insert(key, value) != value && !repeated.contains(&key) {
            repeated.push(key);
        }
    };
    for (index, one) in history.operations().iter().enumerate() {
        for step in &one.op.0 {
            if let RegisterOp::Write { key, value } = *step {
                once(key, value, &mut repeated);
            }
        }
        let reads = one.op.0.iter().filter_map(|step| match *step {
            RegisterOp::Read { key } => Some(key),
            RegisterOp::Write { .. } => None,
        });
        // Skip transactions that also write: they see their own writes.
        let pure = one.op.0.iter().all(|step| matches!(step, RegisterOp::Read { .. }));
        let Some(results) = one.outcome.ok().filter(|_| pure) else { continue };
        let mut seen: NumberMap<Option<u64>> = NumberMap::new();
        for (key, &value) in reads.zip(&results.0) {
            *seen.get_or_insert(key, value) = value;
            if let Some(value) = value {
                once(key, value, &mut repeated);
            }
        }
        let mut read = Read { index, keys: Vec::new(), written: Vec::new() };
        for (key, value) in seen.iter() {
            read.keys.push(key);
            read.written.extend(value.map(|_| key));
        }
        all_reads.push(read);
    }
    if !repeated.is_empty() {
        let reason = format!(
            "this check needs keys that are written once; these have several values: {}",
            first_few(&repeated)
        );
        return Verdict::unknown("long-fork", reason);
    }
    all_reads.sort_unstable_by(|a, b| {
        (&a.keys, a.written.len(), a.index).cmp(&(&b.keys, b.written.len(), b.index))
    });
    let (mut findings, mut several) = (Vec::new(), false);
    for group in all_reads.chunk_by(|a, b| a.keys == b.keys) {
        several |= group[0].keys.len() > 1 && group.len() > 1;
        findings.extend(fork(history, group));
    }
    let unknown = (!several).then(|| "no two reads of the same keys to compare".to_owned());
    verdict("long-fork", findings, unknown)
}

/// Finds two reads of a group that disagree. They are sorted by size, so each set must contain the previous one.
fn fork(history: &History<RegisterTxn, RegisterReads>, reads: &[Read]) -> Option<Finding> {
    let contains = |more: &[u64], less: &[u64]| less.iter().all(|key| more.binary_search(key).is_ok());
    let pair = reads.windows(2).find(|pair| !contains(&pair[1].written, &pair[0].written))?;
    let (one, other) = (&pair[0], &pair[1]);
    let only = |these: &[u64], those: &[u64]| -> Vec<u64> {
        these.iter().copied().filter(|key| !those.contains(key)).collect()
    };
    let (only_first, only_second) = (only(&one.written, &other.written), only(&other.written, &one.written));
    let operations = history.operations();
    let at = operations[one.index].completed.max(operations[other.index].completed);
    let summary = format!(
        "one read saw the write of key {} but not of {}, and another read saw the opposite",
        first_few(&only_first),
        first_few(&only_second)
    );
    let lines = [one.index, other.index].map(|index| operations[index].to_string()).to_vec();
    Some(Finding::new(summary).at(at).by([one.index, other.index]).with(lines))
}

#[cfg(test)]
mod tests {
    use super::super::test_history::serial;
    use super::*;
    use stormglass_core::history::Outcome;
    use stormglass_core::op::txn::{Reads, Txn};

    type Line = (u64, RegisterTxn, Outcome<RegisterReads>);

    fn write(key: u64) -> Line {
        (0, Txn(vec![RegisterOp::Write { key, value: 1 }]), Outcome::Ok(Reads(vec![])))
    }

    fn read(values: &[(u64, Option<u64>)]) -> Line {
        let steps = values.iter().map(|&(key, _)| RegisterOp::Read { key }).collect();
        (1, Txn(steps), Outcome::Ok(Reads(values.iter().map(|&(_, value)| value).collect())))
    }

    #[test]
    fn reads_that_contain_each_other_are_accepted() {
        let ran = serial(&[
            write(1),
            write(2),
            read(&[(2, Some(1)), (1, None)]),
            read(&[(1, Some(1)), (2, Some(1))]),
            read(&[(1, None), (2, None)]),
            read(&[(1, Some(1)), (3, None)]),
        ]);
        assert_eq!(long_fork(&ran), Verdict::Ok);
    }

    #[test]
    fn two_reads_that_disagree_are_reported() {
        let ran = serial(&[
            write(1),
            write(2),
            read(&[(1, Some(1)), (2, None)]),
            read(&[(1, None), (2, None)]),
            read(&[(2, Some(1)), (1, None)]),
        ]);
        let violation = long_fork(&ran).violation().unwrap().clone();
        let words = "one read saw the write of key 1 but not of 2, and another read saw the opposite";
        assert_eq!(violation.summary, words);
        assert_eq!(violation.operations.iter().map(|id| id.0).collect::<Vec<_>>(), [2, 4]);
    }

    #[test]
    fn keys_written_twice_and_single_reads_are_unknown() {
        let again = (0, Txn(vec![RegisterOp::Write { key: 1, value: 2 }]), Outcome::Ok(Reads(vec![])));
        assert!(matches!(long_fork(&serial(&[write(1), again])), Verdict::Unknown(_)));
        assert!(matches!(long_fork(&serial(&[read(&[(1, None), (2, None)])])), Verdict::Unknown(_)));
    }
}

//! Convergence: after writes stop, all reads of a key return the same value.

use stormglass_core::history::Outcome;
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, first_few, verdict};
use super::registers::KvHistory;

/// Checks that all reads of a key from `quiet` on return the same value.
///
/// A write of unknown outcome may still take effect later. If reads differ only by its value, the verdict is unknown.
pub fn reads_converge(history: &KvHistory, quiet: Time) -> Verdict {
    let operations = history.operations();
    let mut reads: NumberMap<Vec<(usize, Option<u64>)>> = NumberMap::new();
    // By key: values that may still appear.
    let mut late: NumberMap<Vec<u64>> = NumberMap::new();
    for (index, one) in operations.iter().enumerate() {
        let key = one.op.key();
        match (one.op, &one.outcome) {
            (KvOp::Read { .. }, Outcome::Ok(KvRet::Value(value))) if one.invoked.at >= quiet => {
                reads.get_or_default(key).push((index, *value));
            }
            (KvOp::Write { value, .. } | KvOp::Cas { value, .. }, outcome) => {
                let in_flight = one.completed.is_none_or(|completed| completed.at >= quiet);
                match outcome {
                    Outcome::Fail(_) | Outcome::Ok(KvRet::Swapped(false)) => {}
                    Outcome::Ok(_) if !in_flight => {}
                    Outcome::Ok(_) | Outcome::Info(_) => late.get_or_default(key).push(value),
                }
            }
            _ => {}
        }
    }
    let (mut findings, mut unsure) = (Vec::new(), Vec::new());
    for (key, reads) in reads.iter() {
        let late = late.get(key).map_or(&[][..], Vec::as_slice);
        let settled = |&&(_, value): &&(usize, Option<u64>)| value.is_none_or(|value| !late.contains(&value));
        let mut settled_reads = reads.iter().filter(settled);
        let first = settled_reads.next();
        let differs = |&&(_, value): &&(usize, Option<u64>)| first.is_some_and(|&(_, first)| first != value);
        if let (Some(&(one, _)), Some(&(other, _))) = (first, settled_reads.find(differs)) {
            let words = |index: usize| {
                format!(
                    "{} {}",
                    operations[index].client,
                    operations[index].outcome.ok().expect("a read that succeeded")
                )
            };
            let summary = format!(
                "reads of key {key} differ although no write changes it: {}, {}",
                words(one),
                words(other)
            );
            let at = operations[other].completed;
            findings.push(Finding::new(summary).about(format!("key {key}")).at(at).by([one, other]));
        } else if reads.iter().any(|&(_, value)| value != reads[0].1) {
            unsure.push(key);
        }
    }
    let unknown = match (reads.is_empty(), unsure.is_empty()) {
        (true, _) => Some("nothing was read after writes had stopped".to_owned()),
        (false, false) => {
            Some(format!("writes of unknown outcome may still change keys {}", first_few(&unsure)))
        }
        (false, true) => None,
    };
    verdict("convergence", findings, unknown)
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{history, info};
    use super::*;

    const fn write(value: u64) -> KvOp {
        KvOp::Write { key: 1, value }
    }
    const fn got(value: u64) -> Outcome<KvRet> {
        Outcome::Ok(KvRet::Value(Some(value)))
    }
    const WROTE: Outcome<KvRet> = Outcome::Ok(KvRet::Written);
    const READ: KvOp = KvOp::Read { key: 1 };
    const QUIET: Time = Time::from_nanos(50_000_000);

    #[test]
    fn late_reads_that_differ_are_reported() {
        let ran = |value| {
            history(&[
                (0, write(1), WROTE, 0, 1),
                (0, write(2), WROTE, 2, 3),
                (1, READ, got(1), 4, 5),
                (1, READ, got(2), 60, 61),
                (2, READ, got(value), 62, 63),
            ])
        };
        assert_eq!(reads_converge(&ran(2), QUIET), Verdict::Ok);
        let words = "reads of key 1 differ although no write changes it: c1 → 2, c2 → 1";
        assert_eq!(reads_converge(&ran(1), QUIET).violation().unwrap().summary, words);
    }

    /// An uncertain write explains its own value and no other.
    #[test]
    fn a_write_of_unknown_outcome_may_still_appear() {
        let ran = |value| {
            history(&[
                (0, write(1), WROTE, 0, 1),
                (0, write(2), WROTE, 2, 3),
                (3, write(9), info(), 4, 5),
                (1, READ, got(2), 60, 61),
                (2, READ, got(value), 62, 63),
            ])
        };
        assert!(matches!(reads_converge(&ran(9), QUIET), Verdict::Unknown(_)));
        assert!(reads_converge(&ran(1), QUIET).violation().is_some());
        assert!(matches!(reads_converge(&ran(2), Time::from_nanos(u64::MAX)), Verdict::Unknown(_)));
    }
}

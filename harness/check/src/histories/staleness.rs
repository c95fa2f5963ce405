//! Bounded staleness: a read may return an old version, but only within a limit of time or versions.
//!
//! For unique values. Only versions that were certainly overwritten count, so concurrent writes cause no violation.

use stormglass_core::history::Moment;
use stormglass_core::numbered::NumberMap;
use stormglass_core::time::Duration;
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, verdict};
use super::registers::{KvHistory, KvOperation, Writers, observed, stored};

/// The maximum staleness of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StalenessBound {
    /// The version was overwritten at most this long before the read began.
    Time(Duration),
    /// At most this many newer versions existed when the read began. (This is k-atomicity with k one greater.)
    Versions(usize),
}

/// A write that certainly took effect.
#[derive(Clone, Copy)]
struct Write {
    index: usize,
    invoked: Moment,
    completed: Moment,
}

/// Checks that no read is staler than `bound`.
pub fn bounded_staleness(history: &KvHistory, bound: StalenessBound) -> Verdict {
    let writers = match Writers::of(history) {
        Ok(writers) => writers,
        Err(why) => return Verdict::unknown("bounded-staleness", why),
    };
    let effective = writers.effective(history);
    let operations = history.operations();
    let mut writes: NumberMap<Vec<Write>> = NumberMap::new();
    for (index, one) in operations.iter().enumerate() {
        if let (Some(completed), Some(_)) = (one.completed, stored(one)) {
            let write = Write { index, invoked: one.invoked, completed };
            writes.get_or_default(one.op.key()).push(write);
        }
    }
    let (mut findings, mut reads) = (Vec::new(), 0);
    for (index, one) in operations.iter().enumerate() {
        let Some(seen) = writers.seen_by(one) else { continue };
        reads += 1;
        let since = seen.and_then(|writer| effective[writer]);
        // Writes are in order of invocation. Skip those that began before the version that was read had taken effect.
        let writes = writes.get(one.op.key()).map_or(&[][..], Vec::as_slice);
        let first = writes.partition_point(|write| since.is_some_and(|since| write.invoked <= since));
        let overwrites = writes[first..].iter().take_while(|write| write.invoked < one.invoked);
        let overwrites =
            overwrites.filter(|write| write.completed < one.invoked && Some(write.index) != seen);
        if let Some((write, why)) = too_late(one, overwrites, bound) {
            let saw = observed(one).flatten().map_or_else(|| "nothing".to_owned(), |value| value.to_string());
            let finding = Finding::new(format!("{} read {saw}, {why}", one.client));
            let finding = finding.about(format!("key {}", one.op.key())).at(one.completed);
            findings.push(finding.by(seen.into_iter().chain([write, index])));
        }
    }
    verdict("bounded-staleness", findings, (reads == 0).then(|| "nothing was ever read".to_owned()))
}

/// A write that certainly overwrote the version that `read` returned, and a description of the violation.
fn too_late<'a>(
    read: &KvOperation,
    overwrites: impl Iterator<Item = &'a Write>,
    bound: StalenessBound,
) -> Option<(usize, String)> {
    match bound {
        StalenessBound::Time(bound) => {
            let ago = |write: &Write| read.invoked.at.since(write.completed.at);
            let write = overwrites.filter(|write| ago(write) > bound).min_by_key(|write| write.completed)?;
            let why = format!(
                "which had been overwritten {} before the read began, more than the allowed {bound}",
                ago(write)
            );
            Some((write.index, why))
        }
        StalenessBound::Versions(bound) => {
            let between: Vec<&Write> = overwrites.take(bound + 1).collect();
            let last = between.last().filter(|_| between.len() > bound)?;
            Some((last.index, format!("which is more than {bound} versions behind")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_history::history;
    use super::*;
    use stormglass_core::history::Outcome;
    use stormglass_core::op::kv::{KvOp, KvRet};

    const WROTE: Outcome<KvRet> = Outcome::Ok(KvRet::Written);
    const fn write(value: u64) -> KvOp {
        KvOp::Write { key: 1, value }
    }
    const READ: KvOp = KvOp::Read { key: 1 };
    const fn got(value: Option<u64>) -> Outcome<KvRet> {
        Outcome::Ok(KvRet::Value(value))
    }

    fn ran(read: Option<u64>) -> KvHistory {
        history(&[
            (0, write(1), WROTE, 0, 10),
            (0, write(2), WROTE, 20, 30),
            (0, write(3), WROTE, 40, 50),
            (1, READ, got(read), 100, 110),
        ])
    }

    /// The empty initial state is a version too.
    #[test]
    fn a_read_may_be_stale_up_to_the_bound() {
        let time =
            |read, bound| bounded_staleness(&ran(read), StalenessBound::Time(Duration::from_millis(bound)));
        assert_eq!(time(Some(3), 0), Verdict::Ok);
        assert_eq!(time(Some(2), 50), Verdict::Ok);
        let violation = time(Some(2), 49).violation().unwrap().clone();
        let words =
            "c1 read 2, which had been overwritten 50ms before the read began, more than the allowed 49ms";
        assert_eq!(violation.summary, words);
        assert!(time(None, 89).violation().is_some(), "the first write ended 90 ms before");
        let versions = |read, bound| bounded_staleness(&ran(read), StalenessBound::Versions(bound));
        assert_eq!(versions(Some(1), 2), Verdict::Ok);
        let words = "c1 read 1, which is more than 1 versions behind";
        assert_eq!(versions(Some(1), 1).violation().unwrap().summary, words);
        assert!(versions(None, 2).violation().is_some());
    }

    #[test]
    fn reads_of_unknown_age_are_unknown() {
        let twice = history(&[(0, write(1), WROTE, 0, 1), (0, write(1), WROTE, 2, 3)]);
        assert!(matches!(bounded_staleness(&twice, StalenessBound::Versions(0)), Verdict::Unknown(_)));
        let unread = history(&[(0, write(1), WROTE, 0, 1)]);
        assert!(matches!(bounded_staleness(&unread, StalenessBound::Versions(0)), Verdict::Unknown(_)));
    }
}

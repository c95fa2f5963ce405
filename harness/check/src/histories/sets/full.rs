//! Follows every element of a set through all reads.
//!
//! An element is *known* once its add or the first read that contains it completes. If a later read misses it, the
//! element is *stale* if it appears again, and *lost* otherwise. An element without a read after it was known is *never
//! read*, which is no error. Unlike Jepsen's set-full, this check also reports elements that one read lists twice.

use stormglass_core::history::{History, Moment, Outcome};
use stormglass_core::numbered::{NumberMap, sort_by_number, sort_numbers};
use stormglass_core::op::set::{SetOp, SetRet};
use stormglass_core::time::Duration;
use stormglass_core::verdict::Verdict;

use super::replicas;
use crate::histories::finding::{Finding, verdict};

/// What the set guarantees.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SetGuarantee {
    /// Every element appears eventually and stays. Reads may be stale.
    #[default]
    Eventual,
    /// A read that begins after an element is known contains it.
    Linearizable,
}

/// The verdict, and what happened to the elements.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetReport {
    /// Violated if an element was lost, duplicated or never added, or stale if that is not allowed.
    pub verdict: Verdict,
    /// The number of elements that clients tried to add.
    pub attempted: usize,
    /// The number of elements that every later read contains, with at least one such read.
    pub stable: usize,
    /// Elements that were known and then disappeared.
    pub lost: Vec<u64>,
    /// Elements that were temporarily missing after they were known.
    pub stale: Vec<u64>,
    /// Elements without a read that began after they were known.
    pub never_read: Vec<u64>,
    /// Elements that one read lists more than once.
    pub duplicated: Vec<u64>,
    /// Elements that were read although no add of them can have succeeded.
    pub unexpected: Vec<u64>,
    /// How long after they were known elements were missing for the last time: the median and the maximum over stable
    /// and stale elements.
    pub time_to_stability: Option<(Duration, Duration)>,
}

/// What is known about one element.
#[derive(Clone, Copy, Default)]
struct Timeline {
    attempted: bool,
    /// When an add that may have succeeded began.
    begun: Option<Moment>,
    add: Option<usize>,
    known: Option<Moment>,
    /// The reads of it that completed first and last.
    first: Option<(Moment, usize)>,
    seen: Option<(Moment, usize)>,
    missed: Option<(Moment, usize)>,
}

/// A successful read.
struct Read {
    index: usize,
    invoked: Moment,
    completed: Moment,
    /// Sorted.
    elements: Vec<u64>,
}

/// Checks every element in all reads.
pub fn set_full(history: &History<SetOp, SetRet>, guarantee: SetGuarantee) -> SetReport {
    let (mut reads, mut duplicated) = (Vec::new(), NumberMap::new());
    for (index, one) in history.operations().iter().enumerate() {
        if let (Some(SetRet::Elements(list)), Some(completed)) = (one.outcome.ok(), one.completed) {
            let mut elements = list.clone();
            sort_numbers(&mut elements);
            for pair in elements.windows(2) {
                if pair[0] == pair[1] {
                    duplicated.get_or_insert(pair[0], index);
                }
            }
            reads.push(Read { index, invoked: one.invoked, completed, elements });
        }
    }
    let mut timelines = timelines(history, &reads);
    find_missed(&mut timelines, &reads);
    judge(history, &reads, &timelines, &duplicated, guarantee)
}

/// When each element was added, known and last read.
fn timelines(history: &History<SetOp, SetRet>, reads: &[Read]) -> NumberMap<Timeline> {
    let mut timelines: NumberMap<Timeline> = NumberMap::new();
    for (index, one) in history.operations().iter().enumerate() {
        let SetOp::Add { element } = one.op else { continue };
        let timeline = timelines.get_or_default(element);
        timeline.attempted = true;
        if !matches!(one.outcome, Outcome::Fail(_)) {
            timeline.begun = timeline.begun.or(Some(one.invoked));
        }
        timeline.add = timeline.add.or(Some(index));
        if let (Outcome::Ok(_), Some(completed)) = (&one.outcome, one.completed) {
            timeline.known = Some(timeline.known.map_or(completed, |first| first.min(completed)));
        }
    }
    for read in reads {
        for &element in &read.elements {
            let timeline = timelines.get_or_default(element);
            timeline.known = Some(timeline.known.map_or(read.completed, |first| first.min(read.completed)));
            let read = (read.completed, read.index);
            timeline.first = Some(timeline.first.map_or(read, |first| first.min(read)));
            timeline.seen = timeline.seen.max(Some(read));
        }
    }
    timelines
}

/// Finds the last read that misses each element after it was known. Goes through the reads backwards. Only elements
/// that all later reads contain remain candidates, so a read costs no more than its own length.
fn find_missed(timelines: &mut NumberMap<Timeline>, reads: &[Read]) {
    let mut candidates: Vec<u64> = timelines.iter().map(|(element, _)| element).collect();
    for read in reads.iter().rev() {
        candidates.retain(|&element| {
            let Some(timeline) = timelines.get_mut(element) else { return false };
            match timeline.known {
                Some(known) if known < read.invoked => {}
                // Reads are in order of invocation, so no earlier read began after the element was known.
                _ => return false,
            }
            if read.elements.binary_search(&element).is_err() {
                timeline.missed = Some((read.invoked, read.index));
            }
            timeline.missed.is_none()
        });
    }
}

fn judge(
    history: &History<SetOp, SetRet>,
    reads: &[Read],
    timelines: &NumberMap<Timeline>,
    duplicated: &NumberMap<usize>,
    guarantee: SetGuarantee,
) -> SetReport {
    let mut report = SetReport {
        verdict: Verdict::Ok,
        attempted: timelines.values().filter(|timeline| timeline.attempted).count(),
        stable: 0,
        lost: Vec::new(),
        stale: Vec::new(),
        never_read: Vec::new(),
        duplicated: duplicated.iter().map(|(element, _)| element).collect(),
        unexpected: Vec::new(),
        time_to_stability: None,
    };
    let last_read = reads.last().map(|read| read.invoked);
    let (mut findings, mut spans, mut misses) = (Vec::new(), Vec::new(), Vec::new());
    let find = |summary: String, read: usize, timeline: &Timeline| {
        let at = history.operations()[read].completed;
        Finding::new(summary).at(at).by(timeline.add.into_iter().chain([read]))
    };
    for (element, timeline) in timelines.iter() {
        let Some(known) = timeline.known else { continue };
        if let Some((seen, read)) = timeline.first
            && timeline.begun.is_none_or(|begun| seen < begun)
        {
            report.unexpected.push(element);
            let why =
                if timeline.attempted { "its add had failed or had not begun" } else { "it was never added" };
            findings.push(
                find(format!("{element} was read, but {why}"), read, timeline)
                    .about(format!("element {element}")),
            );
        }
        let Some((missed, read)) = timeline.missed else {
            match last_read.is_some_and(|last| known < last) {
                true => {
                    report.stable += 1;
                    spans.push(Duration::ZERO);
                }
                false => report.never_read.push(element),
            }
            continue;
        };
        let client = history.operations()[read].client;
        let (span, ago) = (missed.at.since(known.at), missed.at.since(known.at).rounded());
        if timeline.seen.is_some_and(|(seen, _)| missed < seen) {
            report.stale.push(element);
            spans.push(span);
            if guarantee == SetGuarantee::Linearizable {
                let summary =
                    format!("{client} missed {element}, in the set for {ago}; a later read shows it again");
                misses.push((findings.len(), element, read));
                findings.push(find(summary, read, timeline).about(format!("element {element}")));
            }
        } else {
            report.lost.push(element);
            let summary = format!(
                "{element} was lost: {client} missed it after {ago} in the set, and no later read shows it"
            );
            misses.push((findings.len(), element, read));
            findings.push(find(summary, read, timeline).about(format!("element {element}")));
        }
    }
    // A verdict has only the evidence of its first finding.
    if let Some((index, element, read)) = misses.into_iter().min_by_key(|miss| findings[miss.0].at)
        && let Some((text, witness)) = replicas::difference(history, element, read)
    {
        findings[index].evidence.push(text);
        findings[index].operations.push(witness);
    }
    for (element, &read) in duplicated.iter() {
        let client = history.operations()[read].client;
        let timeline = timelines.get(element).copied().unwrap_or_default();
        findings.push(find(format!("{client} read {element} more than once"), read, &timeline));
    }
    sort_by_number(&mut spans, |span| span.as_nanos());
    report.time_to_stability = spans.last().map(|&most| (spans[(spans.len() - 1) / 2], most));
    let unknown = reads.is_empty().then(|| "the set was never read".to_owned());
    report.verdict = verdict("set-full", findings, unknown);
    report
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
    fn full(history: &History<SetOp, SetRet>) -> SetReport {
        set_full(history, SetGuarantee::Linearizable)
    }

    #[test]
    fn elements_that_every_later_read_contains_are_stable() {
        let ran = history(&[
            (0, add(1), ADDED, 0, 1),
            (1, add(2), info(), 2, 3),
            (2, SetOp::Read, read(&[1]), 4, 5),
            (2, SetOp::Read, read(&[2, 1]), 6, 7),
            (3, add(3), ADDED, 8, 9),
        ]);
        let report = full(&ran);
        assert_eq!(report.verdict, Verdict::Ok);
        assert_eq!((report.attempted, report.stable, report.never_read), (3, 1, vec![2, 3]));
    }

    #[test]
    fn a_missing_element_that_reappears_is_stale_and_not_lost() {
        let ran = history(&[
            (0, add(1), ADDED, 0, 1),
            (1, SetOp::Read, read(&[]), 2, 3),
            (1, SetOp::Read, read(&[1]), 6, 7),
        ]);
        assert_eq!(set_full(&ran, SetGuarantee::Eventual).verdict, Verdict::Ok);
        let report = full(&ran);
        assert_eq!((report.stale, report.lost), (vec![1], vec![]));
        let span = Duration::from_millis(1);
        assert_eq!(report.time_to_stability, Some((span, span)));
        let words = "c1 missed 1, in the set for 1ms; a later read shows it again";
        assert_eq!(report.verdict.violation().unwrap().summary, words);
    }

    /// Even if earlier reads contain it, and even if the outcome of its add is unknown.
    #[test]
    fn an_element_that_disappears_is_lost() {
        let ran = serial(&[(0, add(1), info()), (1, SetOp::Read, read(&[1])), (1, SetOp::Read, read(&[]))]);
        let report = set_full(&ran, SetGuarantee::Eventual);
        assert_eq!(report.lost, [1]);
        let words = "1 was lost: c1 missed it after 1ms in the set, and no later read shows it";
        assert_eq!(report.verdict.violation().unwrap().summary, words);
    }

    /// A read may miss an element if it began before another read returned it.
    #[test]
    fn concurrent_reads_may_differ() {
        let ran = history(&[
            (0, add(1), info(), 0, 1),
            (1, SetOp::Read, read(&[1]), 2, 10),
            (2, SetOp::Read, read(&[]), 5, 20),
        ]);
        assert_eq!(full(&ran).verdict, Verdict::Ok);
    }

    #[test]
    fn duplicated_and_unexpected_elements_are_reported() {
        let ran = serial(&[(0, add(1), ADDED), (0, add(5), fail()), (1, SetOp::Read, read(&[1, 1, 5, 9]))]);
        let report = full(&ran);
        assert_eq!((report.duplicated, report.unexpected), (vec![1], vec![5, 9]));
        assert!(report.verdict.violation().is_some());
        assert!(matches!(full(&serial(&[(0, add(1), ADDED)])).verdict, Verdict::Unknown(_)));
    }
}

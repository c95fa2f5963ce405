//! The four session guarantees of Terry and others, "Session guarantees for weakly consistent replicated data" (1994):
//! what a client can expect from a store whose replicas differ for a while.
//!
//! ```text
//! read your writes     a session never reads a version older than one that it wrote
//! monotonic reads      a session never reads a version older than one that it read
//! monotonic writes     all replicas apply the writes of a session in order
//! writes follow reads  a write is ordered after everything that its session read before
//! ```
//!
//! The order of versions is rarely known. So each guarantee becomes constraints on the order of versions. The history
//! violates the requested guarantees if and only if their constraints together form a cycle. The check assumes that
//! each read was served by a replica with the minimal state: what the session wrote or read before, plus, for each
//! write, everything that its own session had written or read before, and so on.
//!
//! Values must be unique. Each process is a session. A write of unknown outcome matters once a read returns it.

mod log;
mod versions;
mod dependencies;
mod orders;
mod cycles;

use std::collections::BTreeMap;
use std::fmt;

use stormglass_core::verdict::Verdict;

use super::finding::verdict;
use super::registers::{KvHistory, Writers, observed};
use cycles::Graph;
use log::Log;
use orders::Edges;

/// One of the four session guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Guarantee {
    /// Reads of a session reflect its earlier writes.
    ReadYourWrites,
    /// Reads of a session never go back to an older version.
    MonotonicReads,
    /// A read that reflects a write also reflects the earlier writes of that write's session.
    MonotonicWrites,
    /// A read that reflects a write also reflects what that write's session had read before.
    WritesFollowReads,
}

impl Guarantee {
    /// All four guarantees.
    pub const ALL: [Guarantee; 4] = [
        Guarantee::ReadYourWrites,
        Guarantee::MonotonicReads,
        Guarantee::MonotonicWrites,
        Guarantee::WritesFollowReads,
    ];
}

impl fmt::Display for Guarantee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Guarantee::ReadYourWrites => "read your writes",
            Guarantee::MonotonicReads => "monotonic reads",
            Guarantee::MonotonicWrites => "monotonic writes",
            Guarantee::WritesFollowReads => "writes follow reads",
        })
    }
}

/// The versions of each key in order, if the store reveals them.
pub type VersionOrder = BTreeMap<u64, Vec<u64>>;

/// Checks whether an order of versions exists that agrees with `known` and satisfies all `guarantees` together.
///
/// A single guarantee may be satisfiable although several together are not. For example, a session that reads its first
/// write after its second one violates read-your-writes or monotonic writes. Only a known order shows which.
pub fn session_guarantees(
    history: &KvHistory,
    guarantees: &[Guarantee],
    known: Option<&VersionOrder>,
) -> Verdict {
    const CHECK: &str = "session-guarantees";
    let writers = match Writers::of(history) {
        Ok(writers) => writers,
        Err(why) => return Verdict::unknown(CHECK, why),
    };
    if !history.operations().iter().any(|one| observed(one).is_some()) {
        return Verdict::unknown(CHECK, "nothing was ever read");
    }
    let log = Log::of(history, &writers);
    let graphs = match orders::graphs(&log, guarantees, known, Edges::suiting(&log)) {
        Ok(graphs) => graphs,
        Err(why) => return Verdict::unknown(CHECK, why),
    };
    let violation = |(key, graph): (u64, &Graph)| graph.contradiction(history, key, guarantees);
    verdict(CHECK, graphs.iter().filter_map(violation).collect(), None)
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{info, serial};
    use super::*;
    use Guarantee::{MonotonicReads, MonotonicWrites, ReadYourWrites, WritesFollowReads};
    use stormglass_core::history::Outcome;
    use stormglass_core::op::kv::{KvOp, KvRet};

    type Line = (u64, KvOp, Outcome<KvRet>);
    const fn write(process: u64, key: u64, value: u64) -> Line {
        (process, KvOp::Write { key, value }, Outcome::Ok(KvRet::Written))
    }
    const fn read(process: u64, key: u64, value: Option<u64>) -> Line {
        (process, KvOp::Read { key }, Outcome::Ok(KvRet::Value(value)))
    }

    fn broken(lines: &[Line], guarantees: &[Guarantee]) -> Option<String> {
        session_guarantees(&serial(lines), guarantees, None)
            .violation()
            .map(|violation| violation.summary.clone())
    }

    /// Other sessions may read stale versions.
    #[test]
    fn stale_reads_of_other_sessions_are_accepted() {
        let ran = [
            write(0, 1, 1),
            write(0, 1, 2),
            read(1, 1, None),
            read(1, 1, Some(1)),
            read(2, 1, None),
            read(1, 1, Some(2)),
        ];
        assert_eq!(session_guarantees(&serial(&ran), &Guarantee::ALL, None), Verdict::Ok);
    }

    #[test]
    fn a_session_that_reads_an_older_version_violates_the_matching_guarantee() {
        let cases: [(&[Line], Guarantee, &str); 2] = [
            (
                &[write(0, 1, 1), read(0, 1, None)],
                ReadYourWrites,
                "c0 wrote 1, then read nothing; but 1 is the newer version",
            ),
            (
                &[write(0, 1, 1), read(1, 1, Some(1)), read(1, 1, None)],
                MonotonicReads,
                "c1 read 1, then read nothing; but 1 is the newer version",
            ),
        ];
        for (lines, guarantee, words) in &cases {
            assert_eq!(broken(lines, &[*guarantee]).as_deref(), Some(*words));
            for other in Guarantee::ALL {
                assert_eq!(broken(lines, &[other]).is_some(), other == *guarantee, "{other}");
            }
        }
    }

    #[test]
    fn a_known_order_reveals_violations_of_the_other_two_guarantees() {
        let known = VersionOrder::from([(1, vec![2, 1])]);
        let judge = |lines: &[Line], guarantee| {
            let verdict = session_guarantees(&serial(lines), &[guarantee], Some(&known));
            verdict.violation().map(|violation| violation.summary.clone())
        };
        let writes = [write(0, 1, 1), write(0, 1, 2), read(1, 1, Some(1))];
        let words = "c0 wrote 1, then wrote 2; but 1 is the newer version";
        assert_eq!(judge(&writes, MonotonicWrites).as_deref(), Some(words));
        assert_eq!(judge(&writes, WritesFollowReads), None);
        let follows = [write(0, 1, 1), read(1, 1, Some(1)), write(1, 1, 2)];
        let words = "c1 read 1, then wrote 2; but 1 is the newer version";
        assert_eq!(judge(&follows, WritesFollowReads).as_deref(), Some(words));
        assert_eq!(judge(&follows, MonotonicWrites), None);
    }

    #[test]
    fn some_violations_are_found_only_if_both_guarantees_are_requested() {
        let own = [write(0, 1, 1), write(0, 1, 2), read(0, 1, Some(1))];
        assert_eq!(broken(&own, &[ReadYourWrites]), None, "2 may be the older one");
        assert_eq!(broken(&own, &[MonotonicWrites]), None);
        let words = "c0 wrote 2, then read 1; but 2 is the newer version";
        assert_eq!(broken(&own, &[ReadYourWrites, MonotonicWrites]).as_deref(), Some(words));
        let sessions = [write(0, 1, 1), write(1, 1, 2), read(0, 1, Some(2)), read(1, 1, Some(1))];
        assert!(
            broken(&sessions, &[ReadYourWrites]).is_some(),
            "each session reads the other's write after its own"
        );
    }

    #[test]
    fn a_read_write_brings_the_earlier_operations_of_its_session() {
        let writes = [write(0, 1, 1), write(0, 2, 5), read(1, 2, Some(5)), read(1, 1, None)];
        let words = "c1 read 5 under key 2, which c0 wrote after it wrote 1, then read nothing; but 1 is the newer version";
        assert_eq!(broken(&writes, &[MonotonicReads, MonotonicWrites]).as_deref(), Some(words));
        assert_eq!(broken(&writes, &[MonotonicWrites]), None, "another replica may serve the second read");
        let reads =
            [write(3, 1, 1), read(0, 1, Some(1)), write(0, 2, 5), read(1, 2, Some(5)), read(1, 1, None)];
        assert!(broken(&reads, &[MonotonicReads, WritesFollowReads]).is_some());
        assert_eq!(broken(&reads, &[MonotonicReads, MonotonicWrites]), None);
    }

    /// Many constraints between later versions come first in the history.
    #[test]
    fn a_cycle_is_found_behind_the_versions_that_follow_it() {
        let mut lines = vec![write(0, 1, 1), write(1, 1, 2), read(2, 1, Some(2))];
        lines.extend((3..100).map(|value| write(2, 1, value)));
        lines.extend([read(3, 1, Some(1)), read(3, 1, Some(2)), read(3, 1, Some(1))]);
        assert!(broken(&lines, &Guarantee::ALL).is_some());
    }

    /// A write of unknown outcome has no effect until it is read. Repeated values and a history without reads are
    /// unknown.
    #[test]
    fn unknown_outcomes_and_undecidable_histories() {
        let unknown = (0, KvOp::Write { key: 1, value: 1 }, info());
        assert_eq!(broken(&[unknown.clone(), read(1, 1, None)], &Guarantee::ALL), None);
        assert!(broken(&[unknown, read(1, 1, Some(1)), read(1, 1, None)], &Guarantee::ALL).is_some());
        let twice = serial(&[write(0, 1, 1), write(0, 1, 1)]);
        assert!(matches!(session_guarantees(&twice, &Guarantee::ALL, None), Verdict::Unknown(_)));
        let unread = serial(&[write(0, 1, 1)]);
        assert!(matches!(session_guarantees(&unread, &Guarantee::ALL, None), Verdict::Unknown(_)));
        let nowhere = serial(&[read(0, 1, Some(9))]);
        assert!(matches!(session_guarantees(&nowhere, &Guarantee::ALL, None), Verdict::Unknown(_)));
    }

    /// On random histories of one key: a set of guarantees is violated if and only if no order of the versions
    /// satisfies it.
    #[test]
    fn the_graphs_agree_with_trying_all_orders() {
        use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
        let (mut kept, mut lost) = (0, 0);
        for case in 0..4000 {
            let mut draws =
                Draws::new(CausalId::root(Seed(3), Purpose::Workload).child(case), Purpose::Workload);
            let mut written = 0;
            let lines: Vec<Line> = (0..9)
                .map(|_| match draws.below(3) {
                    0 if written < 4 => {
                        written += 1;
                        write(draws.below(3), 1, written)
                    }
                    _ => read(
                        draws.below(3),
                        1,
                        draws.below(written + 1).checked_sub(1).map(|value| value + 1),
                    ),
                })
                .collect();
            let requested: Vec<Guarantee> =
                Guarantee::ALL.into_iter().filter(|_| draws.below(2) == 0).collect();
            if !lines.iter().any(|line| matches!(line.1, KvOp::Read { .. })) {
                continue;
            }
            let verdict = session_guarantees(&serial(&lines), &requested, None);
            let holds = orders(written).iter().any(|order| satisfies(&lines, &requested, order));
            assert_eq!(verdict.is_ok(), holds, "{requested:?} {lines:?} {verdict}");
            *(if holds { &mut kept } else { &mut lost }) += 1;
        }
        assert!(kept > 500 && lost > 500, "{kept} kept, {lost} broken");
    }

    /// All orders of the versions 1 to `count`, each starting with the empty version.
    fn orders(count: u64) -> Vec<Vec<Option<u64>>> {
        if count == 0 {
            return vec![vec![None]];
        }
        let insert = |order: Vec<Option<u64>>| {
            (1..=order.len()).map(move |place| {
                let mut order = order.clone();
                order.insert(place, Some(count));
                order
            })
        };
        orders(count - 1).into_iter().flat_map(insert).collect()
    }

    /// The definitions of the four guarantees.
    fn satisfies(lines: &[Line], requested: &[Guarantee], order: &[Option<u64>]) -> bool {
        let age = |version: Option<u64>| order.iter().position(|&one| one == version).expect("a version");
        let wrote = |line: &Line| match line.1 {
            KvOp::Write { value, .. } => Some(age(Some(value))),
            _ => None,
        };
        let saw = |line: &Line| match line.2 {
            Outcome::Ok(KvRet::Value(value)) => Some(age(value)),
            _ => None,
        };
        let pairs = lines.iter().enumerate().flat_map(|(place, later)| {
            lines[..place].iter().filter(|earlier| earlier.0 == later.0).map(move |earlier| (earlier, later))
        });
        let right = |(earlier, later): (&Line, &Line), guarantee: &Guarantee| {
            let (before, after) = match guarantee {
                ReadYourWrites => (wrote(earlier), saw(later)),
                MonotonicReads => (saw(earlier), saw(later)),
                MonotonicWrites => (wrote(earlier), wrote(later)),
                WritesFollowReads => (saw(earlier), wrote(later)),
            };
            before.zip(after).is_none_or(|(before, after)| before <= after)
        };
        pairs.into_iter().all(|pair| requested.iter().all(|guarantee| right(pair, guarantee)))
    }
}

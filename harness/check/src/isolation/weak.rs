//! Decides the weaker levels: monotonic atomic view, read atomic, and causal.
//!
//! A history satisfies such a level if there is an order of commits in which every read returns the latest version that
//! its transaction had to see (Biswas and Enea, OOPSLA 2019). The levels differ in which transactions it had to see:
//!
//! * monotonic atomic view: those that its earlier reads returned versions of;
//! * read atomic: those that any of its reads returned versions of;
//! * causal: all that precede it in causal order, by reads and by the order of processes.
//!
//! If T3 reads key x from T1 and had to see T2, which also wrote x, then T2 committed before T1. An order of commits
//! exists if and only if these edges and the known ones form no cycle (as in AWDIT, PLDI 2025). The cost is linear in the
//! size of the history. It also grows with the length of transactions and, for causal, with the number of processes.

use std::collections::BTreeMap;

use super::anomaly::Anomaly;
use super::causality;
use super::cycles::{Shortest, shortest_inferred};
use super::graph::{GraphBuilder, Kind, Kinds};
use super::level::Level;

/// The reads and writes of a history.
pub(crate) struct Facts {
    /// The name of each key.
    pub(crate) keys: Vec<u64>,
    /// The number of transactions.
    pub(crate) transactions: usize,
    /// Reader, key and writer of each external read, in order of transactions and steps. The initial version has no
    /// writer.
    pub(crate) reads: Vec<(u32, u32, Option<u32>)>,
    /// Transaction and key of each final write that took effect, sorted.
    pub(crate) writes: Vec<(u32, u32)>,
    /// Pairs of transactions whose writes have a known order.
    pub(crate) versions: Vec<(u32, u32)>,
    /// The order in which processes ran transactions.
    pub(crate) processes: Vec<(u32, u32)>,
}

/// `reader` had to see the write of `key` by `seen`, but read the key from another transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MissedWrite {
    pub(crate) reader: u32,
    pub(crate) key: u32,
    pub(crate) seen: u32,
}

/// The result for a level.
pub(crate) enum LevelResult {
    /// The level is satisfied.
    Ok,
    /// The level is violated: a transaction read the initial version, although it had to see another one.
    InitialRead(MissedWrite),
    /// The level is violated: these commits form a cycle. Includes the reason for each inferred edge, in order.
    Cycle(Vec<(u32, Kind)>, Vec<MissedWrite>),
    /// Undecided, with the reason.
    Undecided(String),
}

/// The levels that this file decides, with the anomaly that violates each.
pub(crate) const LEVELS: [(Level, Anomaly); 3] = [
    (Level::MonotonicAtomicView, Anomaly::NonMonotonicView),
    (Level::ReadAtomic, Anomaly::FracturedRead),
    (Level::Causal, Anomaly::CausalityViolation),
];

/// An order of two commits that follows from a read.
type Inferred = (u32, u32, MissedWrite);

/// Checks one of [`LEVELS`]. The history must satisfy read committed. For causal, reads and process order must not form
/// a cycle.
pub(crate) fn judge(facts: &Facts, anomaly: Anomaly) -> LevelResult {
    let mut initial_read = None;
    let mut inferred: Vec<Inferred> = Vec::new();
    let mut infer = |missed_write: MissedWrite, writer: Option<u32>| match writer {
        Some(writer) => inferred.push((missed_write.seen, writer, missed_write)),
        None => initial_read = initial_read.or(Some(missed_write)),
    };
    match anomaly {
        Anomaly::CausalityViolation => match causality::find_missed_writes(facts, &mut infer) {
            Ok(()) => {}
            Err(why) => return LevelResult::Undecided(why),
        },
        Anomaly::NonMonotonicView => find_missed_writes(facts, When::Before, &mut infer),
        _ => find_missed_writes(facts, When::Ever, &mut infer),
    }
    if let Some(missed) = initial_read {
        return LevelResult::InitialRead(missed);
    }
    let mut builder = GraphBuilder::new(facts.transactions);
    for &(reader, _, writer) in &facts.reads {
        writer.iter().for_each(|&writer| builder.add(writer, reader, Kind::WriteRead));
    }
    facts.versions.iter().for_each(|&(one, other)| builder.add(one, other, Kind::WriteWrite));
    if anomaly == Anomaly::CausalityViolation {
        facts.processes.iter().for_each(|&(one, other)| builder.add(one, other, Kind::Process));
    }
    inferred.iter().for_each(|&(one, other, _)| builder.add(one, other, Kind::WriteWriteInferred));
    let kinds = Kinds::of(&[Kind::WriteRead, Kind::WriteWrite, Kind::Process, Kind::WriteWriteInferred]);
    match shortest_inferred(&builder.graph(), kinds) {
        Shortest::None => LevelResult::Ok,
        Shortest::BudgetSpent => {
            LevelResult::Undecided("the search for a shortest cycle reached its limit".to_owned())
        }
        Shortest::Cycle(steps) => {
            let reasons = reasons(&steps, &inferred);
            LevelResult::Cycle(steps, reasons)
        }
    }
}

/// The reason for each inferred edge of a cycle.
fn reasons(steps: &[(u32, Kind)], inferred: &[Inferred]) -> Vec<MissedWrite> {
    let edges = (0..steps.len()).map(|index| (steps[index], steps[(index + 1) % steps.len()].0));
    let wanted = edges.filter(|((_, kind), _)| *kind == Kind::WriteWriteInferred);
    wanted
        .filter_map(|((from, _), to)| inferred.iter().find(|edge| (edge.0, edge.1) == (from, to)))
        .map(|edge| edge.2)
        .collect()
}

/// Which of the transactions that it read from must a transaction see in a read?
#[derive(Clone, Copy, PartialEq, Eq)]
enum When {
    /// Those of earlier reads.
    Before,
    /// Those of all reads.
    Ever,
}

/// For each read, reports the writes of that key that its transaction had to see but did not read.
fn find_missed_writes(facts: &Facts, when: When, infer: &mut impl FnMut(MissedWrite, Option<u32>)) {
    let writes = |transaction: u32, key: u32| facts.writes.binary_search(&(transaction, key)).is_ok();
    let mut seen: Vec<u32> = Vec::new();
    // By key: the transactions in `seen` that wrote it. Only for transactions with many reads.
    let mut wrote: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
    for reads in facts.reads.chunk_by(|one, other| one.0 == other.0) {
        let is_long = reads.len() > 16;
        seen.clear();
        wrote.clear();
        let see = |seen: &mut Vec<u32>, wrote: &mut BTreeMap<u32, Vec<u32>>, writer: Option<u32>| {
            let Some(writer) = writer.filter(|writer| !seen.contains(writer)) else { return };
            seen.push(writer);
            if is_long {
                let first = facts.writes.partition_point(|write| write.0 < writer);
                let keys = facts.writes[first..].iter().take_while(|write| write.0 == writer);
                keys.for_each(|write| wrote.entry(write.1).or_default().push(writer));
            }
        };
        if when == When::Ever {
            reads.iter().for_each(|read| see(&mut seen, &mut wrote, read.2));
        }
        for &(reader, key, writer) in reads {
            let is_other = |&&other: &&u32| Some(other) != writer;
            if is_long {
                let seen = wrote.get(&key).into_iter().flatten().filter(is_other);
                seen.for_each(|&seen| infer(MissedWrite { reader, key, seen }, writer));
            } else {
                let seen = seen.iter().filter(is_other).filter(|&&other| writes(other, key));
                seen.for_each(|&seen| infer(MissedWrite { reader, key, seen }, writer));
            }
            if when == When::Before {
                see(&mut seen, &mut wrote, writer);
            }
        }
    }
}

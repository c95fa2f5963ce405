//! Describes cycles and other findings in words.
//!
//! ```text
//! T1 is operation 3: c0 ok {append 5 ← 1, read 6} → []
//! T2 is operation 4: c1 ok {append 6 ← 1, read 5} → []
//! T1 < T2, because T1 did not observe T2's append of 1 to key 6
//! T2 < T1, because T2 did not observe T1's append of 1 to key 5: a contradiction
//! ```
//!
//! Lists and registers provide the reasons for their own edges.

use std::fmt::Display;

use stormglass_core::history::{Operation, OperationId};

use super::analysis::Finding;
use super::anomaly::Anomaly;
use super::findings::Instance;
use super::graph::Kind;
use super::weak::{Facts, MissedWrite};

/// The maximum length of a line. Longer ones are cut, because a list may have any length.
const LONGEST_LINE: usize = 240;

/// Explains a dependency between two transactions, given the edge, its kind, and the names of both.
pub(crate) type Reason<'a> = &'a dyn Fn((u32, u32), Kind, (&str, &str)) -> Option<String>;

/// Builds a finding that calls its transactions T1, T2 … in this order.
pub(crate) fn finding<O: Display, R: Display>(
    operations: &[Operation<O, R>],
    anomaly: Anomaly,
    instance: Instance,
) -> Finding {
    let Instance { transactions, reasons, count } = instance;
    let end = |&transaction: &u32| {
        let operation = &operations[transaction as usize];
        operation.completed.unwrap_or(operation.invoked).at
    };
    let named = transactions.iter().enumerate().map(|(index, &transaction)| {
        let line = format!("T{} is operation {transaction}: {}", index + 1, operations[transaction as usize]);
        shortened(line)
    });
    Finding {
        anomaly,
        count,
        named: named.collect(),
        reasons: reasons.into_iter().map(shortened).collect(),
        at: transactions.iter().map(end).max(),
        transactions: transactions.into_iter().map(|transaction| OperationId(transaction as usize)).collect(),
    }
}

fn shortened(line: String) -> String {
    match line.char_indices().nth(LONGEST_LINE) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}

/// Explains a cycle, edge by edge.
pub(crate) fn cycle<O, R>(
    operations: &[Operation<O, R>],
    steps: &[(u32, Kind)],
    reason: Reason<'_>,
) -> Instance {
    let steps = rotated(steps);
    let count = steps.len();
    let reasons = (0..count).map(|index| {
        let next = (index + 1) % count;
        let edge = (steps[index].0, steps[next].0);
        let (first, second) = (format!("T{}", index + 1), format!("T{}", next + 1));
        let why = because(operations, edge, steps[index].1, (&first, &second), reason);
        let end = if next == 0 { ": a contradiction" } else { "" };
        format!("{first} < {second}, because {why}{end}")
    });
    Instance { reasons: reasons.collect(), transactions: steps.iter().map(|step| step.0).collect(), count: 1 }
}

/// Explains a cycle in the order of commits. Some edges follow from writes that a reader missed. These readers come
/// last.
pub(crate) fn commits<O, R>(
    operations: &[Operation<O, R>],
    (steps, missed_write): (&[(u32, Kind)], &[MissedWrite]),
    facts: &Facts,
    reason: Reason<'_>,
) -> Instance {
    let with_readers = |edge: (u32, u32), kind: Kind, names: (&str, &str)| {
        if kind != Kind::WriteWriteInferred {
            return reason(edge, kind, names);
        }
        let MissedWrite { reader, key, .. } =
            missed_write.iter().find(|missed_write| missed_write.seen == edge.0)?;
        let (first, second) = names;
        let key = facts.keys[*key as usize];
        Some(format!(
            "both wrote key {key}, and operation {reader}, which had to see {first}, read it from {second}"
        ))
    };
    let mut instance = cycle(operations, steps, &with_readers);
    for missed_write in missed_write {
        if !instance.transactions.contains(&missed_write.reader) {
            instance.transactions.push(missed_write.reader);
        }
    }
    instance
}

/// Explains a reader that had to see a write, but read the initial version.
pub(crate) fn missed(anomaly: Anomaly, missed: &MissedWrite, facts: &Facts) -> Instance {
    let why = match anomaly {
        Anomaly::NonMonotonicView => "T2 observed T1 in an earlier read",
        Anomaly::FracturedRead => "T2 observed T1 in another read",
        _ => "T1 comes before T2 by reads and the order of processes",
    };
    let key = facts.keys[missed.key as usize];
    let reasons =
        vec![why.to_owned(), format!("T1 wrote key {key}, but T2 read its initial version: a contradiction")];
    Instance { transactions: vec![missed.seen, missed.reader], reasons, count: 1 }
}

/// Rotates the cycle: it starts with the earliest transaction and, if possible, ends with an rw edge.
fn rotated(steps: &[(u32, Kind)]) -> Vec<(u32, Kind)> {
    let count = steps.len();
    let start = (0..count).min_by_key(|&start| {
        let last = steps[(start + count - 1) % count].1;
        (!last.is_read_write(), steps[start].0)
    });
    let start = start.unwrap_or(0);
    (start..start + count).map(|index| steps[index % count]).collect()
}

fn because<O, R>(
    operations: &[Operation<O, R>],
    edge: (u32, u32),
    kind: Kind,
    names: (&str, &str),
    reason: Reason<'_>,
) -> String {
    let (first, second) = names;
    let (from, to) = (&operations[edge.0 as usize], &operations[edge.1 as usize]);
    match (kind, from.completed) {
        (Kind::Process, _) => format!("{} ran {first} before {second}", from.process),
        (Kind::Realtime, Some(completed)) => {
            let before = to.invoked.at.since(completed.at);
            format!("{first} completed {before} before {second} was invoked")
        }
        // This fallback is always true. A test checks that it is never needed.
        _ => reason(edge, kind, names).unwrap_or_else(|| "of what they read and wrote".to_owned()),
    }
}

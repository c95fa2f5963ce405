//! Logs in the style of Kafka: clients agree on the offsets of messages, and consumers miss none of them.
//!
//! Offsets may have gaps. A message need not be visible at once, so it is lost only if a later one was polled.

use std::collections::BTreeMap;
use std::ops::Bound::Excluded;

use stormglass_core::history::{History, Operation, Outcome};
use stormglass_core::id::ProcessId;
use stormglass_core::op::log::{LogOp, LogRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, verdict};

type LogOperation = Operation<LogOp, LogRet>;

/// What is known about one offset of a log.
struct Entry {
    message: u64,
    /// The first operation that showed it.
    witness: usize,
    is_polled: bool,
}

/// The entries of all logs, by key and offset.
type Entries = BTreeMap<(u64, u64), Entry>;

/// Checks that each offset has one message and each message one offset, that polls return only messages that were sent, that the
/// offsets of each process grow, and that polls neither skip nor lose a message.
pub fn consistent_logs(history: &History<LogOp, LogRet>) -> Verdict {
    let operations = history.operations();
    let mut sends = BTreeMap::new();
    for one in operations.iter().filter(|one| !matches!(one.outcome, Outcome::Fail(_))) {
        if let LogOp::Send { key, message } = one.op
            && sends.insert((key, message), None).is_some()
        {
            let reason = format!(
                "{message} is sent to key {key} more than once, so a poll does not identify its send"
            );
            return Verdict::unknown("logs", reason);
        }
    }
    let mut findings = Vec::new();
    let entries = entries(operations, sends, &mut findings);
    check_progress(operations, &entries, &mut findings);
    let lost = lost(operations, &entries);
    let is_unknown_poll = |one: &LogOperation| one.op == LogOp::Poll && one.outcome.ok().is_none();
    let mut unknown = None;
    if !entries.values().any(|entry| entry.is_polled) {
        unknown = Some("no poll returned a message".to_owned());
    } else if !lost.is_empty() && operations.iter().any(is_unknown_poll) {
        unknown =
            Some(format!("{} messages were never polled, unless by a poll that did not succeed", lost.len()));
    } else {
        findings.extend(lost);
    }
    verdict("logs", findings, unknown)
}

/// The key, offset and message of everything that an operation shows.
fn shown(one: &LogOperation) -> Vec<(u64, u64, u64)> {
    match (one.op, one.outcome.ok()) {
        (LogOp::Send { key, message }, Some(LogRet::Offset(offset))) => vec![(key, *offset, message)],
        (_, Some(LogRet::Messages(messages))) => messages.clone(),
        _ => Vec::new(),
    }
}

fn finding(operations: &[LogOperation], key: u64, summary: String, by: [usize; 2]) -> Finding {
    let at = by.iter().filter_map(|&index| operations[index].completed).max();
    let others = (by[0] != by[1]).then_some(by[1]);
    Finding::new(summary).about(format!("key {key}")).at(at).by([by[0]].into_iter().chain(others))
}

/// Collects the entries, and reports contradictions. `offsets` has a place for the offset of each key and message that was sent.
fn entries(
    operations: &[LogOperation],
    mut offsets: BTreeMap<(u64, u64), Option<(u64, usize)>>,
    findings: &mut Vec<Finding>,
) -> Entries {
    let mut entries = Entries::new();
    for (index, one) in operations.iter().enumerate() {
        for (key, offset, message) in shown(one) {
            let mut report =
                |summary, other| findings.push(finding(operations, key, summary, [other, index]));
            let entry =
                entries.entry((key, offset)).or_insert(Entry { message, witness: index, is_polled: false });
            entry.is_polled |= one.op == LogOp::Poll;
            if entry.message != message {
                report(
                    format!("offset {offset} has two messages: {} and {message}", entry.message),
                    entry.witness,
                );
            }
            match offsets.get_mut(&(key, message)).map(|first| *first.get_or_insert((offset, index))) {
                None => report(
                    format!("{} polled {message}, whose send failed or never began", one.client),
                    index,
                ),
                Some((first, other)) if first != offset => {
                    report(format!("the message {message} has two offsets: {first} and {offset}"), other);
                }
                Some(_) => {}
            }
        }
    }
    entries
}

/// Reports offsets of a process that do not grow, and polls that skip an entry.
fn check_progress(operations: &[LogOperation], entries: &Entries, findings: &mut Vec<Finding>) {
    // By process and key: the last offset and its operation.
    type Positions = SortedMap<ProcessId, SortedMap<u64, (u64, usize)>>;
    let (mut sent, mut polled) = (Positions::new(), Positions::new());
    for (index, one) in operations.iter().enumerate() {
        let is_send = matches!(one.op, LogOp::Send { .. });
        // A poll that did not succeed may have moved the consumer.
        if one.op == LogOp::Assign || (!is_send && one.outcome.ok().is_none()) {
            polled.remove(&one.process);
        }
        let (positions, verb) = if is_send { (&mut sent, "sent to") } else { (&mut polled, "polled") };
        for (key, offset, _) in shown(one) {
            let Some((last, other)) = positions.entry(one.process).or_default().insert(key, (offset, index))
            else {
                continue;
            };
            let step = format!("{} {verb} offset {offset} after offset {last}", one.client);
            if offset <= last {
                findings.push(finding(operations, key, step, [other, index]));
            } else if !is_send
                && let Some(((_, skipped), _)) =
                    entries.range((Excluded((key, last)), Excluded((key, offset)))).next()
            {
                findings.push(finding(
                    operations,
                    key,
                    format!("{step}, and skipped offset {skipped}"),
                    [other, index],
                ));
            }
        }
    }
}

/// The entries that no poll returned, although one returned a later entry of their log.
fn lost(operations: &[LogOperation], entries: &Entries) -> Vec<Finding> {
    let (mut findings, mut later) = (Vec::new(), None);
    for (&(key, offset), entry) in entries.iter().rev() {
        if entry.is_polled {
            later = Some((key, offset, entry.witness));
        } else if let Some((_, polled, witness)) = later.filter(|&(of, ..)| of == key) {
            let message = entry.message;
            let summary = format!(
                "{message} at offset {offset} was lost: no poll returned it, but one returned offset {polled}"
            );
            findings.push(finding(operations, key, summary, [entry.witness, witness]));
        }
    }
    findings
}

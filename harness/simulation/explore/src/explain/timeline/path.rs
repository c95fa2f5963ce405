//! Finds the records that led to a violation: the events that show it, and their causes.

use std::cmp::Reverse;

use stormglass_core::history::OperationId;
use stormglass_core::sorted::SortedSet;
use stormglass_core::trace::{Kind, Record};
use stormglass_core::verdict::Violation;

use super::{TracedRun, wording};
use crate::names::PANIC;

/// Follow causes over at most this many messages. Earlier events explain little.
const HOPS: usize = 4;
/// Events that occur more often than this are not rare.
const RARE: usize = 4;

/// An assertion may be about any earlier message, so a panic shows all of them if there are at most this many.
const FEW_MESSAGES: usize = 12;

/// Indices of records in the trace.
pub(super) struct Path {
    /// The events that show the violation, or the step that panicked with its events.
    pub(super) shown: SortedSet<usize>,
    /// Their direct causes, with all events of these steps.
    pub(super) causes: SortedSet<usize>,
}

impl Path {
    /// Finds the path of a violation. `parents` are those of the trace.
    pub(super) fn of(violation: &Violation, run: &TracedRun<'_>, parents: &[Option<usize>]) -> Path {
        let records = run.events;
        let shown: SortedSet<usize> = match violation.operations.is_empty() {
            true => shown(violation, records, parents),
            false => SortedSet::new(),
        };
        let mut causes = SortedSet::new();
        for start in shown.iter().copied().chain(last_answer(violation, run)) {
            causes.extend(chain(start, HOPS, records, parents));
        }
        let messages = (0..records.len()).filter(|&index| records[index].kind == Kind::Deliver);
        if violation.check == PANIC && messages.clone().count() <= FEW_MESSAGES {
            causes.extend(messages);
        }
        let is_on_path = |index: &usize| {
            records[*index].kind == Kind::Event
                && parents[*index].is_some_and(|parent| causes.contains(&parent))
        };
        let events: Vec<usize> = (0..records.len()).filter(is_on_path).collect();
        causes.extend(events);
        Path { shown, causes }
    }
}

/// A record and its causes, over at most this many messages.
pub(super) fn chain(start: usize, most: usize, records: &[Record], parents: &[Option<usize>]) -> Vec<usize> {
    let (mut chain, mut index, mut hops) = (Vec::new(), start, 0);
    loop {
        chain.push(index);
        hops += usize::from(records[index].kind == Kind::Deliver);
        // Timers, operations and starts of nodes have no earlier cause of interest.
        let begins = matches!(records[index].kind, Kind::Timer | Kind::Invoke | Kind::Start);
        match parents[index] {
            Some(parent) if !begins && hops <= most => index = parent,
            _ => return chain,
        }
    }
}

/// The completion of the last conflicting operation.
fn last_answer(violation: &Violation, run: &TracedRun<'_>) -> Option<usize> {
    let completed = |&&id: &&OperationId| run.outline.operation(id).completed.map(|moment| moment.at);
    answer(*violation.operations.iter().max_by_key(completed)?, run)
}

/// The completion of an operation.
pub(super) fn answer(id: OperationId, run: &TracedRun<'_>) -> Option<usize> {
    let (records, last) = (run.events, run.outline.operation(id));
    let at = last.completed?.at;
    let is_answer =
        |record: &Record| record.kind == Kind::Complete && record.address == Some(last.client.into());
    let from = records.partition_point(|record| record.at < at);
    (from..records.len())
        .take_while(|&index| records[index].at == at)
        .find(|&index| is_answer(&records[index]))
}

/// The event at which a monitor reported the violation, and earlier equal events, such as two nodes that became leader
/// of one term.
fn shown(violation: &Violation, records: &[Record], parents: &[Option<usize>]) -> SortedSet<usize> {
    if violation.check == PANIC {
        let is_step = |record: &Record| {
            matches!(record.kind, Kind::Deliver | Kind::Timer | Kind::Sync | Kind::Start | Kind::Invoke)
        };
        let Some(step) = records.iter().rposition(is_step) else { return SortedSet::new() };
        let events = (step..records.len()).filter(|&index| records[index].kind == Kind::Event);
        return events.filter(|&index| parents[index] == Some(step)).chain([step]).collect();
    }
    let Some(at) = violation.at else { return SortedSet::new() };
    let named = tokens(&violation.summary);
    let from = records.partition_point(|record| record.at < at);
    let until = records.partition_point(|record| record.at <= at);
    let events = (from..until).filter(|&index| matches!(records[index].kind, Kind::Event | Kind::Crash));
    // Choose the event at that moment that shares the most names and numbers with the summary, then the most words.
    // Among equal ones, choose the first event of the last step.
    let similarity = |index: usize| {
        let words = words(&records[index]);
        let same = words.split(' ').filter(|word| word.len() > 3 && violation.summary.contains(word));
        let same: SortedSet<&str> = same.collect();
        (
            tokens(&words).iter().filter(|token| named.contains(token)).count(),
            same.len(),
            parents[index],
            Reverse(index),
        )
    };
    let Some(last) = events.max_by_key(|&index| similarity(index)) else { return SortedSet::new() };
    let same =
        |index: &usize| records[*index].kind == Kind::Event && records[*index].text == records[last].text;
    let equal: SortedSet<usize> = (0..last).filter(same).chain([last]).collect();
    let is_first_boot =
        |index: &usize| parents[*index].is_none_or(|parent| records[parent].kind == Kind::Start);
    if equal.len() > RARE || equal.iter().any(is_first_boot) { SortedSet::from([last]) } else { equal }
}

/// The text of an event with the name of its node.
pub(super) fn words(record: &Record) -> String {
    let address = record.address.map(|address| address.to_string()).unwrap_or_default();
    format!("{address} {}", wording::event(&record.text))
}

/// The names and numbers in a text: all words with digits.
pub(super) fn tokens(text: &str) -> SortedSet<String> {
    let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '.');
    let words = words.map(|word| word.trim_matches('.'));
    words.filter(|word| word.contains(|letter: char| letter.is_ascii_digit())).map(str::to_owned).collect()
}

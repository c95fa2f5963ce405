//! Sorts events by their times.
//!
//! Operations that touch at one time are concurrent, unless they belong to one process.

use std::collections::BTreeMap;

use super::Mark;
use crate::event::Kind;
use crate::parse_error::ParseError;

/// The events in the order of their times.
pub(super) struct ByTimes {
    /// Each process has one operation at a time.
    pub(super) strict: Vec<Mark>,
    /// Present if `strict` had to choose an order for equal times. Here those operations overlap, even within a process.
    pub(super) relaxed: Option<Vec<Mark>>,
}

/// # Errors
/// If a time is missing, an operation ends before it begins, or two operations of one process overlap.
pub(super) fn sort(marks: &[Mark]) -> Result<ByTimes, ParseError> {
    let mut marks = by_process(marks)?;
    // The sort is stable, so each process keeps its order.
    marks.sort_by_key(|mark| mark.time);
    let (mut strict, mut relaxed, mut has_chosen) = (Vec::new(), Vec::new(), false);
    for equal in marks.chunk_by(|one, other| one.time == other.time) {
        let (mut first, mut middle, mut last, mut chains) = (Vec::new(), Vec::new(), Vec::new(), 0);
        for mut own in equal.chunk_by(|one, other| one.thread == other.thread) {
            if let [invocation @ Mark { kind: Kind::Invoke, .. }, rest @ ..] = own {
                first.push(*invocation);
                own = rest;
            }
            if let Some((completion, rest)) = own.split_last().filter(|(mark, _)| mark.kind != Kind::Invoke) {
                last.push(*completion);
                own = rest;
            }
            chains += usize::from(!own.is_empty());
            middle.extend_from_slice(own);
        }
        strict.extend(first.iter().chain(&middle).chain(&last));
        if chains > 1 {
            has_chosen = true;
            middle.sort_by_key(|mark| mark.kind != Kind::Invoke);
        }
        relaxed.extend(first.iter().chain(&middle).chain(&last));
    }
    Ok(ByTimes { strict, relaxed: has_chosen.then_some(relaxed) })
}

/// The events of one process after another, each process in the order of its times. All have a time.
fn by_process(marks: &[Mark]) -> Result<Vec<Mark>, ParseError> {
    let mut operations: BTreeMap<usize, (Mark, Option<Mark>)> = BTreeMap::new();
    for &mark in marks {
        if mark.time.is_none() && matches!(mark.kind, Kind::Invoke | Kind::Ok) {
            return Err(error(
                &mark,
                "an event without a time",
                "a time, because the times order this history",
            ));
        }
        operations
            .entry(mark.operation)
            .and_modify(|(_, completion)| *completion = Some(mark))
            .or_insert((mark, None));
    }
    let mut operations: Vec<(Mark, Option<Mark>)> = operations.into_values().collect();
    let end = |completion: &Option<Mark>| {
        completion.filter(|mark| mark.kind == Kind::Ok).and_then(|mark| mark.time)
    };
    // Of two operations that begin at the same time, one that takes time is the later one.
    operations.sort_by_key(|(invocation, completion)| {
        (invocation.thread, invocation.time, end(completion) > invocation.time)
    });
    let mut sorted = Vec::with_capacity(marks.len());
    for (index, &(invocation, completion)) in operations.iter().enumerate() {
        sorted.push(invocation);
        let Some(mut completion) = completion else { continue };
        let next =
            operations.get(index + 1).map(|(next, _)| next).filter(|next| next.thread == invocation.thread);
        if completion.kind != Kind::Ok {
            // Its end tells nothing about when the operation took effect.
            let time = completion.time.max(invocation.time);
            completion.time = next.map_or(time, |next| time.min(next.time));
        } else if completion.time < invocation.time {
            let expected = format!("a time after its invocation in line {}", invocation.position.line);
            return Err(error(&completion, "an operation that ends before it begins", &expected));
        } else if let Some(next) = next.filter(|next| next.time < completion.time) {
            let found = format!(
                "an operation whose times overlap with that of the same process in line {}",
                invocation.position.line
            );
            return Err(error(next, &found, "a process of its own for each concurrent client"));
        }
        sorted.push(completion);
    }
    Ok(sorted)
}

fn error(mark: &Mark, found: &str, expected: &str) -> ParseError {
    ParseError { position: mark.position, found: found.to_owned(), expected: expected.to_owned() }
}

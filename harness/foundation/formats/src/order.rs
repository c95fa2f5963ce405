//! Decides in which order the events of a file happened: in that of the file, or in that of their times.
//!
//! | the file | what counts |
//! |---|---|
//! | has one record per operation | the times |
//! | has no times, or times that never go back | the file |
//! | joins the logs of clients one after another, or never has two open operations | the times |
//! | has other times that go back | the file; the order of the times is a [`Doubt`] |

mod times;

use std::collections::BTreeMap;

use crate::assumptions::Assumptions;
use crate::event::Kind;
use crate::parse_error::{ParseError, Position};
use crate::stamp::Clock;

use times::ByTimes;

/// What orders the events of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Order {
    /// An event happened before those that follow it in the file.
    File,
    /// An event happened before those with a later time.
    Times,
}

/// Why the events may also have happened in another order. A verdict is certain only if it holds for both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Doubt {
    /// The order of the file contradicts the times. The other order is that of the times.
    Contradiction,
    /// Several processes complete one operation and invoke the next at the same time, so their order is unknown. In the other
    /// order these operations overlap. It allows more, so it matters only after a violation.
    EqualTimes,
}

/// An event, reduced to what orders it.
#[derive(Clone, Copy)]
pub(crate) struct Mark {
    pub(crate) operation: usize,
    /// The number of its process, from 0.
    pub(crate) thread: usize,
    pub(crate) kind: Kind,
    pub(crate) time: Option<i128>,
    pub(crate) index: Option<i128>,
    pub(crate) position: Position,
}

/// The events in the order in which they happened.
pub(crate) struct Ordered {
    pub(crate) marks: Vec<Mark>,
    pub(crate) other: Option<(Doubt, Vec<Mark>)>,
}

impl From<Vec<Mark>> for Ordered {
    fn from(marks: Vec<Mark>) -> Ordered {
        Ordered { marks, other: None }
    }
}

impl From<ByTimes> for Ordered {
    fn from(ByTimes { strict, relaxed }: ByTimes) -> Ordered {
        Ordered { marks: strict, other: relaxed.map(|marks| (Doubt::EqualTimes, marks)) }
    }
}

/// Whether all invocations and `ok` completions have a time.
pub(crate) fn are_timed(marks: &[Mark]) -> bool {
    marks.iter().all(|mark| mark.time.is_some() || matches!(mark.kind, Kind::Fail | Kind::Info))
}

/// The order of the times.
pub(crate) fn by_times(marks: &[Mark]) -> Result<Ordered, ParseError> {
    times::sort(marks).map(Ordered::from)
}

/// The order that the file most likely means. `is_log`: one writer took the times when it wrote the lines, so lines that are
/// slightly out of order are no reason for doubt.
pub(crate) fn detect(
    mut marks: Vec<Mark>,
    is_log: bool,
    clock: &Clock,
    assumed: &mut Assumptions,
) -> Result<Ordered, ParseError> {
    if let Some(error) = falling_index(&marks, |_| 0) {
        falling_index(&marks, |mark| mark.thread).map_or(Ok(()), Err)?;
        if are_timed(&marks) {
            assumed.add("the indexes of events go back, and are ignored");
        } else {
            marks.sort_by_key(|mark| mark.index);
            if marks[0].index.is_none() || falling_index(&marks, |_| 0).is_some() {
                return Err(error);
            }
            assumed.add("the indexes of events go back; their order counts, not that of the file");
        }
    }
    let steps = steps_back(&marks);
    let Some(&(first, _)) = steps.first() else { return Ok(marks.into()) };
    let line = marks[first].position.line;
    let sorted = times::sort(&marks);
    if is_joined(&marks, &steps) {
        assumed.add(format!("logs are joined one after another, first in line {line}; the times count, not the order of the file"));
        return sorted.map(Ordered::from);
    }
    let has_moved_operation = moved_operation(&marks);
    let is_serial = marks.chunks(2).all(|pair| pair[0].operation == pair[pair.len() - 1].operation);
    let other = match sorted {
        Ok(sorted) if is_serial && !has_moved_operation => {
            assumed.add(format!("both events of each operation are written together, and times go back in line {line}; the times count"));
            return Ok(sorted.into());
        }
        Ok(_) if is_log && !has_moved_operation => None,
        Ok(ByTimes { strict, relaxed }) => Some((Doubt::Contradiction, relaxed.unwrap_or(strict))),
        Err(error) if has_moved_operation => return Err(error),
        Err(_) => None,
    };
    let most = clock.duration(steps.iter().map(|&(_, by)| by).max().unwrap_or_default());
    assumed.add(format!(
        "event times out of order: {}, by up to {most}; the order of the file counts",
        steps.len()
    ));
    Ok(Ordered { marks, other })
}

/// An order for a file that has only completions: each operation begins as early as its process allows.
pub(crate) fn without_invocations(marks: &[Mark]) -> Ordered {
    let mut after: Vec<Option<Mark>> = vec![None; marks.len()];
    let (mut ordered, mut last) = (Vec::new(), BTreeMap::new());
    for &mark in marks.iter().filter(|mark| mark.kind == Kind::Invoke) {
        match last.insert(mark.thread, mark.operation) {
            Some(previous) => after[previous] = Some(mark),
            None => ordered.push(mark),
        }
    }
    for &mark in marks.iter().filter(|mark| mark.kind != Kind::Invoke) {
        ordered.push(mark);
        ordered.extend(after[mark.operation]);
    }
    ordered.into()
}

/// The error for the first index that is not above the previous one of its group.
fn falling_index(marks: &[Mark], group: impl Fn(&Mark) -> usize) -> Option<ParseError> {
    let mut previous = BTreeMap::new();
    marks.iter().find_map(|mark| {
        let index = mark.index?;
        let (last, position) =
            previous.insert(group(mark), (index, mark.position)).filter(|&(last, _)| index <= last)?;
        let expected = format!("an index above {last}, which is at {position}");
        Some(ParseError { position: mark.position, found: format!("index {index}"), expected })
    })
}

/// The events that are earlier than one before them, and by how much.
fn steps_back(marks: &[Mark]) -> Vec<(usize, i128)> {
    let mut latest = i128::MIN;
    let steps = marks.iter().enumerate().filter_map(|(index, mark)| {
        let time = mark.time?;
        latest = latest.max(time);
        (time < latest).then(|| (index, latest.saturating_sub(time)))
    });
    steps.collect()
}

/// Whether time goes back at a place where all earlier processes have ended.
fn is_joined(marks: &[Mark], steps: &[(usize, i128)]) -> bool {
    let ends: BTreeMap<usize, usize> =
        marks.iter().enumerate().map(|(index, mark)| (mark.thread, index)).collect();
    let mut reach = 0;
    marks.iter().enumerate().any(|(index, mark)| {
        let is_border = index > reach;
        reach = reach.max(ends[&mark.thread]);
        is_border && steps.binary_search_by_key(&index, |&(index, _)| index).is_ok()
    })
}

/// Whether a process invokes an operation earlier than its previous one. A late writer cannot cause this.
fn moved_operation(marks: &[Mark]) -> bool {
    let mut previous = BTreeMap::new();
    let mut invocations = marks.iter().filter(|mark| mark.kind == Kind::Invoke);
    invocations.any(|mark| {
        mark.time.is_some_and(|time| previous.insert(mark.thread, time).is_some_and(|last| time < last))
    })
}

//! Selects the lines of programs' logs that a timeline shows.
//!
//! Programs repeat most of what they log, at every boot or all the time. So the rarest lines are shown, and among equally rare ones
//! the latest.

use std::cmp::Reverse;

use stormglass_core::id::Address;
use stormglass_core::numbered::{sort_by, sort_by_key};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::shape::shape_of;
use crate::report::Line;

/// The largest number of lines.
const LINES: usize = 12;
/// A longer line keeps its start and its end, where errors often have their reason.
const WIDTH: usize = 160;
const START: usize = 110;

/// A line that a program has logged.
pub(super) struct Output<'r> {
    pub(super) at: Time,
    pub(super) host: Address,
    pub(super) text: &'r str,
}

/// Adds lines from the time that a timeline covers, or from before its only moment.
pub(super) fn add_to(timeline: &mut Vec<Line>, output: &[Output<'_>], first_fault: Option<Time>) {
    let Some(until) = timeline.last().map(|line| line.at) else { return };
    let first_conflict = timeline.iter().find(|line| line.conflicting).map(|line| line.at);
    let from =
        first_fault.into_iter().chain(first_conflict).filter(|&at| at < until).min().unwrap_or(Time::ZERO);
    let earlier =
        output.iter().take_while(|line| line.at <= until).filter(|line| !line.text.trim().is_empty());
    let shaped: Vec<(String, &Output<'_>)> = earlier.map(|line| (shape_of(line.text), line)).collect();
    let (mut counts, mut last_lines) = (SortedMap::<&str, usize>::new(), SortedMap::new());
    for (index, (shape, line)) in shaped.iter().enumerate() {
        *counts.entry(shape).or_default() += 1;
        last_lines.extend((line.at >= from).then_some(((&shape[..], line.host), index)));
    }
    let mut ranked: Vec<_> =
        last_lines.into_iter().map(|((shape, _), last)| (counts[shape], Reverse(last))).collect();
    sort_by(&mut ranked, Ord::cmp);
    let mut chosen: Vec<usize> = ranked.into_iter().take(LINES).map(|(_, Reverse(last))| last).collect();
    chosen.sort_unstable();
    let lines = chosen.into_iter().map(|index| {
        let Output { at, host, text } = shaped[index].1;
        Line { at: *at, text: format!("{host}  | {}", shortened(text)), conflicting: false }
    });
    // A line comes before what follows from it at the same moment.
    timeline.splice(..0, lines);
    sort_by_key(timeline, |line| line.at);
}

fn shortened(text: &str) -> String {
    let letters: Vec<char> = text.trim_end().chars().collect();
    match letters.len().checked_sub(WIDTH) {
        Some(surplus @ 1..) => {
            letters[..START].iter().chain(&['…']).chain(&letters[START + surplus + 1..]).collect()
        }
        _ => letters.into_iter().collect(),
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::NodeId;

    use super::*;

    #[test]
    fn rare_and_recent_lines_are_merged_in_order_of_time() {
        let at = Time::from_nanos;
        let words: Vec<String> = (b'a'..=b'l').map(|letter| format!("rare {}", char::from(letter))).collect();
        let mut texts = vec!["before the fault", "early"];
        texts.extend(words.iter().map(String::as_str).chain(["tick 1", "tick 2", "after the violation"]));
        let output =
            (1..).zip(texts).map(|(time, text)| Output { at: at(time), host: NodeId(1).into(), text });
        let line = |time, text: &str| Line { at: at(time), text: text.to_owned(), conflicting: false };
        let mut timeline = vec![line(2, "fault"), line(16, "violation")];
        add_to(&mut timeline, &output.collect::<Vec<_>>(), Some(at(2)));
        let shown: Vec<&str> = timeline.iter().map(|line| line.text.trim_start_matches("n1  | ")).collect();
        let expected = ["fault"].into_iter().chain(words.iter().map(String::as_str)).chain(["violation"]);
        assert_eq!(shown, expected.collect::<Vec<_>>());
    }

    #[test]
    fn a_long_line_keeps_its_end() {
        let short = shortened(&format!("{}the reason", "é".repeat(500)));
        assert_eq!((short.chars().count(), short.ends_with("the reason")), (WIDTH, true));
    }
}

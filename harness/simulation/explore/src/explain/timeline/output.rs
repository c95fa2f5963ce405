//! Selects the lines of programs' logs that a timeline shows.
//!
//! Programs repeat most of what they log, at every boot or all the time. A line counts for more if no passing run has its like, if its
//! words tell of a loss or an error, and if its host has a part in the violation.

use stormglass_core::id::Address;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Record;
use stormglass_core::verdict::Violation;
use stormglass_plan::secrets;
use stormglass_subject::log_lines;

use super::item::{Item, Subject};
use super::{TracedRun, UNEQUALLED, kind_of, triggers};
use crate::identity::accused;

/// The largest number of lines.
const LINES: usize = 10;
/// So many lines are shown even if all are routine.
const FEWEST: usize = 2;
/// The weight of a line that is never shown.
const NEVER: i32 = -100;
/// A longer line keeps its start and its end, where errors often have their reason.
const WIDTH: usize = 160;
const START: usize = 110;
/// Each line makes those of its host within this time count for less.
const BURST: Duration = Duration::from_millis(20);

struct Candidate<'r> {
    index: usize,
    record: &'r Record,
    text: &'r str,
    kind: String,
    weight: i32,
}

/// Adds lines from the time that a timeline covers, or from before its only moment, until it has `most`.
pub(super) fn add_to(
    timeline: &mut Vec<Item>,
    output: &[(&Record, &str)],
    violation: &Violation,
    run: &TracedRun<'_>,
    most: usize,
) {
    let Some(until) = timeline.last().map(|line| line.at) else { return };
    let firsts = [|it: &&Item| it.subject == Subject::Fault, |it: &&Item| it.conflicting]
        .map(|is| timeline.iter().find(is));
    let from =
        firsts.into_iter().flatten().map(|line| line.at).filter(|&at| at < until).min().unwrap_or(Time::ZERO);
    let calm_until = firsts[0].map_or(from, |fault| fault.at);
    let output = &output[..output.partition_point(|(record, _)| record.at <= until)];
    let faults = Vec::from_iter(timeline.iter().filter(|it| it.subject == Subject::Fault).map(|it| it.at));
    let mut lines = triggers::lines(output, &faults, run);
    let cause = output.iter().rposition(|(_, text)| run.details.log_line.as_deref() == Some(text));
    lines.extend(cause.map(|index| (index, "")));
    let earlier = output.iter().enumerate().filter(|(_, (_, text))| !text.trim().is_empty());
    let mut candidates: Vec<Candidate<'_>> = earlier
        .map(|(index, &(record, text))| Candidate { index, record, text, kind: kind_of(record), weight: 0 })
        .collect();
    let mut counts = SortedMap::<(Option<Address>, String), (u32, bool)>::new();
    for candidate in &candidates {
        let (count, is_old) = counts.entry((candidate.record.address, candidate.kind.clone())).or_default();
        (*count, *is_old) = (*count + 1, *is_old || candidate.record.at < calm_until);
    }
    candidates.retain(|candidate| candidate.record.at >= from);
    let shown = timeline.iter().filter(|item| item.conflicting).flat_map(|item| item.subject.hosts());
    let involved: Vec<_> = shown.filter_map(|host| host.node()).chain(accused(violation)).collect();
    for candidate in &mut candidates {
        let is_involved =
            candidate.record.address.and_then(Address::node).is_some_and(|node| involved.contains(&node));
        let ((count, is_old), rarity) =
            (counts[&(candidate.record.address, candidate.kind.clone())], run.rarity(candidate.record));
        let rarity = match rarity {
            [_, true] if !is_old => 5,
            _ if is_old || run.contrast.with_faults.is_some() => -4,
            [is_new, _] => 2 * i32::from(is_new),
        };
        candidate.weight =
            2 + rarity + 2 * i32::from(is_involved) + log_lines::weight(candidate.text).unwrap_or(NEVER)
                - count.ilog2().min(6) as i32 / 2;
    }
    let kinds = Vec::from_iter(lines.iter().map(|&(index, _)| kind_of(output[index].0)));
    candidates.retain(|candidate| !kinds.contains(&candidate.kind));
    let room = most.saturating_sub(timeline.len()).min(LINES).saturating_sub(lines.len());
    lines.extend(choose(candidates, room).iter().map(|line| (line.index, "")));
    sort_by_key(&mut lines, |&(index, mark)| (index, mark.is_empty()));
    lines.dedup_by_key(|(index, _)| *index);
    let lines = lines.into_iter().filter_map(|(index, mark)| {
        let (record, text) = output[index];
        let is_new = counts.get(&(record.address, kind_of(record))).is_some_and(|(_, is_old)| !is_old);
        let mark = if mark.is_empty() && run.rarity(record)[1] && is_new { UNEQUALLED } else { mark };
        Some(Item::new(record.at, Subject::Output(record.address?), shortened(text) + mark))
    });
    // A line comes before what follows from it at the same moment.
    timeline.splice(..0, lines);
    sort_by_key(timeline, |line| line.at);
}

/// The heaviest lines, one of each kind. Of equally heavy ones, the first is taken, which may have caused the others.
fn choose(mut candidates: Vec<Candidate<'_>>, count: usize) -> Vec<Candidate<'_>> {
    let mut chosen = Vec::new();
    while chosen.len() < count
        && let Some(best) = (0..candidates.len()).rev().max_by_key(|&index| candidates[index].weight)
        && candidates[best].weight > if chosen.len() < FEWEST { NEVER / 2 } else { 1 }
    {
        let line = candidates.remove(best);
        for other in &mut candidates {
            let distance = other.record.at.since(line.record.at).max(line.record.at.since(other.record.at));
            match other.kind == line.kind {
                true => other.weight = NEVER,
                false => {
                    other.weight -=
                        i32::from(other.record.address == line.record.address && distance <= BURST);
                }
            }
        }
        chosen.push(line);
    }
    chosen
}

fn shortened(text: &str) -> String {
    let letters: Vec<char> = secrets::masked(text).trim_end().chars().collect();
    match letters.len().checked_sub(WIDTH) {
        Some(surplus @ 1..) => {
            letters[..START].iter().chain(&['…']).chain(&letters[START + surplus + 1..]).collect()
        }
        _ => letters.into_iter().collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_line_keeps_its_end() {
        let short = shortened(&format!("{}the reason", "é".repeat(500)));
        assert_eq!((short.chars().count(), short.ends_with("the reason")), (WIDTH, true));
    }
}

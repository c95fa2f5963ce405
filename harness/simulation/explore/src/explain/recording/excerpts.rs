//! Chooses the times of a long run whose messages its page shows.

use stormglass_core::numbered::{sort_by, sort_by_key};
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::Time;
use stormglass_core::trace::{Details, Kind, Record};
use stormglass_plan::engine::InjectedFault;
use stormglass_subject::ClientHistory;

use super::survey::Survey;
use super::{Recording, Span};
use crate::explain::incident::Marks;
use crate::report::Report;

/// The steps in all excerpts together, unless they need more than [`MAX_BYTES`].
const STEPS: u64 = 20_000;
/// The room of events and operations in a page.
const MAX_BYTES: u64 = 2_500_000;
/// The size of an event and of an operation in a page, without their texts.
const EVENT_BYTES: usize = 24;
const OPERATION_BYTES: usize = 80;
/// How often shorter excerpts are tried. Each attempt repeats the run.
const ATTEMPTS: usize = 3;
/// The most excerpts around the violation, and around faults and milestones.
const OF_VIOLATION: usize = 4;
const OTHERS: usize = 20;
/// The most bytes of one message, and the most events that a node emits in one step.
const LONGEST_TEXT: usize = 2_000;
const EVENTS_OF_A_STEP: usize = 100;

/// The moments that get an excerpt.
pub(super) struct Moments {
    /// The violation and its last operations. They get half of the room.
    violation: Vec<Time>,
    others: Vec<Time>,
}

impl Moments {
    /// The moments of a run that has ended. Faults and each kind of milestone take turns, so a frequent kind displaces no other. Those
    /// nearest to the violation come first, or else the earliest ones from the first fault.
    pub(super) fn of(
        report: &Report,
        history: &dyn ClientHistory,
        faults: &[InjectedFault],
        marks: &Marks,
    ) -> Moments {
        let mut violation = Vec::new();
        if let Some(found) = report.verdict.violation() {
            let outline = history.outline();
            let operations = found.operations.iter().rev().filter_map(|id| outline.operations().get(id.0));
            let times = operations.map(|operation| operation.completed.unwrap_or(operation.invoked).at);
            violation.extend(found.at.into_iter().chain(times).take(OF_VIOLATION));
        }
        let edges = faults.iter().flat_map(|fault| [Some(fault.at), fault.until]).flatten();
        let mut kinds = SortedMap::from([(None, edges.collect::<Vec<Time>>())]);
        for mark in marks.in_order() {
            kinds.entry(Some(mark.milestone.kind())).or_default().push(mark.at);
        }
        let first_fault = faults.first().map_or(Time::ZERO, |fault| fault.at);
        let focus = violation.first().copied().unwrap_or(first_fault);
        let mut ranked = Vec::new();
        for mut times in kinds.into_values() {
            sort_by_key(&mut times, |&at| (at < first_fault, at.as_nanos().abs_diff(focus.as_nanos())));
            ranked.extend(times.into_iter().enumerate());
        }
        sort_by(&mut ranked, Ord::cmp);
        let others = ranked.into_iter().map(|(_, at)| at).chain([Time::ZERO]).take(OTHERS).collect();
        Moments { violation, others }
    }

    /// Calls `record` with excerpts, and again with shorter ones while the result is too large.
    pub(super) fn record(
        &self,
        survey: &Survey,
        record: impl Fn(&[Span]) -> (Recording, Vec<Span>),
    ) -> (Recording, Vec<Span>) {
        let mut steps = STEPS;
        for _ in 0..ATTEMPTS {
            let (recording, spans) = record(&self.spans(survey, steps));
            let bytes = bytes_in_page(&recording);
            if bytes <= MAX_BYTES {
                return (recording, spans);
            }
            steps = steps * MAX_BYTES / bytes * 3 / 4;
        }
        record(&self.spans(survey, steps))
    }

    /// Disjoint times with about this many steps in all, in order. What led to a violation matters more than what followed it.
    fn spans(&self, survey: &Survey, steps: u64) -> Vec<Span> {
        let steps = if self.violation.is_empty() { steps } else { steps / 2 };
        let mut spans = Vec::new();
        for (moments, tenths_before) in [(&self.violation, 9), (&self.others, 5)] {
            let each = steps / moments.len().max(1) as u64;
            let before = each * tenths_before / 10;
            spans.extend(moments.iter().map(|&at| survey.around(at, before, each - before)));
        }
        sort_by_key(&mut spans, |span| *span.start());
        spans.dedup_by(|next, kept| {
            let overlaps = next.start() <= kept.end();
            if overlaps {
                *kept = *kept.start()..=*kept.end().max(next.end());
            }
            overlaps
        });
        spans
    }
}

/// Shortens the records of one step, so that it cannot take the room of all others. A node that restarts may apply hours of its log at once.
pub(super) fn abridge(records: &mut Vec<Record>) {
    let emitted = records.iter().filter(|record| record.kind == Kind::Event).count();
    let left_out = EVENTS_OF_A_STEP / 2..emitted.saturating_sub(EVENTS_OF_A_STEP / 2);
    let mut numbers = 0..;
    records.retain_mut(|record| {
        if let Details::Output(line) = &mut record.details {
            *line = shortened(std::mem::take(line).into(), LONGEST_TEXT).into();
        }
        record.text = shortened(std::mem::take(&mut record.text), LONGEST_TEXT);
        let number = if record.kind == Kind::Event { numbers.next() } else { None };
        let Some(number) = number.filter(|number| left_out.contains(number)) else { return true };
        record.text = format!("… {} events of this step are left out …", left_out.len());
        record.details = Details::Notable;
        number == left_out.start
    });
}

/// The beginning and the end of a text that has more than `most` bytes.
pub(super) fn shortened(text: String, most: usize) -> String {
    if text.len() <= most {
        return text;
    }
    let boundary = |near: usize| (0..=near).rfind(|&index| text.is_char_boundary(index)).unwrap_or(0);
    let (head, tail) = (boundary(most / 2), boundary(text.len() - most / 2));
    format!("{} … {} bytes are left out … {}", &text[..head], tail - head, &text[tail..])
}

/// A page stores equal texts once.
fn bytes_in_page(recording: &Recording) -> u64 {
    let records = &recording.trace.records;
    let texts: SortedSet<&str> = records.iter().map(|record| &record.text[..]).collect();
    let text_bytes: usize = texts.iter().map(|text| text.len()).sum();
    (text_bytes + records.len() * EVENT_BYTES + recording.operations.len() * OPERATION_BYTES) as u64
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::CausalId;

    use super::*;

    #[test]
    fn a_step_keeps_its_first_and_last_events_and_all_its_messages() {
        let id = CausalId::from_u64(0);
        let record = |number: u32| {
            let kind = if number == 500 { Kind::Send } else { Kind::Event };
            Record {
                at: Time::ZERO,
                address: None,
                peer: None,
                kind,
                id,
                cause: id,
                text: number.to_string(),
                details: Details::None,
            }
        };
        let mut records = (0..=1_000).map(record).collect();
        abridge(&mut records);
        let middle: Vec<&str> = records[49..53].iter().map(|record| &record.text[..]).collect();
        assert_eq!(middle, ["49", "… 900 events of this step are left out …", "500", "951"]);
    }

    #[test]
    fn a_long_text_is_cut_between_letters_and_says_what_it_lacks() {
        assert_eq!(shortened("a←b←c".to_owned(), 9), "a←b←c");
        assert_eq!(shortened("a←b←c".to_owned(), 4), "a … 4 bytes are left out … ←c");
    }
}

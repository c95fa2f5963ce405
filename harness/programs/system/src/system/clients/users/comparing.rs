//! Compares the answers of one run with each other. An answer can have a good status, and still show that something is lost.

use serde_json::Value;
use stormglass_core::sorted::{SortedMap, SortedSet};

use crate::system::output::text::excerpt;

/// Longer answers are not compared.
const LONGEST: usize = 64 << 10;
/// A number counts as a counter if it has risen as one in this many answers.
const SAMPLES: usize = 3;
/// A larger number may be a time.
const LARGEST_COUNT: u64 = 1_000_000_000;

/// The values of a JSON text by their pointers. A list has its length at its own pointer.
#[derive(Clone, Default)]
pub(super) struct Fields(SortedMap<String, Value>);

/// A thing that users have created: the body of its request, its first read, and its read after the recovery.
#[derive(Clone, Default)]
pub(super) struct Versions {
    pub(super) sent: Fields,
    pub(super) first: Fields,
    pub(super) last: Fields,
}

/// The numbers in the answers to one request that count what users have created.
#[derive(Clone, Default)]
pub(super) struct Tallies {
    answers: usize,
    written: u64,
    counters: SortedMap<String, Counter>,
}

#[derive(Clone, Copy)]
struct Counter {
    /// By how much it has exceeded the number of acknowledged writes at first.
    lead: i128,
    last: u64,
    has_fallen: bool,
}

impl Fields {
    pub(super) fn of(body: &[u8]) -> Fields {
        let mut fields = Fields::default();
        if let Some(Ok(value)) = (body.len() <= LONGEST).then(|| serde_json::from_slice(body)) {
            fields.add(String::new(), value);
        }
        fields
    }

    fn add(&mut self, pointer: String, value: Value) {
        match value {
            Value::Object(fields) => {
                fields.into_iter().for_each(|(key, it)| self.add(format!("{pointer}/{key}"), it));
            }
            Value::Array(items) => _ = self.0.insert(pointer, items.len().into()),
            _ => _ = self.0.insert(pointer, value),
        }
    }

    fn counts(&self) -> impl Iterator<Item = (&String, u64)> {
        self.0
            .iter()
            .filter_map(|(pointer, it)| Some((pointer, it.as_u64().filter(|&it| it < LARGEST_COUNT)?)))
    }
}

impl Versions {
    /// The fields that the first read has repeated from the request, and the last one has not, with their last values.
    fn changes(&self) -> impl Iterator<Item = (&String, Option<&Value>)> {
        let was_sent = |(pointer, value): &(&String, &Value)| {
            !is_empty(Some(value))
                && self.sent.0.iter().any(|(own, it)| it == *value && key(own) == key(pointer))
        };
        let written = self.first.0.iter().filter(was_sent).filter(|_| !self.last.0.is_empty());
        written.filter_map(|(pointer, value)| {
            let last = self.last.0.get(pointer);
            (last != Some(value)).then_some((pointer, last))
        })
    }

    /// Whether a value that was written has vanished.
    pub(super) fn is_emptied(&self) -> bool {
        self.changes().any(|(_, last)| is_empty(last))
    }
}

/// The reasons to doubt the things that one request has created, which are in the order of their ages.
pub(super) fn doubts(title: &str, things: &[&Versions]) -> Vec<String> {
    let changed = things.iter().find_map(|it| it.changes().find(|(_, last)| !is_empty(*last)));
    let changed = changed.map(|(pointer, _)| {
        format!(
            "{} of something that `{title}` has created no longer has the value that was written",
            name(pointer)
        )
    });
    let repeated = repeated_number(things).map(|pointer| {
        format!("two things that `{title}` has created have the same number in {}, which has counted them at first", name(pointer))
    });
    let stuck = stuck_field(things).map(|(_, pointer)| {
        format!("something that `{title}` has created keeps its first value in {}, although later ones have left it; its job may be lost", name(pointer))
    });
    [changed, repeated, stuck].into_iter().flatten().collect()
}

fn repeated_number<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    things.first()?.last.counts().map(|(pointer, _)| pointer).find(|pointer| {
        let numbers = Vec::from_iter(things.iter().filter_map(|it| it.last.0.get(*pointer)?.as_u64()));
        numbers.first_chunk::<SAMPLES>().is_some_and(|first| first.is_sorted_by(|one, next| one + 1 == *next))
            && numbers[SAMPLES..].iter().all(|it| *it > 0)
            && SortedSet::from_iter(numbers.iter().copied()).len() < numbers.len()
    })
}

/// The first thing that is still in a state which a later one has left, and to which none has moved.
pub(super) fn stuck_field<'t>(things: &[&'t Versions]) -> Option<(usize, &'t String)> {
    let moves = |thing: &'t Versions| {
        let states = thing.first.0.iter().filter(|(_, it)| !it.is_number());
        states.filter_map(|(pointer, from)| {
            Some((pointer, from, thing.last.0.get(pointer).filter(|to| *to != from)?))
        })
    };
    let all =
        Vec::from_iter(things.iter().enumerate().flat_map(|(age, it)| moves(it).map(move |it| (age, it))));
    let is_left = |pointer: &String, state: &Value, after: usize| {
        let own = || all.iter().filter(|(_, it)| it.0 == pointer);
        own().any(|(age, it)| *age > after && it.1 == state) && own().all(|(_, it)| it.2 != state)
    };
    things.iter().enumerate().find_map(|(age, thing)| {
        let mut kept = thing.last.0.iter().filter(|(pointer, it)| thing.first.0.get(*pointer) == Some(it));
        kept.find(|(pointer, state)| is_left(pointer, state, age)).map(|(pointer, _)| (age, pointer))
    })
}

impl Tallies {
    /// Takes an answer, before whose request this many writes were acknowledged.
    pub(super) fn observe(&mut self, body: &[u8], written: u64) {
        if self.answers > 0 && self.counters.is_empty() {
            return;
        }
        let (fields, lead) = (Fields::of(body), |count: u64| i128::from(count) - i128::from(written));
        if self.answers == 0 {
            let counter = |last| Counter { lead: lead(last), last, has_fallen: false };
            self.counters =
                fields.counts().map(|(pointer, count)| (pointer.clone(), counter(count))).collect();
        }
        let is_learning = (1..SAMPLES).contains(&self.answers);
        self.counters.retain(|pointer, counter| {
            let count = fields.0.get(pointer).and_then(Value::as_u64).unwrap_or(counter.last);
            let has_risen = count > counter.last && lead(count) == counter.lead;
            (counter.has_fallen, counter.last) = (counter.has_fallen || count < counter.last, count);
            has_risen || !is_learning
        });
        (self.answers, self.written) = (self.answers + 1, written);
    }

    /// The name of a counter that has fallen, and has not caught up with the writes.
    pub(super) fn fallen(&self) -> Option<String> {
        let is_behind = |it: &Counter| i128::from(it.last) - i128::from(self.written) < it.lead;
        self.counters.iter().find(|(_, it)| it.has_fallen && is_behind(it)).map(|(pointer, _)| name(pointer))
    }
}

fn is_empty(value: Option<&Value>) -> bool {
    value.is_none_or(|it| it.is_null() || it == "")
}

fn key(pointer: &str) -> &str {
    pointer.rsplit('/').next().unwrap_or_default()
}

fn name(pointer: &str) -> String {
    if pointer.is_empty() {
        "its answer".to_owned()
    } else {
        format!("`{}`", excerpt(key(pointer).as_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each text has the request, the first read and the last one.
    fn judged(texts: &[&str]) -> (bool, Vec<String>) {
        let things = Vec::from_iter(texts.iter().map(|text| {
            let [sent, first, last] = [0, 1, 2]
                .map(|it| Fields::of(text.split('|').nth(it).unwrap().replace('\'', "\"").as_bytes()));
            Versions { sent, first, last }
        }));
        (things.iter().any(Versions::is_emptied), doubts("POST /", &Vec::from_iter(&things)))
    }

    #[test]
    fn only_written_values_must_stay() {
        assert_eq!(judged(&["{'n':1}|{'a':{'n':1},'version':1}|{'a':{'n':1},'version':2}"]), (false, vec![]));
        assert_eq!(judged(&["{'n':'x'}|{'n':'x'}|{'n':''}"]), (true, vec![]));
        assert!(judged(&["{'n':1}|{'n':1}|{'n':100}"]).1[0].starts_with("`n` of something"));
    }

    #[test]
    fn a_counter_may_skip_numbers_but_not_repeat_them() {
        let doubts = |numbers: &[u64]| {
            let texts = Vec::from_iter(numbers.iter().map(|it| format!("||{{'n':{it}}}")));
            judged(&Vec::from_iter(texts.iter().map(String::as_str))).1.len()
        };
        assert_eq!([doubts(&[1, 2, 3, 9, 8]), doubts(&[1, 1, 2, 2]), doubts(&[1, 2, 3, 1])], [0, 0, 1]);
    }

    #[test]
    fn a_state_is_stuck_if_only_later_things_leave_it() {
        let [stays, leaves, returns] =
            ["|{'s':'a'}|{'s':'a'}", "|{'s':'a'}|{'s':'b'}", "|{'s':'b'}|{'s':'a'}"];
        let doubts = |texts: &[&str]| judged(texts).1.len();
        assert_eq!(
            [doubts(&[leaves, stays]), doubts(&[stays, leaves, returns]), doubts(&[stays, leaves])],
            [0, 0, 1]
        );
    }

    #[test]
    fn a_tally_must_follow_the_writes_before_its_fall_counts() {
        let fallen = |counts: &[u64]| {
            let mut tallies = Tallies::default();
            counts
                .iter()
                .zip(1..)
                .for_each(|(count, written)| tallies.observe(count.to_string().as_bytes(), written));
            tallies.fallen().is_some()
        };
        assert!(fallen(&[5, 6, 7, 0, 1]));
        assert!(!fallen(&[5, 6, 7, 6, 9]) && !fallen(&[5, 6, 7, 7, 7]) && !fallen(&[3, 6, 9, 0, 3]));
    }
}

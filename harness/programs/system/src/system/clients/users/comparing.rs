//! Compares the answers of one run with each other. An answer can have a good status, and still show that something is lost.

use serde_json::Value;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::{Duration, Time};

use crate::system::output::text::excerpt;

/// Longer answers are not compared.
pub(super) const LONGEST: usize = 64 << 10;
/// A number counts as a counter if it has risen as one in this many answers.
pub(super) const SAMPLES: usize = 3;
/// A larger number may be a time.
const LARGEST_COUNT: u64 = 1_000_000_000;
/// The states of things whose jobs have gone wrong, or are not done yet.
const FAILED: [&str; 4] = ["fail", "error", "cancel", "abort"];
const WAITING: [&str; 5] = ["pending", "queued", "enqueued", "waiting", "processing"];
/// The words in the names of clocks that tick more slowly than each second.
const CLOCKS: [&str; 4] = ["minutes", "hours", "expires", "ttl"];
const LONGER_THAN_A_TICK: Duration = Duration::from_millis(1_200);
const SECRETS: [&str; 4] = ["pass", "secret", "token", "key"];

/// The values of a JSON text by their pointers. A list has its length at its own pointer, and that pointer is also in the second field.
#[derive(Clone, Default)]
pub(super) struct Fields(SortedMap<String, Value>, Vec<String>);

/// A thing that users have created: the body of its request, the answer to that, its first read, and its read after the recovery.
#[derive(Clone, Default)]
pub(super) struct Versions {
    pub(super) created: Time,
    pub(super) sent: Fields,
    pub(super) answered: Fields,
    pub(super) first: Fields,
    pub(super) last: Fields,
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
            Value::Array(items) => {
                self.1.push(pointer.clone());
                self.0.insert(pointer, items.len().into());
            }
            _ => _ = self.0.insert(pointer, value),
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.0.iter()
    }

    pub(super) fn counts(&self) -> impl Iterator<Item = (&String, u64)> {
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

    /// A field that the request has filled, and that is empty in both reads.
    fn unstored(&self) -> Option<&String> {
        let was_sent = |pointer: &str| {
            self.sent.0.iter().any(|(own, it)| key(own) == key(pointer) && !is_empty(Some(it)))
        };
        let is_stored =
            |name: &str| self.last.0.iter().any(|(own, it)| key(own) == name && !is_empty(Some(it)));
        let empty = self
            .last
            .0
            .iter()
            .filter(|(pointer, it)| is_empty(Some(it)) && self.first.0.get(*pointer) == Some(it));
        empty.map(|(pointer, _)| pointer).find(|it| was_sent(it) && !is_stored(key(it)))
    }

    /// The texts that its latest read has in the place of a field of its request.
    fn read_texts(&self) -> impl Iterator<Item = (&String, &str, &str)> {
        let read = if self.last.0.is_empty() { &self.first } else { &self.last };
        self.sent.0.iter().filter_map(|(pointer, sent)| {
            let mut same = read.0.iter().filter(|(own, _)| key(own) == key(pointer));
            let (_, text) = same.next().filter(|_| same.next().is_none())?;
            Some((pointer, sent.as_str()?, text.as_str().filter(|it| !it.is_empty())?))
        })
    }

    /// A number that the answer has repeated from the request, and that both reads have differently.
    fn contradicted(&self) -> Option<&String> {
        let differs = |read: &Fields, pointer: &String, value: &Value| {
            read.0
                .get(pointer)
                .and_then(Value::as_f64)
                .zip(value.as_f64())
                .is_some_and(|(one, other)| one.total_cmp(&other).is_ne())
        };
        let repeated = self.sent.0.iter().filter(|(pointer, it)| self.answered.0.get(*pointer) == Some(it));
        let mut wrong = repeated
            .filter(|(pointer, it)| [&self.first, &self.last].iter().all(|read| differs(read, pointer, it)));
        wrong.next().map(|(pointer, _)| pointer)
    }

    /// A text of which only the beginning is read back.
    fn shortened(&self) -> Option<&String> {
        let is_cut = |sent: &str, read: &str| {
            sent.strip_prefix(read).is_some_and(|rest| rest.contains(char::is_alphabetic))
        };
        self.read_texts().find(|(_, sent, read)| is_cut(sent, read)).map(|it| it.0)
    }

    /// Whether a field of its last read begins with one of these words.
    fn says(&self, pointer: &String, words: &[&str]) -> bool {
        let state = self.last.0.get(pointer).and_then(Value::as_str).unwrap_or_default().to_ascii_lowercase();
        words.iter().any(|it| state.starts_with(it))
    }

    /// The fields that differ between its two reads.
    fn moved(&self) -> Vec<&String> {
        let differs =
            |(pointer, it): &(&String, &Value)| self.last.0.get(*pointer).is_some_and(|last| last != *it);
        self.first.0.iter().filter(differs).map(|(pointer, _)| pointer).collect()
    }

    /// Whether a length or a number was positive in its first read, and is zero in its last one.
    fn has_become_zero(&self, pointer: &String) -> bool {
        let count = |read: &Fields| read.0.get(pointer).and_then(Value::as_u64);
        count(&self.first) > Some(0) && count(&self.last) == Some(0)
    }

    pub(super) fn emptied_list(&self) -> Option<&String> {
        self.first.1.iter().find(|it| self.has_become_zero(it))
    }

    /// Whether a search now counts no hits.
    pub(super) fn has_lost_its_total(&self) -> bool {
        let is_total =
            |it: &str| ["total", "count", "hits"].iter().any(|word| it.to_ascii_lowercase().contains(word));
        self.first.counts().any(|(pointer, _)| is_total(pointer) && self.has_become_zero(pointer))
    }

    /// Whether a value that was written has vanished.
    pub(super) fn is_emptied(&self) -> bool {
        self.changes().any(|(_, last)| is_empty(last))
    }
}

/// The reasons to doubt the things that one request has created, which are in the order of their ages.
pub(super) fn doubts(title: &str, things: &[&Versions]) -> Vec<String> {
    let changed = things.iter().find_map(|it| it.changes().find(|(_, last)| !is_empty(*last))).map(|it| it.0);
    let signs = [
        (things.iter().find_map(|it| it.unstored()), "is empty, although the request has filled it"),
        (things.iter().find_map(|it| it.shortened()), "has only the beginning of the text that was written"),
        (
            things.iter().find_map(|it| it.contradicted()),
            "is read back as another number than was acknowledged",
        ),
        (changed, "no longer has the value that was written"),
        (
            changed_code(things).or_else(|| changed_number(things)).filter(|it| Some(*it) != changed),
            "has changed, although later things keep theirs",
        ),
        (repeated_number(things), "has counted at first, and now repeats a number"),
        (
            stuck_field(things).map(|it| it.1),
            "keeps its first value, although other things have left it; either its job is lost, or the others have changed wrongly",
        ),
        (failed_field(things), "reports a failure, and so do all the others"),
        (failing_field(things), "reports a failure for all things of one age, and for none of another"),
    ];
    let doubt = |(pointer, what): (Option<&String>, &str)| {
        Some(format!("{} of something that `{title}` has created {what}", name(pointer?)))
    };
    signs.into_iter().filter_map(doubt).collect()
}

/// A field that differs in all requests, and in no read. A secret may be masked.
pub(super) fn ignored_field<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    let texts = Vec::from_iter(things.iter().flat_map(|it| it.read_texts()));
    let pointers = SortedSet::from_iter(texts.iter().map(|it| it.0));
    pointers.into_iter().find(|pointer| {
        let own = || texts.iter().filter(|it| it.0 == *pointer);
        let (sent, read) =
            (SortedSet::from_iter(own().map(|it| it.1)), SortedSet::from_iter(own().map(|it| it.2)));
        sent.len() > SAMPLES
            && read.len() == 1
            && !SECRETS.iter().any(|it| pointer.to_ascii_lowercase().contains(it))
    })
}

/// A text that is each thing's own and is no time. It has changed in one thing, and not in several later ones that have otherwise changed alike.
fn changed_code<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    let moved = Vec::from_iter(things.iter().map(|it| it.moved()));
    let is_code = |pointer: &String| {
        let values = Vec::from_iter(things.iter().filter_map(|it| it.last.0.get(pointer)?.as_str()));
        values.iter().all(|it| !it.contains(':'))
            && SortedSet::from_iter(&values).len() == values.len()
            && values.len() > SAMPLES
    };
    moved.iter().enumerate().find_map(|(age, own)| {
        own.iter().copied().find(|pointer| {
            let rest = Vec::from_iter(own.iter().copied().filter(|it| it != pointer));
            let later = things
                .iter()
                .zip(&moved)
                .skip(age + 1)
                .filter(|(it, _)| it.first.0.contains_key(*pointer) && !it.last.0.is_empty());
            later.filter(|(_, other)| **other == rest).count() >= SAMPLES && is_code(pointer)
        })
    })
}

/// A number that has changed in the first things, and not in several later ones that have otherwise changed alike. A clock or a rank
/// changes in all but the newest, and versions and attempts begin at 0 or 1.
fn changed_number<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    let (oldest, newest) = (things.first()?, things.last()?);
    let moved = oldest.moved();
    moved.iter().copied().find(|pointer| {
        let first = oldest.first.0.get(*pointer).and_then(Value::as_f64).map_or(0.0, f64::abs);
        let is_clock = has_word(pointer, &CLOCKS);
        let rest = Vec::from_iter(moved.iter().copied().filter(|it| it != pointer));
        let read = things.iter().filter(|it| it.first.0.contains_key(*pointer) && !it.last.0.is_empty());
        let later = Vec::from_iter(read.skip_while(|it| it.moved().contains(pointer)));
        first > 1.0
            && first < LARGEST_COUNT as f64
            && !is_clock
            && later.first().is_some_and(|it| newest.created >= it.created + LONGER_THAN_A_TICK)
            && later.iter().all(|it| !it.moved().contains(pointer))
            && later.iter().filter(|it| it.moved() == rest).count() >= SAMPLES
    })
}

/// A field that reports a failure in all of the first things and in none of the latest, or the other way round.
fn failing_field<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    let (first, rest) = things.split_first_chunk::<SAMPLES>()?;
    let latest = rest.last_chunk::<SAMPLES>()?;
    let failed =
        |group: &[&Versions], pointer: &String| group.iter().filter(|it| it.says(pointer, &FAILED)).count();
    latest[0]
        .last
        .0
        .keys()
        .find(|pointer| failed(first, pointer).abs_diff(failed(latest, pointer)) == SAMPLES)
}

/// A state that says of all things that they have failed, although their requests have not set it.
fn failed_field<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    let first = things.first_chunk::<SAMPLES>()?[0];
    let is_own = |it: &&String| {
        ["status", "state"].contains(&key(it)) && first.sent.0.keys().all(|own| key(own) != key(it))
    };
    first.last.0.keys().filter(is_own).find(|pointer| things.iter().all(|it| it.says(pointer, &FAILED)))
}

/// A state that says of all things that they still wait.
pub(super) fn waiting_field<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    let mut states = things.first()?.last.0.keys().filter(|it| ["status", "state"].contains(&key(it)));
    states.find(|pointer| things.iter().all(|it| it.says(pointer, &WAITING)))
}

fn repeated_number<'t>(things: &[&'t Versions]) -> Option<&'t String> {
    things.first()?.last.counts().map(|(pointer, _)| pointer).find(|pointer| {
        let numbers = Vec::from_iter(things.iter().filter_map(|it| it.last.0.get(*pointer)?.as_u64()));
        numbers.first_chunk::<SAMPLES>().is_some_and(|first| first.is_sorted_by(|one, next| one + 1 == *next))
            && numbers[SAMPLES..].iter().all(|it| *it > 0)
            && SortedSet::from_iter(numbers.iter().copied()).len() < numbers.len()
    })
}

/// The first thing that is still in a state which another one has left, and to which none has moved.
pub(super) fn stuck_field<'t>(things: &[&'t Versions]) -> Option<(usize, &'t String)> {
    let moves = |thing: &'t Versions| {
        // A number, a time or a text such as `2s ago` is no state.
        let is_state = |it: &Value| {
            !it.is_number() && !it.as_str().is_some_and(|it| it.contains(|it: char| it.is_ascii_digit()))
        };
        let states = thing.first.0.iter().filter(move |(_, it)| is_state(it));
        states.filter_map(|(pointer, from)| {
            Some((pointer, from, thing.last.0.get(pointer).filter(|to| *to != from)?))
        })
    };
    let all =
        Vec::from_iter(things.iter().enumerate().flat_map(|(age, it)| moves(it).map(move |it| (age, it))));
    let keeps = |thing: &Versions, pointer: &String, state: &Value| {
        thing.first.0.get(pointer) == Some(state) && thing.last.0.get(pointer) == Some(state)
    };
    let is_left = |pointer: &String, state: &Value| {
        let own = || all.iter().filter(|(_, it)| it.0 == pointer);
        let left = Vec::from_iter(own().filter(|(_, it)| it.1 == state).map(|(age, _)| *age));
        let first_kept = things.iter().position(|it| keeps(it, pointer, state)).unwrap_or(0);
        // A mark that only a few things get, here and there, is no state of all of them.
        let is_usual = || left.len() > things.iter().filter(|it| keeps(it, pointer, state)).count();
        left.last().is_some_and(|&last| last < first_kept || is_usual()) && own().all(|(_, it)| it.2 != state)
    };
    let mut idle = things.iter().enumerate().filter(|(_, it)| moves(it).next().is_none());
    idle.find_map(|(age, thing)| {
        let mut kept = thing.last.0.iter().filter(|(pointer, state)| keeps(thing, pointer, state));
        kept.find(|(pointer, state)| is_left(pointer, state)).map(|(pointer, _)| (age, pointer))
    })
}

fn is_empty(value: Option<&Value>) -> bool {
    value.is_none_or(|it| it.is_null() || it == "")
}

fn key(pointer: &str) -> &str {
    pointer.rsplit('/').next().unwrap_or_default()
}

/// Whether the name of a field has one of these as a whole word: `userId` has `id`, and `paid` does not.
pub(super) fn has_word(pointer: &str, words: &[&str]) -> bool {
    let parts = key(pointer).as_bytes().split(|it| !it.is_ascii_alphanumeric());
    let mut own = parts
        .flat_map(|it| it.chunk_by(|one, next| !(one.is_ascii_lowercase() && next.is_ascii_uppercase())));
    own.any(|own| words.iter().any(|it| own.eq_ignore_ascii_case(it.as_bytes())))
}

pub(super) fn name(pointer: &str) -> String {
    if pointer.is_empty() {
        "its answer".to_owned()
    } else {
        format!("`{}`", excerpt(key(pointer).as_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The text has the request, the first read, the last one, and perhaps the answer to the request.
    fn versions(text: &str) -> Versions {
        let [sent, first, last, answered] = [0, 1, 2, 3]
            .map(|it| Fields::of(text.split('|').nth(it).unwrap_or("").replace('\'', "\"").as_bytes()));
        Versions { created: Time::ZERO, sent, answered, first, last }
    }

    fn judged(texts: &[&str]) -> (bool, Vec<String>) {
        let things = Vec::from_iter(texts.iter().copied().map(versions));
        (things.iter().any(Versions::is_emptied), doubts("POST /", &Vec::from_iter(&things)))
    }

    #[test]
    fn only_written_values_must_stay() {
        assert_eq!(judged(&["{'n':1}|{'a':{'n':1},'version':1}|{'a':{'n':1},'version':2}"]), (false, vec![]));
        assert_eq!(judged(&["{'n':'x'}|{'n':'x'}|{'n':''}"]), (true, vec![]));
        assert!(judged(&["{'n':1}|{'n':1}|{'n':100}"]).1[0].starts_with("`n` of something"));
    }

    #[test]
    fn a_number_must_not_change_in_the_first_things_alone() {
        let is_doubt = |millis: u64, numbers: [(u32, u32); 5]| {
            let thing = |((first, last), index): ((u32, u32), u64)| Versions {
                created: Time::ZERO + Duration::from_millis(millis * index),
                ..versions(&format!("{{}}|{{'n':{first}}}|{{'n':{last}}}"))
            };
            let things = Vec::from_iter(numbers.into_iter().zip(0..).map(thing));
            changed_number(&Vec::from_iter(&things)).is_some()
        };
        assert!(is_doubt(1_000, [(20, 2_000), (30, 3_000), (40, 40), (50, 50), (70, 70)]));
        assert!(is_doubt(1_000, [(20, 25), (30, 27), (20, 20), (20, 20), (20, 20)]));
        assert!(is_doubt(1_000, [(20, 0), (20, 0), (20, 20), (20, 20), (20, 20)]));
        let seconds_left = [(60, 59), (60, 59), (60, 60), (60, 60), (60, 60)];
        let version = [(1, 2), (1, 2), (1, 1), (1, 1), (1, 1)];
        let stock = [(9, 5), (8, 5), (7, 5), (6, 5), (5, 5)];
        assert!(!is_doubt(400, seconds_left));
        assert!(![version, stock, [(20, 40); 5]].into_iter().any(|it| is_doubt(1_000, it)));
    }

    #[test]
    fn a_text_must_be_read_back_whole_and_must_follow_the_writes() {
        assert!(judged(&["{'t':'one two'}|{'t':'one'}|{'t':'one'}"]).1[0].contains("only the beginning"));
        assert_eq!(judged(&["{'t':'/one/ '}|{'t':'/one'}|{'t':'/one'}"]).1.len(), 0);
        let is_ignored = |text: &str| {
            let things = ["1", "2", "3", "4"].map(|it| versions(&text.replace('N', it)));
            ignored_field(&things.each_ref()).is_some()
        };
        let texts =
            ["{'t':'aN'}|{'t':'b'}|", "{'t':'aN'}|{'t':'AN'}|", "{'password':'aN'}|{'password':'*'}|"];
        assert_eq!(texts.map(is_ignored), [true, false, false]);
    }

    #[test]
    fn an_acknowledged_number_must_be_read_back() {
        let doubts = |read: &str, answer: &str| {
            judged(&[&format!("{{'n':20}}|{{'n':{read}}}|{{'n':{read}}}|{{'n':{answer}}}")]).1.len()
        };
        assert_eq!([doubts("19.99", "20"), doubts("20.0", "20"), doubts("2000", "2000")], [1, 0, 0]);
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
    fn a_state_is_stuck_if_other_things_leave_it_for_good() {
        let [stays, leaves, returns] =
            ["|{'s':'a'}|{'s':'a'}", "|{'s':'a'}|{'s':'b'}", "|{'s':'b'}|{'s':'a'}"];
        let doubts = |texts: &[&str]| judged(texts).1.len();
        assert_eq!(
            [doubts(&[stays, stays]), doubts(&[stays, leaves, returns]), doubts(&[leaves, stays])],
            [0, 0, 1]
        );
        assert_eq!([doubts(&[stays, leaves, stays]), doubts(&[leaves, stays, leaves])], [0, 1]);
    }

    #[test]
    fn a_code_must_stay_unless_it_changes_with_its_thing() {
        let doubts = |old: &str, new: &str| {
            let texts = [old.to_owned(), new.replace('N', "1"), new.replace('N', "2"), new.replace('N', "3")];
            judged(&texts.each_ref().map(String::as_str)).1.len()
        };
        let same = "|{'code':'cN','n':0}|{'code':'cN','n':0}";
        assert_eq!(doubts("|{'code':'a','n':0}|{'code':'b','n':0}", same), 1);
        assert_eq!(doubts("|{'code':'a','n':0}|{'code':'b','n':1}", same), 0);
        assert_eq!(doubts("|{'code':'1:01','n':0}|{'code':'1:02','n':0}", same), 0);
    }
}

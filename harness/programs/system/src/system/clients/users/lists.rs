//! Follows the lists in the answers to one request. A restart must not repeat their entries, or change a list to which nothing is written.

use serde_json::Value;
use stormglass_core::sorted::SortedMap;

use super::comparing::{LONGEST, SAMPLES, has_word, name};

/// The words in the names of fields that differ between two copies of an entry.
const GENERATED: [&str; 7] = ["id", "uuid", "at", "created", "updated", "time", "timestamp"];

#[derive(Clone, Default)]
pub(super) struct Lists(SortedMap<String, List>);

#[derive(Clone)]
struct List {
    /// The entries that its first answer has once.
    originals: Vec<Value>,
    /// For each answer, whether it has several of them twice. Writes with equal bodies would go on adding copies.
    repeats: Vec<bool>,
    /// Its length in each answer. This is empty if users write.
    lengths: Vec<usize>,
}

impl Lists {
    pub(super) fn observe(&mut self, body: &[u8], has_writes: bool) {
        if let Some(Ok(value)) = (body.len() <= LONGEST).then(|| serde_json::from_slice(body)) {
            self.add(String::new(), value, has_writes);
        }
    }

    fn add(&mut self, pointer: String, value: Value, has_writes: bool) {
        match value {
            Value::Object(fields) => {
                fields.into_iter().for_each(|(key, it)| self.add(format!("{pointer}/{key}"), it, has_writes));
            }
            Value::Array(mut entries) => {
                for fields in entries.iter_mut().filter_map(Value::as_object_mut) {
                    fields.retain(|key, _| !has_word(key, &GENERATED));
                }
                let count = |entry: &Value| entries.iter().filter(|it| *it == entry).count();
                let list = self.0.entry(pointer).or_insert_with(|| {
                    let originals = entries.iter().filter(|it| !it.is_number() && count(it) == 1);
                    List {
                        originals: originals.take(20).cloned().collect(),
                        repeats: Vec::new(),
                        lengths: Vec::new(),
                    }
                });
                list.repeats.push(list.originals.iter().filter(|it| count(it) == 2).count() > 1);
                list.lengths.extend((!has_writes).then_some(entries.len()));
            }
            _ => {}
        }
    }

    /// What is wrong with one of them, as the end of a sentence.
    pub(super) fn doubt(&self) -> Option<String> {
        self.0.iter().find_map(|(pointer, list)| {
            let name = if pointer.is_empty() { "the list".to_owned() } else { name(pointer) };
            if only_change(&list.repeats).is_some() {
                return Some(format!("{name} now repeats entries that it had once"));
            }
            // A cache may be empty until its first request.
            let (first, last) = only_change(&list.lengths).filter(|&(first, _)| first > 0)?;
            Some(format!(
                "the length of {name} has gone from {first} to {last}, although users write nothing"
            ))
        })
    }
}

/// Both values, if they have changed once and are then steady. A cell may have only one round of requests before its fault.
pub(super) fn only_change<T: Copy + PartialEq>(values: &[T]) -> Option<(T, T)> {
    match Vec::from_iter(values.chunk_by(T::eq))[..] {
        [first, last] if last.len() >= SAMPLES => Some((first[0], last[0])),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_may_add_entries_but_not_repeat_the_first_ones() {
        let is_doubt = |first: &str, last: &str| {
            let mut lists = Lists::default();
            for names in [first].into_iter().chain([last; SAMPLES]) {
                let entries =
                    names.chars().enumerate().map(|(id, name)| serde_json::json!({ "id": id, "name": name }));
                lists.observe(Value::from_iter(entries).to_string().as_bytes(), true);
            }
            lists.doubt().is_some()
        };
        assert!(is_doubt("ab", "abab") && is_doubt("abx", "abxyabz"));
        assert!(!is_doubt("ab", "abxyz") && !is_doubt("ax", "axxxx") && !is_doubt("xy", "xyxyxy"));
    }
}

//! Notices that the answers to one request have degraded for good, although their status is still a success.

use serde_json::Value;
use stormglass_core::sorted::SortedMap;

use super::comparing::{Fields, LONGEST, has_word, name};
use super::lists::only_change;

/// The words of error pages and of answers that stand in for the real ones.
const DEGRADED: [&str; 9] = [
    "unavailable",
    "fallback",
    "degraded",
    "maintenance",
    "placeholder",
    "unknown",
    "stale",
    "error",
    "went wrong",
];
/// The words in the names of numbers that describe a process, and so may change when it restarts.
const OF_PROCESS: [&str; 17] = [
    "id",
    "pid",
    "port",
    "term",
    "epoch",
    "generation",
    "starts",
    "restarts",
    "boot",
    "boots",
    "uptime",
    "leader",
    "instance",
    "memory",
    "connections",
    "pool",
    "cache",
];

#[derive(Clone, Default)]
pub(super) struct Degrading {
    /// For each of those words, whether each answer has it.
    words: [Vec<bool>; DEGRADED.len()],
    /// The values of each number. They are followed only if users write nothing.
    numbers: SortedMap<String, Vec<f64>>,
}

impl Degrading {
    pub(super) fn observe(&mut self, body: &[u8], has_writes: bool) {
        if body.len() > LONGEST {
            return;
        }
        let fields = Fields::of(body);
        let text = match serde_json::from_slice::<Value>(body) {
            Ok(_) => String::from_iter(fields.iter().map(|(pointer, value)| match value {
                Value::String(text) => format!("{text} "),
                Value::Bool(true) => format!("{pointer} "),
                _ => String::new(),
            })),
            Err(_) => String::from_utf8_lossy(body).into_owned(),
        }
        .to_lowercase();
        DEGRADED.iter().zip(&mut self.words).for_each(|(word, seen)| seen.push(text.contains(word)));
        for (pointer, value) in fields.iter().filter(|_| !has_writes) {
            if !has_word(pointer, &OF_PROCESS) {
                self.numbers.entry(pointer.clone()).or_default().extend(value.as_f64());
            }
        }
    }

    /// What has degraded, as the end of a sentence. A rate or a price that is refreshed changes by less than a half.
    pub(super) fn doubt(&self) -> Option<String> {
        let mut words = DEGRADED.iter().zip(&self.words);
        if let Some((word, _)) = words.find(|(_, seen)| only_change(seen) == Some((false, true))) {
            return Some(format!("\"{word}\" has appeared, and stays"));
        }
        self.numbers.iter().find_map(|(pointer, values)| {
            let (first, last) = only_change(values)?;
            (first > 1.0 && (last >= first * 2.0 || last <= first / 2.0)).then(|| {
                format!(
                    "{} has jumped to another value and keeps it, although users write nothing",
                    name(pointer)
                )
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_may_drift_or_recover_but_not_stay_degraded() {
        let is_doubt = |first: &str, second: &str, last: &str| {
            let mut degrading = Degrading::default();
            for body in [first, second, last, last, last] {
                degrading.observe(body.replace('\'', "\"").as_bytes(), false);
            }
            degrading.doubt().is_some()
        };
        for (first, last) in [
            ("<h1>Shop</h1>", "<h1>Service Unavailable</h1>"),
            ("{'source':'live'}", "{'source':'fallback'}"),
            ("{'stale':false}", "{'stale':true}"),
            ("{'price':300}", "{'price':30000}"),
            ("{'paid':300}", "{'paid':0}"),
            ("{'report':{'total':300}}", "{'report':{'total':0}}"),
            ("{'price':19.5}", "{'price':0}"),
        ] {
            assert!(is_doubt(first, last, last) && !is_doubt(first, last, first), "{last}");
        }
        for (first, last) in [
            ("{'rate':110}", "{'rate':112}"),
            ("{'nodeId':2}", "{'nodeId':5}"),
            ("{'pid':7}", "{'pid':40}"),
            ("{'errors':0}", "{'errors':40}"),
            ("{'state':'unknown'}", "{'state':'up'}"),
        ] {
            assert!(!is_doubt(first, last, last), "{last}");
        }
    }
}

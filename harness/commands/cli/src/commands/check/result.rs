//! The result of a check.

use std::fmt::Display;

use stormglass_core::history::{History, Operation, Outcome};
use stormglass_core::verdict::Verdict;
use stormglass_formats::initial;

/// The result of a check, and what the file contained.
pub(super) struct CheckResult {
    pub(super) judged: Judged,
    pub(super) ok: usize,
    pub(super) fail: usize,
    pub(super) info: usize,
    /// The number of events of the nemesis.
    pub(super) of_nemesis: u64,
    /// The number of lines that are not events.
    pub(super) other_lines: u64,
}

/// What a judge says about one history.
pub(super) struct Judged {
    pub(super) verdict: Verdict,
    /// Details of the check, such as counts and times: name and value.
    pub(super) facts: Vec<(String, String)>,
    /// The operations that the verdict names.
    pub(super) operations: Vec<ShownOperation>,
    /// How unclear parts of the file were read.
    pub(super) assumed: Vec<String>,
}

/// An operation as text. Times are nanoseconds.
pub(super) struct ShownOperation {
    pub(super) process: u64,
    pub(super) words: String,
    pub(super) invoked: u64,
    pub(super) completed: Option<u64>,
}

impl Judged {
    /// The verdict of `judge` for this history.
    pub(super) fn by<O: Display, R: Display>(
        history: &History<O, R>,
        judge: impl FnOnce(&History<O, R>) -> Verdict,
    ) -> Judged {
        Judged::new(history, judge(history))
    }

    /// A verdict that names operations of this history.
    pub(super) fn new<O: Display, R: Display>(history: &History<O, R>, verdict: Verdict) -> Judged {
        let named = verdict.violation().map_or(&[][..], |violation| &violation.operations);
        let operations = named.iter().map(|&id| show(history.operation(id))).collect();
        Judged { verdict, facts: Vec::new(), operations, assumed: Vec::new() }
    }

    pub(super) fn unknown(check: &str, reason: impl Into<String>) -> Judged {
        Judged {
            verdict: Verdict::unknown(check, reason),
            facts: Vec::new(),
            operations: Vec::new(),
            assumed: Vec::new(),
        }
    }

    pub(super) fn with<V: Display>(mut self, facts: impl IntoIterator<Item = (&'static str, V)>) -> Judged {
        self.facts.extend(facts.into_iter().map(|(name, value)| (name.to_owned(), value.to_string())));
        self
    }

    pub(super) fn assuming(mut self, sentences: impl IntoIterator<Item = String>) -> Judged {
        self.assumed.extend(sentences);
        self
    }

    /// Explains the client that was added before `original` to store the initial values, if the verdict may show it.
    pub(super) fn after_initial_values<O, R>(self, original: &History<O, R>) -> Judged {
        let is_shown = self.verdict.violation().is_some();
        self.assuming(
            is_shown
                .then(|| format!("operations of {} stand for the initial value", initial::client(original))),
        )
    }

    /// The same result, for the object with this key.
    pub(super) fn of_key(mut self, key: u64) -> Judged {
        match &mut self.verdict {
            Verdict::Ok => {}
            Verdict::Unknown(undecided) => undecided.reason = format!("key {key}: {}", undecided.reason),
            Verdict::Violated(violation) => {
                let subject = violation.subject.as_ref().map(|subject| format!(", {subject}"));
                violation.subject = Some(format!("key {key}{}", subject.unwrap_or_default()));
            }
        }
        self
    }

    /// The more severe of the results of two objects. Counts are added; other facts are kept if they explain the verdict or
    /// hold for both.
    pub(super) fn and(self, other: Judged) -> Judged {
        let is_first = self.verdict.clone().and(other.verdict.clone()) == self.verdict;
        let (mut worse, better) = if is_first { (self, other) } else { (other, self) };
        let is_ok = worse.verdict.is_ok();
        worse.facts.retain_mut(|(name, value)| {
            let other = better.facts.iter().find(|(other, _)| other == name).map(|(_, value)| value);
            match (value.parse::<u64>(), other.and_then(|other| other.parse::<u64>().ok())) {
                (Ok(own), other) => *value = (own + other.unwrap_or_default()).to_string(),
                (Err(_), Some(other)) => *value = other.to_string(),
                (Err(_), None) => return !is_ok || other == Some(value),
            }
            true
        });
        worse
    }

    /// Applies `change` to every text that may name a value or a client.
    pub(super) fn translate(&mut self, change: impl Fn(&str) -> String) {
        let mut texts: Vec<&mut String> = match &mut self.verdict {
            Verdict::Ok => Vec::new(),
            Verdict::Unknown(undecided) => vec![&mut undecided.reason],
            Verdict::Violated(violation) => violation
                .subject
                .iter_mut()
                .chain(&mut violation.evidence)
                .chain([&mut violation.summary])
                .collect(),
        };
        texts.extend(self.operations.iter_mut().map(|one| &mut one.words));
        texts.extend(self.facts.iter_mut().map(|(_, value)| value).chain(&mut self.assumed));
        texts.into_iter().for_each(|text| *text = change(text));
    }
}

fn show<O: Display, R: Display>(operation: &Operation<O, R>) -> ShownOperation {
    let result = match &operation.outcome {
        Outcome::Ok(ret) => ret.to_string(),
        Outcome::Fail(reason) | Outcome::Info(reason) => format!("({reason})"),
    };
    let words = format!("{} {} {result}", operation.outcome.word(), operation.op);
    ShownOperation {
        process: u64::from(operation.client.0),
        words: words.trim_end().to_owned(),
        invoked: operation.invoked.at.as_nanos(),
        completed: operation.completed.map(|completed| completed.at.as_nanos()),
    }
}

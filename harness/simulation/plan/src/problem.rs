//! A problem in a scenario or plan. It has a path of keys, so it can be reported with or without a file.

use std::fmt;

/// Something wrong in a scenario or plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The place, as a path of keys and indices: `fault[2].inject.isolate.target`. Empty for the whole file.
    pub path: String,
    /// Whether the key or its value is wrong.
    pub part: Part,
    /// What is wrong, in one sentence without the place.
    pub message: String,
    /// What was found.
    pub found: Option<String>,
    /// What was expected.
    pub expected: Option<String>,
    /// What to do.
    pub help: Option<String>,
}

/// Which part of a line `key = value` is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The key.
    Key,
    /// The value.
    Value,
}

impl Problem {
    /// A problem at `path`.
    pub fn new(path: impl Into<String>, message: impl Into<String>) -> Problem {
        Problem {
            path: path.into(),
            part: Part::Value,
            message: message.into(),
            found: None,
            expected: None,
            help: None,
        }
    }

    /// Adds what was found.
    #[must_use]
    pub fn found(mut self, found: impl Into<String>) -> Problem {
        self.found = Some(found.into());
        self
    }

    /// Adds what was expected.
    #[must_use]
    pub fn expected(mut self, expected: impl Into<String>) -> Problem {
        self.expected = Some(expected.into());
        self
    }

    /// Adds what to do.
    #[must_use]
    pub fn help(mut self, help: impl Into<String>) -> Problem {
        self.help = Some(help.into());
        self
    }

    /// A name that is not in `known`. The problem suggests the most similar one.
    pub fn unknown(path: impl Into<String>, what: &str, found: &str, known: &[&str]) -> Problem {
        let mut problem = Problem::new(path, format!("unknown {what} `{found}`"))
            .found(format!("`{found}`"))
            .expected(one_of(known));
        problem.help = nearest(found, known).map(|name| format!("did you mean `{name}`?"));
        problem
    }

    pub(crate) fn wrong_workload(wanted: &str, found: &str) -> Problem {
        Problem::new("workload", format!("the system needs the workload `{wanted}`, not `{found}`"))
            .found(format!("`[workload.{found}]`"))
            .expected(format!("`[workload.{wanted}]`"))
    }
}

/// The most similar name in `known`; `None` if no name is similar.
#[must_use]
pub fn nearest<'k>(found: &str, known: &[&'k str]) -> Option<&'k str> {
    let found = found.to_lowercase();
    let similarity = |name: &str| match strsim::osa_distance(&found, name) {
        // One typing error is the most likely cause. In names of two or three letters, only this rule finds it.
        0 | 1 => 1.0,
        _ => strsim::jaro_winkler(&found, name),
    };
    known
        .iter()
        .map(|&name| (similarity(name), name))
        // This Jaro-Winkler similarity means about two wrong letters out of eight.
        .filter(|&(similarity, _)| similarity > 0.8)
        .max_by(|one, other| one.0.total_cmp(&other.0))
        .map(|(_, name)| name)
}

/// The names as a list for a sentence.
fn one_of(names: &[&str]) -> String {
    match names {
        [] => "nothing here".to_owned(),
        [only] => format!("`{only}`"),
        many => {
            let quoted: Vec<String> = many.iter().map(|name| format!("`{name}`")).collect();
            format!("one of {}", quoted.join(", "))
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.path.is_empty() {
            write!(f, "{}: ", self.path)?;
        }
        f.write_str(&self.message)?;
        if let Some(expected) = &self.expected {
            write!(f, "; expected {expected}")?;
        }
        match &self.help {
            Some(help) => write!(f, "; {help}"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for Problem {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_similar_names_are_suggested() {
        let faults = ["partition", "isolate", "crash", "slow-disk", "clock-jump", "clock-drift"];
        for (found, expected) in [
            ("isolat", Some("isolate")),
            ("Isolate", Some("isolate")),
            ("partiton", Some("partition")),
            ("slow_disk", Some("slow-disk")),
            ("clockjump", Some("clock-jump")),
            ("meteor", None),
            ("", None),
        ] {
            assert_eq!(nearest(found, &faults), expected, "{found}");
        }
        assert_eq!(nearest("vk", &["kv", "custom"]), Some("kv"));
        assert_eq!(nearest("zz", &["kv", "custom"]), None);
    }
}

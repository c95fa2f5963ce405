//! The result of a check: ok, violated or unknown.

use std::fmt;
use std::panic::Location;

use serde::{Deserialize, Serialize};

use crate::history::OperationId;
use crate::time::Time;

mod details;

pub use details::{Involved, ViolationDetails};

/// The result of a check. Only `Ok` is a pass.
#[must_use = "an ignored verdict hides a bug"]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// The property holds.
    Ok,
    /// The check could not decide, for example because it reached a limit.
    Unknown(Undecided),
    /// The property is violated. Contains the evidence.
    Violated(Violation),
}

/// Why a check could not decide.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Undecided {
    /// The name of the check, as in `list checks`: `linearizable`.
    pub check: String,
    /// The reason in one sentence, with the progress of the check.
    pub reason: String,
}

/// A source location as a line of evidence: `at src/node.rs:42`. For files of dependencies, the path begins with the name of the
/// crate, so that it is the same on every machine.
#[must_use]
pub fn describe_location(location: &Location<'_>) -> String {
    let file = location.file();
    let kept = file.split_once("/registry/src/").and_then(|(_, kept)| kept.split_once('/'));
    format!("at {}:{}", kept.map_or(file, |(_, file)| file), location.line())
}

/// A violated property with its evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The name of the check, as in `list checks`: `linearizable`.
    pub check: String,
    /// What is wrong, in one sentence with the values.
    pub summary: String,
    /// The object of the violation, if it is a single one: `key 1`, `term 4`.
    pub subject: Option<String>,
    /// The earliest time at which the violation is certain, if known.
    pub at: Option<Time>,
    /// The conflicting operations: they cannot all be correct. In order of invocation; empty for monitors.
    pub operations: Vec<OperationId>,
    /// Further evidence, one fact per line.
    pub evidence: Vec<String>,
    /// Which rule is broken, and where. Failures with the same rule and place are the same failure.
    #[serde(skip)]
    pub details: Box<ViolationDetails>,
}

impl Violation {
    /// A violation of `check` with a summary. The other fields are empty.
    pub fn new(check: impl Into<String>, summary: impl Into<String>) -> Violation {
        Violation {
            check: check.into(),
            summary: summary.into(),
            subject: None,
            at: None,
            operations: Vec::new(),
            evidence: Vec::new(),
            details: Box::default(),
        }
    }
}

impl Verdict {
    /// An `Unknown` verdict with its reason in one sentence.
    pub fn unknown(check: impl Into<String>, reason: impl Into<String>) -> Verdict {
        Verdict::Unknown(Undecided { check: check.into(), reason: reason.into() })
    }

    /// The more severe of two verdicts: `Violated` before `Unknown` before `Ok`. If they are equally severe, the first.
    #[inline]
    pub fn and(self, other: Verdict) -> Verdict {
        if other.severity() > self.severity() { other } else { self }
    }

    /// Whether the property holds.
    #[must_use]
    pub const fn is_ok(&self) -> bool {
        matches!(self, Verdict::Ok)
    }

    /// The violation, if there is one.
    #[must_use]
    pub const fn violation(&self) -> Option<&Violation> {
        match self {
            Verdict::Violated(violation) => Some(violation),
            Verdict::Ok | Verdict::Unknown(_) => None,
        }
    }

    /// The name of the check that did not pass. Empty if the verdict is ok.
    #[must_use]
    pub fn check(&self) -> &str {
        match self {
            Verdict::Ok => "",
            Verdict::Unknown(undecided) => &undecided.check,
            Verdict::Violated(violation) => &violation.check,
        }
    }

    const fn severity(&self) -> u8 {
        match self {
            Verdict::Ok => 0,
            Verdict::Unknown(_) => 1,
            Verdict::Violated(_) => 2,
        }
    }
}

impl From<Violation> for Verdict {
    fn from(violation: Violation) -> Verdict {
        Verdict::Violated(violation)
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::Ok => f.write_str("ok"),
            Verdict::Unknown(Undecided { check, reason }) => write!(f, "unknown: {check}: {reason}"),
            Verdict::Violated(violation) => write!(f, "violated: {}: {}", violation.check, violation.summary),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_more_severe_verdict_wins() {
        let unknown = || Verdict::unknown("a", "out of memory");
        let violated = || Verdict::from(Violation::new("b", "two leaders"));
        assert_eq!(Verdict::Ok.and(unknown()), unknown());
        assert_eq!(violated().and(unknown()), violated());
        assert_eq!(unknown().and(violated()), violated());
        assert_eq!(Verdict::Ok.and(Verdict::Ok), Verdict::Ok);
    }
}

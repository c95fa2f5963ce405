//! When two violations are the same failure. Sweeps, fleets, minimizing and hunts all compare an [`Identity`].
//!
//! A check states the [details](ViolationDetails) of its violation. One that returns only a message, as a user's monitor does, gets
//! them estimated from that message here.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_core::verdict::{Undecided, Verdict};
use stormglass_core::verdict::{Violation, ViolationDetails};
use stormglass_plan::diagnosis::Needs;
use stormglass_plan::hazard::Hazard;
use stormglass_plan::secrets;

use crate::names::PANIC;
use crate::report::Report;

/// Equal for all runs that fail in the same way. Files store it, so it has no secrets.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Identity {
    check: String,
    rule: Rule,
    /// The place in the tested code.
    place: Option<String>,
    /// What the failure needs, if that is known and differs from everyday faults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    needs: Option<String>,
}

/// Which rule of a check is broken.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Rule {
    Stated(String),
    /// The check has stated none, so its message without names and numbers stands for it.
    Message(String),
}

impl Identity {
    /// The identity of a violation.
    #[must_use]
    pub fn of(violation: &Violation) -> Identity {
        let ViolationDetails { rule, place, .. } = &*violation.details;
        let rule = rule.as_ref().map_or_else(
            || Rule::Message(form(&violation.summary)),
            |it| Rule::Stated(secrets::masked(it).into()),
        );
        Identity { check: violation.check.clone(), rule, place: place.clone(), needs: None }
    }

    /// The identity of a panic with this text and place.
    pub(crate) fn of_panic(text: &str, place: Option<String>) -> Identity {
        Identity { check: PANIC.to_owned(), rule: Rule::Message(form(text)), place, needs: None }
    }

    /// The identity of the verdict of a run, with what it needs; `None` if it is no violation.
    #[must_use]
    pub fn of_report(report: &Report) -> Option<Identity> {
        Some(Identity::of(report.verdict.violation()?).with_needs_of(report))
    }

    /// The same, but different from that of a failure with other needs.
    #[must_use]
    pub fn with_needs_of(self, report: &Report) -> Identity {
        let needs = report.diagnosis.as_ref().map(|it| &it.needs);
        Identity {
            needs: needs.filter(|it| it.hazards != [Hazard::EverydayFaults]).map(Needs::classes),
            ..self
        }
    }

    pub(crate) fn check(&self) -> &str {
        &self.check
    }

    /// Whether they are equal, apart from numbers that one message leaves out.
    pub(crate) fn resembles(&self, other: &Identity) -> bool {
        let is_alike = match (&self.rule, &other.rule) {
            (Rule::Message(one), Rule::Message(other)) => one.replace("# ", "") == other.replace("# ", ""),
            (one, other) => one == other,
        };
        is_alike && (&self.check, &self.place) == (&other.check, &other.place)
    }

    /// The form in which summaries store it.
    #[must_use]
    pub fn stored(&self) -> Signature {
        let (Rule::Stated(rule) | Rule::Message(rule)) = &self.rule;
        let shape = self.place.as_ref().map_or_else(|| rule.clone(), |place| format!("{rule}, {place}"));
        let needs = self.needs.as_ref().map(|needs| format!("; needs {needs}")).unwrap_or_default();
        Signature { check: self.check.clone(), shape: shape + &needs }
    }
}

impl fmt::Display for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Signature { check, shape } = self.stored();
        write!(f, "{check}: {shape}")
    }
}

/// As [`skeleton`], and also without the numbers inside of a word such as `Some(13)`.
fn form(message: &str) -> String {
    let is_separator = |letter: char| !letter.is_alphanumeric();
    let part = |part: &str| {
        let word = part.trim_end_matches(is_separator);
        skeleton(word) + &part[word.len()..]
    };
    skeleton(message).split_inclusive(is_separator).map(part).collect()
}

/// The identity of an undecided verdict for an entry of `known`: its reason without numbers and remedies. A run that has tested nothing has none.
#[must_use]
pub fn doubt_of(verdict: &Verdict) -> Option<String> {
    let Verdict::Unknown(Undecided { check, reason }) = verdict else { return None };
    let what = reason.split(['\n', ';']).next().unwrap_or_default();
    let is_waivable = !["limits", "vacuity", "script", "kept-plan", "all-conditions", "unrecorded", "alerts"]
        .contains(&&check[..]);
    is_waivable.then(|| form(what))
}

/// The nodes that a violation is about.
pub(crate) fn accused(violation: &Violation) -> Vec<NodeId> {
    let in_message = || violation.summary.split([' ', ',']).filter_map(|word| word.parse().ok()).collect();
    violation.details.involved.as_ref().map_or_else(in_message, |involved| involved.nodes.clone())
}

/// The form of a violation: the check, and its summary without names and numbers. Different assertions can have the same form.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Signature {
    /// The name of the check.
    pub check: String,
    /// The summary without names and numbers: `read # → #: no order of these # operations can explain it`.
    pub shape: String,
}

impl Signature {
    /// The signature of this violation.
    #[must_use]
    pub fn of(violation: &Violation) -> Signature {
        Signature { check: violation.check.clone(), shape: skeleton(&violation.summary) }
    }
}

/// Removes everything that differs from run to run: numbers, times, and names of nodes and clients.
fn skeleton(sentence: &str) -> String {
    let mut shape = String::new();
    let mut blank = false;
    for word in secrets::masked(sentence).split_whitespace() {
        let bare = word.trim_matches(|letter: char| !letter.is_alphanumeric());
        // `AC5` and `G1a` are names of rules and stay; `n5`, `58`, `1.902s` and `596us` do not.
        let term = bare.chars().next().is_some_and(char::is_uppercase);
        let varies = bare.contains(|letter: char| letter.is_ascii_digit()) && !term;
        if varies && blank {
            continue;
        }
        blank = varies;
        if !shape.is_empty() {
            shape.push(' ');
        }
        shape.push_str(if varies { "#" } else { word });
    }
    shape
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_that_debug_prints_do_not_split_a_failure() {
        assert_eq!(form("G1a: Some(13) after Ok(n2) → AC5 at 1.5s"), "G1a: Some(#) after Ok(#) → AC5 at #");
    }

    /// Two runs that fail in the same way have the same shape, whatever their numbers.
    #[test]
    fn a_shape_leaves_out_names_and_numbers() {
        let cases = [
            (
                "read 0 → 1062: no order of these 2 operations can explain it",
                "read # → # no order of these # operations can explain it",
            ),
            (
                "n1 came back in term 4 after it had acted in term 12",
                "# came back in term # after it had acted in term #",
            ),
            (
                "AC5: nothing fails any more, and n17 never decided",
                "AC5: nothing fails any more, and # never decided",
            ),
            ("held by n1, n2 n3 for 1.5s", "held by # for #"),
        ];
        for (sentence, shape) in cases {
            assert_eq!(skeleton(sentence), shape);
        }
    }
}

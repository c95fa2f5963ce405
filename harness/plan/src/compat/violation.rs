//! Carries the details of a violation through closed types.
//!
//! A check can return only a `Violation`, so it adds them as a reserved entry of the evidence. Judging moves that entry to the figures of
//! the run, so the violations of a report have only the evidence for people.

use stormglass_core::figure::{Figure, Key};
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation};

use crate::internal::ViolationDetails;

const RESERVED: &str = "stormglass details: ";

/// The violation as its check has returned it, and its details.
type Carried = (Violation, ViolationDetails);

/// The value of a figure is the time of its violation, so that a search reads few of them.
fn value_of(at: Option<Time>) -> f64 {
    at.map_or(0.0, |at| at.as_nanos() as f64)
}

impl ViolationDetails {
    /// The violation as a check returns it.
    #[must_use]
    pub fn attach(&self, mut violation: Violation) -> Violation {
        let json = serde_json::to_string(self).expect("it has no maps");
        violation.evidence.push(format!("{RESERVED}{json}"));
        violation
    }

    /// Moves the details of these verdicts to the figures of their run.
    pub fn detach(verdicts: &mut [Verdict], figures: &mut Vec<Figure>) {
        let read = |entry: &str| serde_json::from_str::<ViolationDetails>(entry.strip_prefix(RESERVED)?).ok();
        for verdict in verdicts {
            if let Verdict::Violated(violation) = verdict
                && let Some((index, details)) = violation
                    .evidence
                    .iter()
                    .enumerate()
                    .rev()
                    .find_map(|(index, entry)| Some((index, read(entry)?)))
            {
                violation.evidence.remove(index);
                figures.push(details.into_figure(violation));
            }
        }
    }

    /// The figure that carries the details of this violation in a report.
    pub fn into_figure(self, violation: &Violation) -> Figure {
        let carried: Carried = (violation.clone(), self);
        Figure {
            about: serde_json::to_string(&carried).expect("it has no maps"),
            ..Figure::keyed(Key::Violation, value_of(violation.at))
        }
    }

    /// The details of a violation of the run with these figures. They are empty if its check has stated none.
    #[must_use]
    pub fn of(violation: &Violation, figures: &[Figure]) -> ViolationDetails {
        let name = Key::Violation.name();
        // A panic can get its time later, and judging can add evidence.
        let near =
            figures.iter().filter(|it| it.name == name && [0.0, value_of(violation.at)].contains(&it.value));
        let is_its = |(it, _): &Carried| {
            (&it.check, &it.summary) == (&violation.check, &violation.summary)
                && violation.evidence.starts_with(&it.evidence)
        };
        let found = near.filter_map(|it| serde_json::from_str(&it.about).ok()).find(is_its);
        found.map(|(_, details)| details).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::NodeId;

    use super::*;

    #[test]
    fn each_violation_keeps_its_details_and_its_evidence() {
        let cases = [(1, 5, "a"), (2, 6, "a"), (3, 6, "b")].map(|(number, at, line)| {
            let (at, evidence) = (Some(Time::from_nanos(at)), vec![format!("{RESERVED}{line}")]);
            let details = ViolationDetails::of_rule(format!("rule \"{number}\""), &[NodeId(number)]);
            (Violation { at, evidence, ..Violation::new("check", "the same text") }, details)
        });
        let mut verdicts = cases.clone().map(|(violation, details)| details.attach(violation).into());
        let mut figures = Vec::new();
        ViolationDetails::detach(&mut verdicts, &mut figures);
        for ((violation, details), verdict) in cases.iter().zip(&verdicts) {
            assert_eq!(verdict.violation(), Some(violation));
            assert_eq!(ViolationDetails::of(violation, &figures), *details);
        }
        assert_eq!(
            ViolationDetails::of(&Violation::new("check", "other"), &figures),
            ViolationDetails::default()
        );
    }
}

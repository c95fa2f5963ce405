//! The result of a run, as far as minimization needs it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Violation;
use stormglass_plan::plan::Plan;

/// Identifies equal violations: the check, and its summary without names and numbers.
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
    for word in sentence.split_whitespace() {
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

/// The violation that a run of a plan showed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Identifies the violation.
    pub signature: Signature,
    /// When the violation was complete, if it has a time.
    pub at: Option<Time>,
    /// The ids in the plan of the conflicting operations.
    pub conflicting: Vec<u64>,
    /// When operations were invoked, by their ids in the plan; empty if unknown.
    pub invoked: Vec<(u64, Time)>,
    /// The faults that affected nodes, by index in the plan, each with these nodes.
    pub injected_faults: Vec<(usize, Vec<NodeId>)>,
}

/// The result of running one candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// The violation, if it is the one to preserve.
    pub finding: Option<Finding>,
    /// The cost in simulated events. Equal for equal plans.
    pub work: u64,
}

/// Runs plans. This is the minimizer's only access to a system.
pub trait Trial: Sync {
    /// Runs this plan.
    fn attempt(&self, plan: &Arc<Plan>) -> Attempt;
}

#[cfg(test)]
mod tests {
    use super::*;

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

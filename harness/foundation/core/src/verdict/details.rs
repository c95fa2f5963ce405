//! What a check states about a violation, beside its text.

use super::Violation;
use crate::id::NodeId;
use crate::random::CausalId;

/// What a check states about a violation, beside its text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ViolationDetails {
    /// Which rule of the check is broken, such as one assertion. It is equal in all runs that fail in this way, and is compared exactly.
    pub rule: Option<String>,
    /// The rule with what went wrong, if that is all that an entry of `known` must name. Otherwise the entry needs a pattern.
    pub finding: Option<String>,
    /// The place in the tested code: `at src/node.rs:42`.
    pub place: Option<String>,
    /// What it is about. `None` if the summary is a message of the user, of which the check knows nothing.
    pub involved: Option<Involved>,
    /// The line of a program's log that most likely names the cause.
    pub log_line: Option<String>,
}

/// The parts of a run that a violation is about, beside its conflicting operations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Involved {
    /// The nodes.
    pub nodes: Vec<NodeId>,
    /// The ids with which these faults began.
    pub faults: Vec<CausalId>,
}

impl ViolationDetails {
    /// The violation with these details.
    #[must_use]
    pub fn attach(&self, violation: Violation) -> Violation {
        Violation { details: Box::new(self.clone()), ..violation }
    }

    /// These nodes have broken this rule.
    pub fn of_rule(rule: impl Into<String>, nodes: &[NodeId]) -> ViolationDetails {
        let involved = Involved { nodes: nodes.to_vec(), ..Involved::default() };
        ViolationDetails { rule: Some(rule.into()), involved: Some(involved), ..ViolationDetails::default() }
    }

    /// The code of the user has panicked at this place.
    #[must_use]
    pub fn of_panic(place: Option<String>) -> ViolationDetails {
        ViolationDetails { place, ..ViolationDetails::default() }
    }
}

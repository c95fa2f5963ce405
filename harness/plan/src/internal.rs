//! What only the crates of Stormglass share. Nothing here is promised to other programs.

pub mod classes;
pub mod points;
pub mod requests;
pub mod script;
pub mod secrets;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_core::random::{CausalId, Seed};

use crate::hazard::Hazard;

/// What a check states about a violation, beside its text. `compat/violation.rs` carries it through the closed types.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViolationDetails {
    /// Which rule of the check is broken, such as one assertion. It is equal in all runs that fail in this way, and is compared exactly.
    pub rule: Option<String>,
    /// The place in the tested code: `at src/node.rs:42`.
    pub place: Option<String>,
    /// What it is about. `None` if the summary is a message of the user, of which the check knows nothing.
    pub involved: Option<Involved>,
    /// The line of a program's log that most likely names the cause.
    pub log_line: Option<String>,
}

/// The parts of a run that a violation is about, beside its conflicting operations.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Involved {
    pub nodes: Vec<NodeId>,
    /// The ids with which these faults began.
    pub faults: Vec<CausalId>,
}

impl ViolationDetails {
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

/// What a failure needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Needs {
    /// In order. It is empty if the failure needs no fault, and has everyday faults only if they are enough.
    pub hazards: Vec<Hazard>,
    /// The same for people, with the kinds of faults and the settings.
    pub text: String,
}

impl Needs {
    /// The hazards alone: `a power loss and disk errors`.
    #[must_use]
    pub fn classes(&self) -> String {
        let all: Vec<String> = self.hazards.iter().map(ToString::to_string).collect();
        if all.is_empty() { "no fault".to_owned() } else { all.join(" and ") }
    }
}

/// What gentler runs have shown about a failure. `compat/needs.rs` carries it in a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagnosis {
    pub needs: Needs,
    /// The entries of `[[known]]` that accept the violations of the run, as TOML.
    pub known: Vec<String>,
    /// The same entries as YAML or Rust, if the user has a Compose file or a test with `Hosts` instead of a scenario.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub translated: Vec<String>,
}

/// A failure that needs more than its scenario promises.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeyondPromise {
    pub seed: Seed,
    pub check: String,
    pub message: String,
    pub needs: Needs,
}

//! What gentler runs show about a failure: what it needs, and whether that is beyond the promise of its scenario.

use serde::{Deserialize, Serialize};
use stormglass_core::random::Seed;

use crate::hazard::Hazard;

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

/// What gentler runs have shown about a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagnosis {
    /// What the failure needs.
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
    /// The seed that fails.
    pub seed: Seed,
    /// The check that does not pass.
    pub check: String,
    /// What the check says.
    pub message: String,
    /// What the failure needs.
    pub needs: Needs,
}

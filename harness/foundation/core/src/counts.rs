//! What a run counts beside its measurements: the cases of checks, the evidence for claims, and what it has reached.

use crate::coverage::Coverage;
use crate::evidence::Evidence;
use crate::finding::{Note, Showing};
use crate::reach::{Inside, Reachable};
use crate::time::Time;

/// The counts of one run. A sweep adds them up.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// The cases of each check, with its name. A check can have several entries.
    pub cases: Vec<(String, Coverage)>,
    /// What the run has shown about the claims of its scenario, each with its number of cases or its seed.
    pub evidence: Vec<(Evidence, u64)>,
    /// What it has found beside the verdicts of checks.
    pub notes: Vec<(Note, Showing)>,
    /// The conditions and `buggify` points, each with whether the run has reached it. Nodes and monitors may use the same name.
    pub reached: Vec<(Reachable, String, bool)>,
    /// What it has reached inside of real programs.
    pub inside: Inside,
    /// When steps of an operator have changed a node, each with the name of its step.
    pub steps: Vec<(String, Time)>,
    /// Whether its script has asked for each fault in a block.
    pub has_block: bool,
}

impl Counts {
    /// Adds the counts of another part of the same run.
    pub fn add(&mut self, other: &Counts) {
        self.cases.extend_from_slice(&other.cases);
        self.evidence.extend_from_slice(&other.evidence);
        self.notes.extend_from_slice(&other.notes);
        self.reached.extend_from_slice(&other.reached);
        self.inside.merge(&other.inside);
        self.steps.extend_from_slice(&other.steps);
        self.has_block |= other.has_block;
    }

    /// The cases of one check.
    pub fn cases_of(&self, check: &str) -> impl Iterator<Item = Coverage> {
        self.cases.iter().filter(move |(own, _)| own == check).map(|&(_, cases)| cases)
    }
}

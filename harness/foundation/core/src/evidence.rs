//! What one run has shown about a claim of its scenario. Evidence travels as figures, so sweeps and fleets add it up.

use serde::{Deserialize, Serialize};

use crate::counts::Counts;

/// The claim that every client is served after the faults. Its cases are runs.
pub const EACH_CLIENT: &str = "each client after the faults";

/// The name of a condition ends with this if a program has declared an `always`, which some run must evaluate.
pub const IS_EVALUATED: &str = " is evaluated";

/// What a claim is about. Reports list claims in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Topic {
    /// A bound on a measure, or a promised time.
    Objective,
    /// An assertion of a program.
    Assertion,
    /// A kind of operation, or each client, is served after the faults.
    Recovery,
    /// Reads show whether a fault has lost earlier writes.
    Data,
    /// A group of programs runs at the end, or has finished.
    Service,
    /// A fault, or a step of an operator, happens.
    Fault,
    /// A role moves to another node.
    Failover,
    /// A check of the system holds.
    Check,
    /// The conditions and points of the system are reached.
    Reach,
    /// Anything else that limits what the runs have tested.
    Run,
}

/// What a run has found about a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Finding {
    /// Cases about which the scenario claims nothing.
    Exempt,
    /// Cases in which the claim would have failed if it were false.
    Judged,
    /// Cases that could not be judged. A sweep with only such cases is undecided.
    Lacking,
    /// The run is undecided because of the claim. Its number is the seed.
    Undecided,
    /// The run has violated the claim. Its number is the seed.
    Violated,
}

/// One kind of evidence about one claim.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Evidence {
    /// What the claim is about.
    pub topic: Topic,
    /// What was found.
    pub finding: Finding,
    /// What the cases are, in the plural. It names the reason if they are not judged. Users' text belongs in `claim`.
    pub cases: String,
    /// The name of the claim.
    pub claim: String,
}

/// Adds evidence about one claim to the counts of a run.
pub struct Witness<'w> {
    topic: Topic,
    claim: &'w str,
    counts: &'w mut Counts,
}

impl Topic {
    /// The claim of this topic with this name.
    pub const fn claim<'w>(self, claim: &'w str, counts: &'w mut Counts) -> Witness<'w> {
        Witness { topic: self, claim, counts }
    }
}

impl Witness<'_> {
    /// Also a count of zero is recorded, so that the claim is listed.
    pub fn judged(&mut self, count: usize, cases: &str) -> &mut Self {
        self.add(Finding::Judged, count as u64, cases)
    }

    /// Counts cases about which the scenario claims nothing.
    pub fn exempt(&mut self, count: usize, cases: &str) -> &mut Self {
        if count > 0 { self.add(Finding::Exempt, count as u64, cases) } else { self }
    }

    /// Counts cases that could not be judged.
    pub fn lacking(&mut self, count: usize, cases: &str) -> &mut Self {
        if count > 0 { self.add(Finding::Lacking, count as u64, cases) } else { self }
    }

    /// Counts the cases. If there are none, the run is one of these `runs`.
    pub fn judged_or(&mut self, count: usize, cases: &str, runs: &str) -> &mut Self {
        self.judged(count, cases).lacking((count == 0).into(), runs)
    }

    /// Adds a finding with its number of cases, or with its seed.
    pub fn add(&mut self, finding: Finding, value: u64, cases: &str) -> &mut Self {
        let evidence =
            Evidence { topic: self.topic, finding, cases: cases.to_owned(), claim: self.claim.to_owned() };
        self.counts.evidence.push((evidence, value));
        self
    }
}

//! The result of one seed. It is small, so that the results of a million seeds fit into memory.

use stormglass_availability::Distribution;
use stormglass_availability::Measured;
use stormglass_core::counts::Counts;
use stormglass_core::figure::Figure;
use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_core::trace::Trace;
use stormglass_core::verdict::{Undecided, Verdict, Violation};
use stormglass_plan::diagnosis::{BeyondPromise, Diagnosis};
use stormglass_plan::effect::Effects;
use stormglass_plan::engine::{Digest, Stats};

use crate::host_names::HostNames;

#[allow(missing_docs, reason = "docs/reference/json.md describes the other fields")]
mod search_counts;
mod remarks;

pub(crate) use remarks::Remarks;
pub use search_counts::{Level, SearchCounts};

/// The check of alerting rules, which an outside judge adds to a case.
pub const ALERTS: &str = "alerts";

/// The check of the bounds of all figures. Its excused cases are the runs that exceeded a bound, and passed.
#[doc(hidden)]
pub const WITHIN_BOUNDS: &str = stormglass_subject::judge::WITHIN_BOUNDS.name;

/// The cases of a written fault in the [counts](stormglass_core::coverage) of a run: the members that it hit, and those that the budget spared.
pub const TARGETS: &str = "targets";

/// The result of one run.
#[must_use]
#[derive(Clone, Debug)]
pub struct Report {
    /// The seed that was run.
    pub seed: Seed,
    /// The most severe verdict.
    pub verdict: Verdict,
    /// Every verdict that is not ok, in order of time and then of check.
    pub verdicts: Vec<Verdict>,
    /// Equal for equal runs.
    pub digest: Digest,
    /// Counts of what happened.
    pub stats: Stats,
    /// How many operations were invoked.
    pub invoked: usize,
    /// How many of them completed ok.
    pub succeeded: usize,
    /// What faults did, by kind: how many began, and their total effect.
    pub effects: Effects,
    /// The availability, or why it could not be measured. Only for a case that [measures](crate::Case::measuring) it.
    pub availability: Option<Box<Result<Measured, Undecided>>>,
    /// What the system and its monitors measured, and what the bounds of the scenario judged.
    pub figures: Vec<Figure>,
    /// The cases of each check, the evidence for each claim, and what the run has reached.
    pub counts: Counts,
    /// How much of the systematic search has come with the seed.
    pub search: SearchCounts,
    /// What its failure needs, once gentler runs have shown that.
    pub diagnosis: Option<Diagnosis>,
    /// The failures of the seed and of its tries that need more than the scenario promises, by their kinds.
    pub beyond_promise: Vec<(String, BeyondPromise)>,
    /// The names that the user has given to hosts.
    pub host_names: HostNames,
    /// Availability, errors, latencies, recovery times, losses and machines. Only for a case that [measures](crate::Case::measuring) them.
    pub common_figures: Vec<Figure>,
    /// The samples of the durations among those figures, by their names.
    pub distributions: Vec<(&'static str, Distribution)>,
    /// Whether alerting rules were tested with this run.
    pub alerts_checked: bool,
    /// The loss that was expected, and why: faults exceeded the budget.
    pub expected_loss: Option<String>,
    /// How many faults affected at least one node or client.
    pub faults: usize,
    /// The services and named hosts that they hit, unless these are all of them.
    pub hit: Vec<String>,
    /// The timeline of the violation. Only for a traced run.
    pub timeline: Vec<Line>,
    /// The trace. Only for a traced run.
    pub trace: Option<Trace>,
}

impl Report {
    /// The report of a run that ended without a result, such as one that panicked.
    pub fn without_result(seed: Seed, violation: Violation) -> Report {
        Report::of_verdict(seed, violation.into())
    }

    /// A report that has only a verdict.
    pub fn of_verdict(seed: Seed, verdict: Verdict) -> Report {
        Report {
            seed,
            verdicts: Vec::from_iter((!verdict.is_ok()).then(|| verdict.clone())),
            verdict,
            digest: Digest(0),
            stats: Stats::default(),
            invoked: 0,
            succeeded: 0,
            effects: Effects::new(),
            availability: None,
            figures: Vec::new(),
            counts: Counts::default(),
            search: SearchCounts::default(),
            diagnosis: None,
            beyond_promise: Vec::new(),
            host_names: HostNames::default(),
            common_figures: Vec::new(),
            distributions: Vec::new(),
            alerts_checked: false,
            expected_loss: None,
            faults: 0,
            hit: Vec::new(),
            timeline: Vec::new(),
            trace: None,
        }
    }
}

/// One line of a timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// When it happened.
    pub at: Time,
    /// What happened.
    pub text: String,
    /// Whether it is part of the violation: one of the operations or events that conflict.
    pub conflicting: bool,
    /// Whether it tells the beginning or the end of a fault.
    pub is_fault: bool,
}

/// The cases of a known failure, whose name takes the place of the check. The runs that show it count as excused.
#[doc(hidden)]
pub const KNOWN: &str = "runs with a known failure";

/// The cases of a monitor whose violation a loss of data has excused. Other runs have no such cases.
#[doc(hidden)]
pub const AFTER_LOSS: &str = "violations after a loss of data";

/// The figure of a run in which one kind of operation was not served within the bound on the RTO, while others were.
#[doc(hidden)]
pub const OUTAGE_OF_ONE_KIND: &str = "outage of one kind";

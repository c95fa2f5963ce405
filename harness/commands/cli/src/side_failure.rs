//! Failures outside the seeds of a sweep. Every report must include them, or it would look green beside them.

use stormglass_core::random::Seed;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_explore::Report;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::findings::Findings;
use stormglass_report::sweeps::{ReportedFailure, ScenarioResult};
use stormglass_report::{Outcome, Tally};

use crate::exit::ExitStatus;

/// What has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// A kept plan does not give the result that it expects.
    KeptPlan,
    /// The seed that found a planted bug also fails without it.
    CorrectVersion,
    /// Two machines of a fleet had different results for the same seeds.
    RepeatedRange,
    /// No run has reached a condition, and all of them are demanded.
    Condition,
}

impl Cause {
    /// All causes, each with its noun in the totals.
    pub(crate) const NOUNS: [(Cause, &str); 4] = [
        (Cause::KeptPlan, "kept plan"),
        (Cause::CorrectVersion, "correct version"),
        (Cause::RepeatedRange, "repeated range"),
        (Cause::Condition, "condition"),
    ];
}

/// Reports for other programs show it as a scenario of its own, whose only run has this verdict.
pub(crate) struct SideFailure {
    pub(crate) cause: Cause,
    pub(crate) page: String,
    /// The path of the plan or the scenario.
    file: Option<String>,
    /// The command that shows the failure.
    replay: String,
    scenario: Scenario,
    seed: Seed,
    verdict: Verdict,
    tally: Tally,
}

impl SideFailure {
    /// A failure without a page, a file and a command.
    pub(crate) fn new(
        cause: Cause,
        scenario: Scenario,
        seed: Seed,
        verdict: impl Into<Verdict>,
    ) -> SideFailure {
        let (mut tally, verdict) = (Tally::default(), verdict.into());
        let blank = Report::without_result(seed, Violation::new("", ""));
        tally.add(Report { verdict: verdict.clone(), verdicts: vec![verdict.clone()], ..blank }, &Expect::Ok);
        let (page, replay) = (String::new(), String::new());
        SideFailure { cause, page, file: None, replay, scenario, seed, verdict, tally }
    }

    /// Adds the text that reports show, the file that they point to, and the command that shows the failure.
    pub(crate) fn shown(self, page: String, file: Option<String>, replay: String) -> SideFailure {
        SideFailure { page, file, replay, ..self }
    }

    pub(crate) fn exit_status(&self) -> ExitStatus {
        if self.verdict.violation().is_some() { ExitStatus::Violated } else { ExitStatus::Undecided }
    }

    pub(crate) fn result(&self) -> ScenarioResult<'_> {
        let SideFailure { page, file, replay, scenario, seed, verdict, tally, .. } = self;
        let failure = ReportedFailure { seed: *seed, verdict, page: page.clone(), replay: replay.clone() };
        ScenarioResult {
            scenario,
            file: file.clone(),
            tally,
            outcome: if verdict.violation().is_some() { Outcome::Violated } else { Outcome::Unknown },
            findings: Findings::of(scenario, tally),
            failures: vec![failure],
        }
    }
}

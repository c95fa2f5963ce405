//! The result of a sweep: counts, the first failure of each kind, and whether the scenario expected it.

use std::time::Duration;

use serde::Serialize;
use stormglass_core::counts::Counts;
use stormglass_core::evidence::{Finding, Topic};
use stormglass_core::random::Seed;
use stormglass_core::sorted::SortedSet;
use stormglass_core::verdict::Verdict;
use stormglass_explore::FailureGroups;
use stormglass_explore::report::{Report, SearchCounts};
use stormglass_plan::effect::{Effect, Effects};
use stormglass_plan::kind::Kind;
use stormglass_plan::scenario::{Expect, Scenario};

use crate::availability::AvailabilitySummary;
use crate::claims::{self, Claims};
use crate::coverage::Checked;
use crate::figures::Figures;
use crate::totals::Totals;

/// The combined results of one scenario over many seeds.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    /// The number of runs.
    pub runs: u64,
    /// The number of seeds that were not run, because the sweep was interrupted or had found its planted bug.
    pub skipped: u64,
    /// Runs in which all checks passed.
    pub ok: u64,
    /// Runs with a violation.
    pub violated: u64,
    /// Runs without a violation in which a check could not decide.
    pub unknown: u64,
    /// Runs with an expected loss of data: faults destroyed more copies than the system survives.
    pub expected_losses: u64,
    /// The first seed with an expected loss, and its description.
    pub first_loss: Option<(Seed, String)>,
    /// The number of events in all runs.
    pub events: u64,
    /// The number of operations in all runs.
    pub operations: u64,
    /// The number of faults in all runs that had a target.
    pub faults: u64,
    /// For each kind of fault, how often it was injected and its total effect.
    pub effects: Effects,
    /// The availability over all runs, if the sweep measures it.
    pub availability: Option<AvailabilitySummary>,
    /// The figures of all runs.
    pub figures: Figures,
    /// What they have counted beside their measurements.
    pub totals: Totals,
    /// Their common figures, if the sweep measures them.
    pub common_figures: Figures,
    /// Runs with which alerting rules were tested.
    pub alerts_checked: u64,
    /// The virtual time of all runs. Of a billion runs it is more than a `Duration` of the simulation can hold.
    pub virtual_time: Duration,
    /// The violations, grouped by kind.
    pub failure_groups: FailureGroups,
    /// The first run in which a check could not decide.
    pub first_unknown: Option<Report>,
    /// The first violation of a check that the scenario expects.
    pub found: Option<Report>,
}

/// The outcome of a sweep, compared with what its scenario expects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// All runs passed, as expected.
    Ok,
    /// The planted bug was found, as expected.
    Found,
    /// There was no violation, but in at least one run a check could not decide, the sweep was interrupted, or it
    /// [lacks evidence](Tally::missing) for a claim of its scenario.
    Unknown,
    /// The planted bug was not found, or only by a check that is not expected to find it.
    NotFound,
    /// There was an unexpected violation.
    Violated,
}

impl Tally {
    /// Adds a report. Reports must be added in order of seed.
    pub fn add(&mut self, report: Report, expect: &Expect) {
        self.runs += 1;
        self.events += report.stats.events;
        if let Some(loss) = &report.expected_loss {
            self.expected_losses += 1;
            self.first_loss.get_or_insert_with(|| (report.seed, loss.clone()));
        }
        if let Some(run) = &report.availability {
            let summary = self.availability.get_or_insert_default();
            summary.add(report.seed, run);
            summary.add_figures(&report);
        }
        self.totals.merge(Totals::of(&report));
        self.figures.add(&report.figures);
        self.add_failed_checks(&report);

        self.common_figures.add(&report.common_figures);
        self.alerts_checked += u64::from(report.alerts_checked);
        self.operations += report.invoked as u64;
        self.faults += report.faults as u64;
        for (&kind, &(faults, effect)) in &report.effects {
            let (sum, all) = self.effects.entry(kind).or_default();
            *sum += faults;
            *all += effect;
        }
        self.virtual_time += Duration::from_nanos(report.stats.ended.as_nanos());
        match &report.verdict {
            Verdict::Ok => self.ok += 1,
            Verdict::Unknown(_) => {
                self.unknown += 1;
                self.first_unknown.get_or_insert(report);
            }
            Verdict::Violated(_) => {
                self.violated += 1;
                if self.found.is_none() && names_expected(&report, expect) {
                    self.found = Some(report.clone());
                }
                self.failure_groups.add(&report);
            }
        }
    }

    /// Counts every check that has not passed, and not only the most severe one.
    fn add_failed_checks(&mut self, report: &Report) {
        let failed = report.verdicts.iter().filter(|it| !it.is_ok() && !report.verdict.is_ok());
        let mut counts = Counts::default();
        for (check, is_violated) in
            SortedSet::from_iter(failed.map(|it| (it.check(), it.violation().is_some())))
        {
            let finding = if is_violated { Finding::Violated } else { Finding::Undecided };
            Topic::Check.claim(check, &mut counts).add(finding, report.seed.0, "");
        }
        self.totals.merge(Totals::of_counts(&counts));
    }

    /// The violation with the smallest seed.
    #[must_use]
    pub fn first_violation(&self) -> Option<&Report> {
        self.failure_groups.groups().first().map(|group| &group.first)
    }

    /// Whether the planted bug has been found, so that more runs cannot change the outcome.
    #[must_use]
    pub const fn settled(&self) -> bool {
        self.found.is_some()
    }

    /// Kinds of faults that were injected but never had an effect, with their number. They tested nothing.
    pub fn without_effect(&self) -> impl Iterator<Item = (Kind, u64)> + '_ {
        let ineffective = self.effects.iter().filter(|(_, (_, effect))| effect.is_none());
        ineffective.map(|(&kind, &(faults, _))| (kind, faults))
    }

    /// Kinds of faults that the budget kept from every node, with their number.
    pub fn always_spared(&self) -> impl Iterator<Item = (Kind, u64)> + '_ {
        let spared = self
            .effects
            .iter()
            .filter(|(_, (_, effect))| effect.spared > 0 && Effect { spared: 0, ..*effect }.is_none());
        spared.map(|(&kind, &(faults, _))| (kind, faults))
    }

    /// What each check has judged and excused.
    #[must_use]
    pub fn checked(&self) -> Checked {
        Checked::of(&self.totals)
    }

    /// How much of the systematic search the runs have done; `None` if they had none.
    #[doc(hidden)]
    #[must_use]
    pub fn searched(&self) -> Option<SearchCounts> {
        Some(self.totals.search).filter(|it| *it != SearchCounts::default())
    }

    /// What the scenario claims, and what the runs have shown about each claim.
    #[doc(hidden)]
    #[must_use]
    pub fn claims(&self, scenario: &Scenario) -> Claims {
        Claims::of(scenario, self)
    }

    /// The first claim without the evidence that a pass needs, such as an objective that nothing judged, or a fault that never happened.
    #[must_use]
    pub fn missing(&self, scenario: &Scenario) -> Option<String> {
        self.claims(scenario).missing()
    }

    /// Names a fault that did nothing.
    #[doc(hidden)]
    #[must_use]
    pub fn never_happened(&self, of: &str) -> Option<String> {
        claims::never_happened(self, of)
    }

    /// The doubt about a scenario with random outages, if no run had one.
    #[doc(hidden)]
    pub fn without_outages(&self, scenario: &Scenario) -> Option<String> {
        claims::without_outages(self, scenario)
    }

    /// The faults and figures of one run.
    #[doc(hidden)]
    #[must_use]
    pub fn of_faults(report: &Report) -> Tally {
        let mut tally = Tally {
            runs: 1,
            faults: report.faults as u64,
            effects: report.effects.clone(),
            totals: Totals::of(report),
            ..Tally::default()
        };
        tally.figures.add(&report.figures);
        tally
    }

    /// Whether the runs had faults, and none of them both had an effect and met a request.
    #[doc(hidden)]
    #[must_use]
    pub fn faults_met_nothing(&self) -> bool {
        let effects = &self.effects;
        let has_met = |effect: &Effect| effect.overlapped > 0 && !effect.is_none();
        !effects.is_empty() && !effects.values().any(|(_, effect)| has_met(effect))
    }

    /// The outcome of the sweep, compared with what the scenario expects.
    #[must_use]
    pub fn outcome(&self, scenario: &Scenario) -> Outcome {
        self.claims(scenario).outcome(&scenario.expect, self)
    }
}

fn names_expected(report: &Report, expect: &Expect) -> bool {
    match expect {
        Expect::Ok => false,
        // Code that leaves the simulation, or does not repeat, has not been tested.
        Expect::Violated => {
            !stormglass_explore::is_refusal(&report.verdict) && report.verdict.check() != "determinism"
        }
        Expect::ViolatedBy(checks) => {
            let named = |verdict: &Verdict| checks.iter().any(|check| check == verdict.check());
            report.verdicts.iter().filter(|verdict| verdict.violation().is_some()).any(named)
        }
    }
}

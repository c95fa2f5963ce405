//! The result of a sweep: counts, the first failure of each kind, and whether the scenario expected it.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::Serialize;
use stormglass_core::figure::Unit;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::FailureGroups;
use stormglass_explore::report::{OUTAGE_OF_ONE_KIND, Report};
use stormglass_plan::effect::{Effect, Effects, from_closed};
use stormglass_plan::kind::{Family, Kind, OpenKind};
use stormglass_plan::outages::Outages;
use stormglass_plan::scenario::{Expect, Scenario};

use crate::availability::AvailabilitySummary;
use crate::coverage::{Checked, is_measurement};
use crate::figures::{Figures, with_unit};
use crate::reach::{Reached, merge_conditions};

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
    /// For each kind of fault, how often it was injected and its total effect. [`Tally::all_effects`] also has the newer kinds.
    pub effects: BTreeMap<Kind, (u64, Effect)>,
    /// The availability over all runs, if the sweep measures it.
    pub availability: Option<AvailabilitySummary>,
    /// The figures of all runs.
    pub figures: Figures,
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
    /// [missed](Checked::missing) what the scenario asks for.
    Unknown,
    /// The planted bug was not found, or only by a check that is not expected to find it.
    NotFound,
    /// There was an unexpected violation.
    Violated,
}

impl Tally {
    /// Adds a report. Reports must be added in order of seed.
    pub fn add(&mut self, mut report: Report, expect: &Expect) {
        self.runs += 1;
        self.events += report.stats.events;
        if let Some(loss) = &report.expected_loss {
            self.expected_losses += 1;
            self.first_loss.get_or_insert_with(|| (report.seed, loss.clone()));
        }
        if let Some(run) = &report.availability {
            let summary = self.availability.get_or_insert_default();
            summary.add(report.seed, run);
            summary.add_figures(report.seed, &report.common_figures);
        }
        merge_conditions(&mut report.figures);
        self.figures.add(&report.figures);
        report.common_figures.retain(|figure| is_measurement(&figure.name));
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

    /// For each kind of fault, how often it was injected and its total effect.
    #[must_use]
    pub fn all_effects(&self) -> Effects {
        from_closed(&self.effects, &mut self.figures.0.iter().map(|(name, one)| (&name[..], one.total())))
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

    /// A sentence for each fault or `buggify` point that tested less than it seems to.
    #[must_use]
    pub fn warnings(&self, scenario: &Scenario) -> Vec<String> {
        let mut warnings = self.checked().warnings();
        warnings.extend(self.checked().known().map(|(name, shown, runs)| match shown {
            0 => format!("{name} matched none of {runs} runs; remove it when its bug is gone"),
            _ => format!("{name} occurred in {shown} of {runs} runs; with `--set known=[]` they fail"),
        }));
        warnings.extend(self.figures.0.get(OUTAGE_OF_ONE_KIND).map(|outage| {
            format!(
                "one kind of operation failed for {}, longer than `rto`, while others succeeded; `unavailable-at-most` with `of = \"each-kind\"` bounds that",
                with_unit(outage.max, Unit::Seconds)
            )
        }));
        let spared: Vec<&str> = self.always_spared().map(|(kind, _)| kind.name()).collect();
        if !spared.is_empty() {
            warnings.push(format!("the `budget` spared every node from {}", spared.join(", ")));
        }
        let effects = self.all_effects();
        // Every storm draws it, although many programs have one thread.
        let is_unasked = |kind: OpenKind| {
            kind == OpenKind::Preempt && scenario.nemesis.as_ref().is_some_and(|it| it.faults.is_none())
        };
        for (kind, &(faults, _)) in
            effects.iter().filter(|&(&kind, (_, effect))| effect.is_none() && !is_unasked(kind))
        {
            let times = if faults == 1 { "once".to_owned() } else { format!("{faults} times") };
            let needs = kind.needs().map(|needs| format!(": {needs}")).unwrap_or_default();
            warnings.push(format!("{kind} was injected {times} and never had an effect{needs}"));
        }
        for (kind, (_, effect)) in
            effects.iter().filter(|_| scenario.nemesis.is_none() && self.operations > 0)
        {
            if kind.family() == Family::Region && effect.overlapped == 0 {
                warnings.push(format!("no request met the {kind}, so the figures say nothing about it"));
            }
        }
        if scenario.nemesis.is_some() && self.checked().kept_all_roles() {
            warnings.push(
                "no node took a new role after a fault, so no failover was tested; faults must outlast the timeouts of the system".to_owned(),
            );
        }
        warnings.extend(Reached::of(scenario, self).warnings());
        warnings.extend(self.without_outages(scenario));
        warnings
    }

    /// The warning for a scenario with random outages, if no run had one.
    #[doc(hidden)]
    pub fn without_outages(&self, scenario: &Scenario) -> Option<String> {
        let Outages { mtbf, .. } = scenario.outages?;
        let [mtbf, chaos] =
            [mtbf, scenario.phases.chaos].map(|span| with_unit(span.as_secs_f64(), Unit::Seconds));
        (self.figures.0.get(Outages::DRAWN)?.max == 0.0).then(|| {
            format!(
                "[outages] drew no outage in any run, so the figures say nothing about outages: `mtbf` is {mtbf}, and the chaos phase \
                 lasts {chaos}; for rare outages, write one as a [[fault]] and give its rate to `model downtime`"
            )
        })
    }

    /// What each check has judged and excused.
    #[must_use]
    pub fn checked(&self) -> Checked {
        Checked::in_sweep(&self.figures)
    }

    /// As [`Checked::missing`], and also a nemesis that the budget kept from all nodes, or a drill whose faults did nothing.
    #[must_use]
    pub fn missing(&self, scenario: &Scenario) -> Option<String> {
        self.checked().missing(scenario).or_else(|| self.missing_faults(scenario))
    }

    /// The faults and figures of one run.
    #[doc(hidden)]
    #[must_use]
    pub fn of_faults(report: &Report) -> Tally {
        let mut tally =
            Tally { faults: report.faults as u64, effects: report.effects.clone(), ..Tally::default() };
        tally.figures.add(&report.figures);
        tally
    }

    pub(crate) fn missing_faults(&self, scenario: &Scenario) -> Option<String> {
        let is_spared = |kind: &Kind| self.always_spared().any(|(spared, _)| spared == *kind);
        let is_idle = scenario
            .nemesis
            .as_ref()
            .and_then(|it| it.faults.as_ref())
            .is_some_and(|kinds| !kinds.is_empty() && kinds.iter().all(is_spared));
        let reason = || "no fault happened, because the `budget` spared every node".to_owned();
        let is_drill = scenario.nemesis.is_none() && !scenario.faults.is_empty();
        (is_idle && self.faults == 0)
            .then(reason)
            .or_else(|| self.never_happened("drill").filter(|_| is_drill))
    }

    /// Names a crash that never came, or a fault of a disk or a process that did nothing while no other one destroyed anything. A cut of the
    /// network has happened even if no message tried to cross it.
    #[doc(hidden)]
    #[must_use]
    pub fn never_happened(&self, of: &str) -> Option<String> {
        let effects = self.all_effects();
        let is_mild = |it: &Effect| it.dropped + it.downs + it.bytes + it.syncs + it.accesses == 0;
        let are_mild = effects.values().all(|(_, effect)| is_mild(effect));
        let (kind, _) = effects.iter().filter(|(_, (_, effect))| effect.is_none()).find(|(kind, _)| {
            matches!(kind, OpenKind::Crash | OpenKind::CrashAtPoint | OpenKind::CrashInRecovery)
                || are_mild && matches!(kind.family(), Family::Process | Family::Disk)
        })?;
        Some(format!("the {kind} of this {of} never had an effect"))
    }

    /// Whether the runs had faults, and none of them both had an effect and met a request.
    #[doc(hidden)]
    #[must_use]
    pub fn faults_met_nothing(&self) -> bool {
        let effects = self.all_effects();
        let has_met = |effect: &Effect| effect.overlapped > 0 && !effect.is_none();
        !effects.is_empty() && !effects.values().any(|(_, effect)| has_met(effect))
    }

    /// The outcome of the sweep, compared with what the scenario expects.
    #[must_use]
    pub fn outcome(&self, scenario: &Scenario) -> Outcome {
        match (&scenario.expect, &self.found) {
            (Expect::Ok, _) if self.violated > 0 => Outcome::Violated,
            (Expect::Ok, _) if self.unknown > 0 || self.skipped > 0 => Outcome::Unknown,
            (Expect::Ok, _) if self.missing(scenario).is_some() => Outcome::Unknown,
            (Expect::Ok, _) => Outcome::Ok,
            (Expect::Violated | Expect::ViolatedBy(_), Some(_)) => Outcome::Found,
            (Expect::Violated | Expect::ViolatedBy(_), None) if self.skipped > 0 => Outcome::Unknown,
            (Expect::Violated | Expect::ViolatedBy(_), None) => Outcome::NotFound,
        }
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

//! Adds the check `alerts` to a case.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::milestone::Milestone;
use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_explore::report::Line;
use stormglass_explore::{Case, OutsideJudge, Report};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;

use crate::alerts::check::{AlertCheck, needs_promtool};
use crate::alerts::promtool::{INSTALL, Promtool};
use crate::alerts::rule_test::RuleTest;

/// A sweep checks the alerts of one in this many seeds, because `promtool` takes much longer than a run.
const SAMPLE_INTERVAL: u64 = 100;

/// The case of a scenario in `folder`, which also checks its alerts: in its first seed and in every hundredth from there. Without
/// `promtool` the case is unchanged, and its reports say that alerts were not checked.
///
/// # Errors
/// If the table `[alerts]` is invalid, or the rules cannot be read.
pub fn checked(case: Case, scenario: &Scenario, folder: &Path) -> Result<Case, Problem> {
    let Some(check) = AlertCheck::of(scenario, folder)? else { return Ok(case) };
    Ok(check.sampling(case, scenario))
}

impl AlertCheck {
    /// As [`checked`], for rules that were already read.
    #[must_use]
    pub fn sampling(self, case: Case, scenario: &Scenario) -> Case {
        let Some(promtool) = Promtool::find() else { return case };
        let every = if needs_promtool(scenario) { 1 } else { SAMPLE_INTERVAL };
        self.added_to(case, promtool, Seed(scenario.first_seed), every)
    }

    /// Why a sweep of these seeds does not check the alerts of a scenario, if it does not. `engine` runs the sweep.
    #[must_use]
    pub fn why_unchecked(scenario: &Scenario, engine: &str, seeds: &Range<u64>) -> Option<&'static str> {
        scenario.alerts.as_ref()?;
        let is_sampled = |seed: u64| seed.abs_diff(scenario.first_seed).is_multiple_of(SAMPLE_INTERVAL);
        if Promtool::find().is_none() {
            Some(INSTALL)
        } else if engine != "kernel" {
            Some("only the kernel can scrape the nodes of a run")
        } else if !needs_promtool(scenario) && !seeds.clone().any(is_sampled) {
            Some(
                "only the first seed of a scenario and every hundredth from there are tested; `alerts` tests any seed",
            )
        } else {
            None
        }
    }

    /// The same case, which also checks alerts in the seed `first` and in all seeds a multiple of `every` away from it. Only runs in
    /// the kernel can be scraped.
    #[must_use]
    pub fn added_to(self, case: Case, promtool: Promtool, first: Seed, every: u64) -> Case {
        let sample = Sample {
            check: self,
            promtool,
            first,
            every,
            results: Mutex::default(),
            latest: Mutex::default(),
        };
        case.judged_by(Arc::new(sample))
    }
}

/// The seeds whose alerts are checked.
struct Sample {
    check: AlertCheck,
    promtool: Promtool,
    first: Seed,
    every: u64,
    /// Many seeds run twice to verify that they are deterministic. They are tested once.
    results: Mutex<BTreeMap<Seed, Tested>>,
    /// The test of the seed that was judged last. The page of that seed needs it again.
    latest: Mutex<Option<(Seed, RuleTest)>>,
}

struct Tested {
    result: (Verdict, Vec<Line>),
    remarks: Vec<String>,
}

impl Sample {
    fn verdict(&self, case: &Case, seed: Seed) -> Result<(Verdict, Vec<Line>), Problem> {
        let Sample { check, promtool, results, latest, .. } = self;
        let results = || results.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = results().get(&seed) {
            return Ok(known.result.clone());
        }
        let test = check.test(case, seed)?;
        let result = check.judge(promtool, &test)?;
        results().insert(seed, Tested { result: result.clone(), remarks: test.remarks() });
        *latest.lock().unwrap_or_else(PoisonError::into_inner) = Some((seed, test));
        Ok(result)
    }
}

impl OutsideJudge for Sample {
    fn judge(&self, case: &Case, seed: Seed, report: &mut Report) -> Result<(), Problem> {
        let is_sampled = seed.0.abs_diff(self.first.0).is_multiple_of(self.every);
        let is_complete = report.verdicts.iter().all(|verdict| verdict.check() != "limits");
        if !is_sampled || !is_complete || case.engine() != "kernel" {
            return Ok(());
        }
        let (verdict, timeline) = self.verdict(case, seed)?;
        report.alerts_checked = true;
        if !verdict.is_ok() {
            report.verdicts.push(verdict.clone());
            // A violation of the system comes first: it may be the reason for the alerts.
            if report.verdict.violation().is_none() {
                (report.verdict, report.timeline) = (verdict, timeline);
            }
        }
        Ok(())
    }

    /// When each alert fires and resolves.
    fn milestones(&self, case: &Case, seed: Seed) -> Result<Vec<(Time, Milestone)>, Problem> {
        let known = self.latest.lock().unwrap_or_else(PoisonError::into_inner).take_if(|(of, _)| *of == seed);
        let test = known.map_or_else(|| self.check.test(case, seed), |(_, test)| Ok(test))?;
        self.check.milestones(&self.promtool, &test)
    }

    fn remarks(&self) -> Vec<String> {
        let results = self.results.lock().unwrap_or_else(PoisonError::into_inner);
        results.values().next().map(|first| first.remarks.clone()).unwrap_or_default()
    }
}

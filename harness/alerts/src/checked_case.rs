//! Adds the check `alerts` to a case.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::random::Seed;
use stormglass_core::trace::Trace;
use stormglass_core::verdict::Verdict;
use stormglass_explore::blame::{Blame, Forks};
use stormglass_explore::host_names::HostNames;
use stormglass_explore::incident::{Incident, Messages};
use stormglass_explore::report::Line;
use stormglass_explore::shrink::Options;
use stormglass_explore::{Case, LastSteps, Minimized, Plans, Recording, Report, Searching, Walk};
use stormglass_logging::Directives;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_subject::Simulation;

use crate::check::{AlertCheck, needs_promtool};
use crate::promtool::{INSTALL, Promtool};
use crate::rule_test::RuleTest;

/// A sweep checks the alerts of one in this many seeds, because `promtool` takes much longer than a run.
const SAMPLE_INTERVAL: u64 = 100;

/// The case of a scenario in `folder`, which also checks its alerts: in its first seed and in every hundredth from there. Without
/// `promtool` the case is unchanged, and its reports say that alerts were not checked.
///
/// # Errors
/// If the table `[alerts]` is invalid, or the rules cannot be read.
pub fn checked(case: Box<dyn Case>, scenario: &Scenario, folder: &Path) -> Result<Box<dyn Case>, Problem> {
    let Some(check) = AlertCheck::of(scenario, folder)? else { return Ok(case) };
    Ok(check.sampling(case, scenario))
}

impl AlertCheck {
    /// As [`checked`], for rules that were already read.
    #[must_use]
    pub fn sampling(self, case: Box<dyn Case>, scenario: &Scenario) -> Box<dyn Case> {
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
    pub fn added_to(self, case: Box<dyn Case>, promtool: Promtool, first: Seed, every: u64) -> Box<dyn Case> {
        let sample = Sample {
            check: self,
            promtool,
            first,
            every,
            results: Mutex::default(),
            latest: Mutex::default(),
        };
        Box::new(CheckedCase { case, sample: Arc::new(sample) })
    }
}

struct CheckedCase {
    case: Box<dyn Case>,
    sample: Arc<Sample>,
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

impl CheckedCase {
    fn judge(&self, seed: Seed) -> Result<(Verdict, Vec<Line>), Problem> {
        let Sample { check, promtool, results, latest, .. } = &*self.sample;
        let results = || results.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = results().get(&seed) {
            return Ok(known.result.clone());
        }
        let test = check.test(&*self.case, seed)?;
        let result = check.judge(promtool, &test)?;
        results().insert(seed, Tested { result: result.clone(), remarks: test.remarks() });
        *latest.lock().unwrap_or_else(PoisonError::into_inner) = Some((seed, test));
        Ok(result)
    }

    /// Marks when each alert fires and resolves.
    fn mark_alerts(&self, seed: Seed, incident: &mut Incident) -> Result<(), Problem> {
        let Sample { check, promtool, latest, .. } = &*self.sample;
        let known = latest.lock().unwrap_or_else(PoisonError::into_inner).take_if(|(of, _)| *of == seed);
        let test = known.map_or_else(|| check.test(&*self.case, seed), |(_, test)| Ok(test))?;
        for (at, milestone) in check.milestones(promtool, &test)? {
            incident.marks.add(at, milestone);
        }
        Ok(())
    }

    fn around(&self, case: Box<dyn Case>) -> Box<dyn Case> {
        Box::new(CheckedCase { case, sample: self.sample.clone() })
    }
}

#[deny(clippy::missing_trait_methods)]
impl Case for CheckedCase {
    fn run(&self, seed: Seed, tracing: Tracing) -> Result<Report, Problem> {
        let mut report = self.case.run(seed, tracing)?;
        let is_sampled = seed.0.abs_diff(self.sample.first.0).is_multiple_of(self.sample.every);
        let is_complete = report.verdicts.iter().all(|verdict| verdict.check() != "limits");
        if !is_sampled || !is_complete || self.engine() != "kernel" {
            return Ok(report);
        }
        let (verdict, timeline) = self.judge(seed)?;
        report.alerts_checked = true;
        if !verdict.is_ok() {
            report.verdicts.push(verdict.clone());
            // A violation of the system comes first: it may be the reason for the alerts.
            if report.verdict.violation().is_none() {
                (report.verdict, report.timeline) = (verdict, timeline);
            }
        }
        Ok(report)
    }

    fn diagnose(&self, report: &mut Report) {
        self.case.diagnose(report);
    }

    fn trace_until_panic(&self, seed: Seed, tracing: Tracing) -> Option<Trace> {
        self.case.trace_until_panic(seed, tracing)
    }

    fn last_steps(&self, seed: Seed) -> Option<LastSteps> {
        self.case.last_steps(seed)
    }

    fn measuring(self: Box<Self>) -> Box<dyn Case> {
        Box::new(CheckedCase { case: self.case.measuring(), sample: self.sample })
    }

    fn logging(&self, directives: &Directives) -> Box<dyn Case> {
        self.around(self.case.logging(directives))
    }

    fn on(&self, engine: &str) -> Result<Box<dyn Case>, Problem> {
        Ok(self.around(self.case.on(engine)?))
    }

    fn engines(&self) -> Vec<&'static str> {
        self.case.engines()
    }

    fn engine(&self) -> &'static str {
        self.case.engine()
    }

    fn warnings(&self) -> &[String] {
        self.case.warnings()
    }

    fn remarks(&self) -> Vec<String> {
        let results = self.sample.results.lock().unwrap_or_else(PoisonError::into_inner);
        results.values().next().map(|first| first.remarks.clone()).unwrap_or_default()
    }

    fn repeats(&self) -> bool {
        self.case.repeats()
    }

    fn host_names(&self, seed: Seed) -> HostNames {
        self.case.host_names(seed)
    }

    fn plans(&self) -> Option<Plans<'_>> {
        self.case.plans()
    }

    fn with_search(&self, first: Seed, searching: Searching) -> Option<Box<dyn Case>> {
        Some(self.around(self.case.with_search(first, searching)?))
    }

    fn shared(&self) -> Option<Box<dyn Case>> {
        Some(self.around(self.case.shared()?))
    }

    fn is_costly(&self) -> bool {
        self.case.is_costly()
    }

    fn page(&self, seed: Seed) -> Result<String, Problem> {
        self.case.page(seed)
    }

    fn file(&self, seed: Seed) -> Result<String, Problem> {
        self.case.file(seed)
    }

    fn start(&self, seed: Seed) -> Result<(Arc<Plan>, Box<dyn Simulation>), Problem> {
        self.case.start(seed)
    }

    fn walk(&self, seed: Seed) -> Result<Box<dyn Walk>, Problem> {
        self.case.walk(seed)
    }

    fn record(&self, seed: Seed) -> Result<Recording, Problem> {
        self.case.record(seed)
    }

    fn record_incident(&self, seed: Seed, messages: Messages) -> Result<(Recording, Incident), Problem> {
        let (recording, mut incident) = self.case.record_incident(seed, messages)?;
        let problem = match recording.report.verdict.check() {
            "panic" => Some("the run panicked".to_owned()),
            _ => self.mark_alerts(seed, &mut incident).err().map(|problem| problem.message),
        };
        incident
            .remarks
            .extend(problem.map(|why| format!("The alerts of Prometheus are not marked: {why}.")));
        Ok((recording, incident))
    }

    fn shrink(&self, seed: Seed, check: &str, options: &Options<'_>) -> Result<Option<Minimized>, Problem> {
        self.case.shrink(seed, check, options)
    }

    fn shrink_saving(
        &self,
        seed: Seed,
        check: &str,
        options: &Options<'_>,
        save: Option<&(dyn Fn(&str) + Sync)>,
    ) -> Result<Option<Minimized>, Problem> {
        self.case.shrink_saving(seed, check, options, save)
    }

    fn blame(&self, seed: Seed, check: &str, forks: &Forks<'_>) -> Result<Option<Blame>, Problem> {
        self.case.blame(seed, check, forks)
    }
}

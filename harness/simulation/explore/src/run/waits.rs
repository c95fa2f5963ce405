//! Measures real programs in a short run without faults. The limits with which they wait become the timers of their storm. If the scenario
//! leaves the warm-up open and no operation succeeds soon after it, the warm-up becomes a quarter longer than the time until the first success.
//!
//! That run begins like seed 0, so a sweep continues the same boot. It happens only when a seed needs its results.

use std::sync::Arc;

use stormglass_core::numbered::sort_by;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::{Plan, Timeline};
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_subject::FinishedRun;

use super::panics::catch_panic;
use crate::prepare::{Case, PlanSource, Trial};

/// How long the run continues after the warm-up. A wait counts when it begins.
const WATCHED: Duration = Duration::from_secs(2);

impl Case {
    /// The plan of a seed, and the system with the settings of that plan.
    pub(crate) fn trial(&self, seed: Seed) -> Result<Trial, Problem> {
        if let Some(trial) = self.trial_of_experiment(seed) {
            return trial;
        }
        if let Some(trial) = self.trial_of_try(seed) {
            return Ok(trial);
        }
        match &self.source {
            PlanSource::Scenario(scenario)
                if self.has_open_warm_up(scenario) || scenario.follows_timers(seed, self.system.facts()) =>
            {
                self.draw(self.measured_source(), seed)
            }
            source => self.draw(source, seed),
        }
    }

    pub(crate) fn measured_source(&self) -> &PlanSource {
        match (&self.source, &self.with_waits) {
            (PlanSource::Scenario(scenario), Some(known)) => {
                known.get_or_init(|| self.on_own_thread(|| self.measure(scenario)))
            }
            _ => &self.source,
        }
    }

    pub(crate) fn on_own_thread<T: Send>(&self, work: impl FnOnce() -> T + Send) -> T {
        self.setup.on_own_thread(work)
    }

    /// As [`Case::trial`], but an error if the engine cannot run the plan.
    pub(crate) fn supported_trial(&self, seed: Seed) -> Result<Trial, Problem> {
        self.supported(self.trial(seed)?)
    }

    fn has_open_warm_up(&self, scenario: &Scenario) -> bool {
        scenario.phases.warm_up == Phases::default().warm_up
            && scenario.workload.is_some()
            && self.setup.search.is_possible()
    }

    /// If a run fails, nothing is measured. The seeds then report why.
    fn measure(&self, scenario: &Scenario) -> PlanSource {
        let run_for = |span| {
            let first = self.draw(&self.source, Seed(0)).ok()?;
            let calm = first.with_times(Arc::new(calm(&first.plan, span)));
            catch_panic(|| super::run(&calm, Tracing::Off, Probe::default()).0).ok()
        };
        let first_success = |run: &FinishedRun| {
            run.history
                .outline()
                .operations()
                .iter()
                .filter_map(|it| it.outcome.ok().and(it.completed))
                .map(|it| it.at)
                .min()
        };
        let (mut run, mut measured, is_open) =
            (run_for(WATCHED), scenario.clone(), self.has_open_warm_up(scenario));
        if is_open && run.as_ref().is_some_and(|run| first_success(run).is_none()) {
            run = run_for(scenario.phases.chaos);
        }
        let start = run.as_ref().and_then(first_success).map(|at| at.since(Time::ZERO));
        if let Some(start) = start.filter(|&start| is_open && start > scenario.phases.warm_up * 3 / 2) {
            measured.phases.warm_up = Duration::from_secs((start.as_millis() * 5 / 4).div_ceil(1_000));
        }
        with_timers(&measured, run.iter().flat_map(|run| run.counts.inside.waits.iter().copied()).collect())
    }
}

fn calm(plan: &Plan, span: Duration) -> Plan {
    let (mut plan, Timeline { warm_up, chaos, .. }) = (plan.clone(), plan.timeline);
    let end = warm_up + span;
    plan.timeline = Timeline { warm_up, chaos: end, heal: end, settle: end, end };
    plan.operations.retain(|operation| operation.at < end.min(chaos));
    plan.faults.clear();
    plan
}

/// A long storm lasts eight times its timer, and each virtual second of real programs is costly. So a longer timer must be named.
fn with_timers(scenario: &Scenario, waits: Vec<Duration>) -> PlanSource {
    let (mut scenario, chaos) = (scenario.clone(), scenario.phases.chaos);
    if let Some(timers) = scenario.nemesis.as_mut().and_then(|nemesis| nemesis.timers.as_mut()) {
        timers.extend(waits.into_iter().chain([chaos / 12, chaos / 4]));
        timers.retain(|&timer| timer <= chaos / 2);
        sort_by(timers, Ord::cmp);
        timers.dedup();
    }
    PlanSource::of(scenario)
}

//! Gives a storm of real programs their timers: the limits with which they wait in a short run without faults.
//!
//! That run begins like seed 0, so a sweep continues the same boot. It happens only when a seed needs the timers.

use std::sync::Arc;

use stormglass_core::figure::{Figure, Key};
use stormglass_core::numbered::sort_by;
use stormglass_core::random::Seed;
use stormglass_core::time::Duration;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::{OpenPlan, Timeline};
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::OpenScenario;

use super::panics::catch_panic;
use crate::prepare::{PlanSource, Prepared, Trial};

/// How long the run continues after the warm-up. A wait counts when it begins.
const WATCHED: Duration = Duration::from_secs(2);

impl Prepared {
    /// The plan of a seed, and the system with the settings of that plan.
    pub(crate) fn trial(&self, seed: Seed) -> Result<Trial, Problem> {
        let source = match (&self.source, &self.with_waits) {
            (PlanSource::Scenario(scenario, _), Some(known))
                if scenario.follows_timers(seed, self.system.facts()) =>
            {
                known.get_or_init(|| with_timers(scenario, self.waits()))
            }
            _ => &self.source,
        };
        self.draw(source, seed)
    }

    /// As [`Prepared::trial`], but an error if the engine cannot run the plan.
    pub(crate) fn supported_trial(&self, seed: Seed) -> Result<Trial, Problem> {
        self.supported(self.trial(seed)?)
    }

    /// Empty if the run fails. The seeds then report why.
    fn waits(&self) -> Vec<Duration> {
        let calm =
            self.draw(&self.source, Seed(0)).and_then(|first| first.with_plan(Arc::new(calm(&first.plan))));
        let run =
            calm.ok().and_then(|calm| catch_panic(|| super::run(&calm, Tracing::Off, Probe::default())).ok());
        let wait = |figure: &Figure| if let Key::Wait(limit) = figure.key() { Some(limit) } else { None };
        run.iter().flat_map(|(run, ..)| &run.figures).filter_map(wait).collect()
    }
}

fn calm(plan: &OpenPlan) -> OpenPlan {
    let (mut plan, warm_up) = (plan.clone(), plan.timeline.warm_up);
    let end = warm_up + WATCHED;
    plan.timeline = Timeline { warm_up, chaos: end, heal: end, settle: end, end };
    plan.operations.retain(|operation| operation.at < end);
    plan.faults.clear();
    plan
}

/// A long storm lasts eight times its timer, and each virtual second of real programs is costly. So a longer timer must be named.
fn with_timers(scenario: &OpenScenario, waits: Vec<Duration>) -> PlanSource {
    let (mut scenario, chaos) = (scenario.clone(), scenario.phases.chaos);
    if let Some(timers) = scenario.nemesis.as_mut().and_then(|nemesis| nemesis.timers.as_mut()) {
        timers.extend(waits.into_iter().chain([chaos / 12, chaos / 4]));
        timers.retain(|&timer| timer <= chaos / 2);
        sort_by(timers, Ord::cmp);
        timers.dedup();
    }
    PlanSource::of(scenario)
}

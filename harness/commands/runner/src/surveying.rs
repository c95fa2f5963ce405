//! Runs the experiments of a stack. A sweep of storms needs only their cells.

use std::ops::ControlFlow;
use std::sync::atomic::AtomicBool;

use stormglass_explore::resilience::Resilience;
use stormglass_explore::survey::{has_survey, start_experiments, start_survey};
use stormglass_explore::{Case, Report};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;

use crate::progress::{self, Progress};
use crate::sweeping::follow;

/// Which experiments run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// Those without a fault, and the cells.
    Cells,
    /// The tries too.
    All,
}

impl Extent {
    /// What a sweep of this many storms needs beside them. Only cells judge objectives, and a later fault of a storm often repairs the harm of an earlier one,
    /// so a sweep that is not shorter than the default one has them too.
    #[must_use]
    pub fn beside_storms(scenario: &Scenario, case: &Case, seeds: u64) -> Option<Extent> {
        let objectives = scenario.params.get("stack").and_then(|it| it.get("objectives")?.as_array());
        let is_full = seeds >= scenario.seeds;
        (has_survey(case) && (is_full || objectives.is_some_and(|it| !it.is_empty())))
            .then_some(Extent::Cells)
    }
}

/// The survey of one stack.
pub struct Surveying<'s> {
    /// The name of its scenario.
    pub name: &'s str,
    /// What runs.
    pub case: &'s Case,
    /// Which experiments.
    pub extent: Extent,
    /// How many run at once.
    pub jobs: usize,
    /// It is set if the survey should stop.
    pub stop: Option<&'s AtomicBool>,
}

impl Surveying<'_> {
    /// Passes on the report of each experiment, with the result so far. Returns `None` if it was stopped before the first one.
    ///
    /// # Errors
    /// If the run without faults has no result.
    pub fn run(&self, each: &mut dyn FnMut(&Resilience, Report)) -> Result<Option<Resilience>, Problem> {
        let Surveying { name, case, extent, jobs, stop } = *self;
        let (mut progress, mut begun) = (Progress::new(progress::LONG_SWEEP), None);
        follow(start_survey(case), stop, &mut |resilience| {
            begun = begun.take().or(resilience);
            progress.show(&format!("{name}: the runs without faults"));
            ControlFlow::Continue(())
        })?;
        let is_stopped = stop.is_some_and(|it| it.load(std::sync::atomic::Ordering::Relaxed));
        let Some(mut result) = begun.filter(|_| !is_stopped) else { return Ok(None) };

        if extent == Extent::Cells {
            (result.planned, result.left_out) = (result.until_last_cell, 0);
        }
        follow(start_experiments(case, result.planned, jobs), stop, &mut |conducted| {
            if let Some((experiment, report)) = conducted {
                result.experiments.push(experiment);
                each(&result, report);
            }
            progress.show(&format!("{name}: {} of {} experiments", result.experiments.len(), result.planned));
            ControlFlow::Continue(())
        })?;
        Ok(Some(result).filter(|it| !it.experiments.is_empty()))
    }
}

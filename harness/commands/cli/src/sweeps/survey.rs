//! Runs the experiments of a stack before its storms, and says what they find at once.

use std::ops::ControlFlow;

use stormglass_explore::Case;
use stormglass_explore::survey::{start_experiments, start_survey};
use stormglass_plan::problem::Problem;
use stormglass_report::Tally;
use stormglass_runner::output::announce;
use stormglass_runner::sweeping::follow;

use crate::progress::{self, Progress};
use crate::stop::Stoppable;
use crate::sweep_report::SweepResult;

/// Adds the experiments to a result. `show` gets its tally after each of them.
pub(super) fn run(
    case: &Case,
    result: &mut SweepResult,
    (jobs, stoppable): (usize, &Stoppable),
    show: &mut dyn FnMut(&Tally),
) -> Result<(), Problem> {
    let (mut progress, name) = (Progress::new(progress::LONG_SWEEP), result.scenario.name.clone());
    let mut begun = None;
    follow(start_survey(case), Some(stoppable.flag()), &mut |resilience| {
        begun = begun.take().or(resilience);
        progress.show(&format!("{name}: the runs without faults"));
        ControlFlow::Continue(())
    })?;
    let Some(begun) = begun.filter(|_| !stoppable.requested()) else { return Ok(()) };
    let (planned, mut done) = (begun.planned, 0);
    follow(start_experiments(case, planned, jobs), Some(stoppable.flag()), &mut |conducted| {
        if let Some((experiment, report)) = conducted {
            result.resilience.get_or_insert_with(|| begun.clone()).experiments.push(experiment);
            result.tally.add(report, &result.scenario.expect);
            show(&result.tally);
            let news = result.surveyed(String::new()).and_then(|it| it.news());
            news.iter().for_each(|it| announce(&format!("{name}: {it}")));
            done += 1;
        }
        progress.show(&format!("{name}: {done} of {planned} experiments"));
        ControlFlow::Continue(())
    })
}

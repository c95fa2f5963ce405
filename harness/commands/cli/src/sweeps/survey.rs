//! Runs the experiments of a stack before its storms, and says what they find at once.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::{panic, thread};

use stormglass_explore::Case;
use stormglass_explore::survey::run_survey;
use stormglass_plan::problem::Problem;
use stormglass_report::Tally;
use stormglass_report::resilience::Resilience;
use stormglass_runner::output::announce;

use super::patience;
use crate::progress::{self, Progress};
use crate::stop::Stoppable;
use crate::sweep_report::SweepResult;

/// Adds the experiments to a result. `show` gets its tally after each of them.
pub(super) fn run(
    case: &Arc<Case>,
    result: &mut SweepResult,
    (jobs, stoppable): (usize, &Stoppable),
    show: &mut dyn FnMut(&Tally),
) -> Result<(), Problem> {
    let ((sender, reports), case, stop) = (mpsc::channel(), Arc::clone(case), stoppable.flag());
    let thread = thread::spawn(move || {
        run_survey(&case, jobs, &mut |so_far, report| {
            let head = (so_far.experiments.len() == 1)
                .then(|| Resilience { experiments: Vec::new(), ..so_far.clone() });
            let is_sent = sender.send((head, so_far.experiments.last().cloned(), report)).is_ok();
            if is_sent && !stop.load(Ordering::Relaxed) {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        })
    });
    let (mut progress, name) = (Progress::new(progress::LONG_SWEEP), result.scenario.name.clone());
    for () in patience(stoppable) {
        match reports.recv_timeout(progress::REFRESH) {
            Ok((head, experiment, report)) => {
                result.resilience.get_or_insert(head.unwrap_or_default()).experiments.extend(experiment);
                result.tally.add(report, &result.scenario.expect);
                show(&result.tally);
                result
                    .surveyed(String::new())
                    .and_then(|it| it.news())
                    .iter()
                    .for_each(|it| announce(&format!("{name}: {it}")));
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => {
                let whole = thread.join().unwrap_or_else(|panic| panic::resume_unwind(panic))?;
                let missing = || {
                    Problem::new("", "the run without faults has ended too early for a resilience report")
                        .help("`--seeds 1` shows why")
                };
                return whole.map(drop).ok_or_else(missing);
            }
        }
        progress.show(&match &result.resilience {
            Some(it) => format!("{name}: {} of {} experiments", it.experiments.len(), it.planned),
            None => format!("{name}: the runs without faults"),
        });
    }
    Ok(())
}

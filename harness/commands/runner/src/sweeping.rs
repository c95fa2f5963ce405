//! The loop of every sweep: those of tests, `run`, `hunt`, `bugs` and `fleet`.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use stormglass_explore::{Case, Report, Running, Step, Sweep};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_report::Tally;

use crate::progress::REFRESH;
use crate::stop;

/// A run can take minutes, so a sweep that was asked to stop waits only this long for it.
const PATIENCE: Duration = Duration::from_secs(2);

/// When a sweep ends before its last seed. The default is never.
#[derive(Clone, Copy, Debug, Default)]
pub struct Until {
    /// As soon as it has found the violation that its scenario expects.
    pub found: bool,
    /// At the first violation, if its scenario expects none.
    pub violated: bool,
    /// After this many runs, or later as soon as all claims have their evidence.
    pub checked_after: Option<u64>,
}

impl Until {
    /// Only when it has found what it expects.
    pub const FOUND: Until = Until { found: true, violated: false, checked_after: None };

    fn is_reached(self, scenario: &Scenario, tally: &Tally) -> bool {
        self.found && tally.settled()
            || self.violated && scenario.expect.is_ok() && tally.violated > 0
            || self
                .checked_after
                .is_some_and(|runs| tally.runs >= runs && !tally.claims(scenario).lacks_evidence())
    }
}

/// What the caller of a sweep does while it runs.
pub trait Observer {
    /// Gets each report, in order of seed, and returns it if it counts now.
    fn admit(&mut self, report: Report) -> Option<Report> {
        Some(report)
    }

    /// Gets the tally after each report, and several times in each second without one. It can end the sweep.
    fn look(&mut self, tally: &mut Tally) -> ControlFlow<()>;
}

impl<F: FnMut(&mut Tally) -> ControlFlow<()>> Observer for F {
    fn look(&mut self, tally: &mut Tally) -> ControlFlow<()> {
        self(tally)
    }
}

/// The sweep of one scenario.
pub struct Sweeping<'s> {
    /// It says what is expected and claimed.
    pub scenario: &'s Scenario,
    /// What runs.
    pub case: &'s Case,
    /// The seeds, and how many run at once.
    pub sweep: Sweep,
    /// When it ends early.
    pub until: Until,
    /// Whether unexpected failures say what they need, so that those with different needs form different groups.
    pub diagnoses: bool,
    /// It is set if the sweep should stop.
    pub stop: Option<&'s AtomicBool>,
}

impl<'s> Sweeping<'s> {
    /// A sweep that diagnoses nothing, and that nothing stops.
    #[must_use]
    pub const fn new(scenario: &'s Scenario, case: &'s Case, sweep: Sweep, until: Until) -> Sweeping<'s> {
        Sweeping { scenario, case, sweep, until, diagnoses: false, stop: None }
    }

    /// Adds the seeds to a tally.
    ///
    /// # Errors
    /// If no plan can be drawn for a seed.
    pub fn run(&self, tally: &mut Tally, observer: &mut dyn Observer) -> Result<(), Problem> {
        let Sweeping { scenario, case, ref sweep, until, diagnoses, stop } = *self;
        let needed = until.checked_after.map_or(u64::MAX, |runs| runs.saturating_sub(tally.runs));
        let running =
            sweep.start(case, diagnoses && scenario.expect.is_ok(), sweep.seeds.start.saturating_add(needed));
        follow(running, stop, &mut |report| {
            let report = report.and_then(|report| observer.admit(report));
            let is_reached = report.is_some_and(|report| {
                tally.add(report, &scenario.expect);
                until.is_reached(scenario, tally)
            });
            observer.look(tally)?;
            if is_reached { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })
    }
}

/// Passes on the results of a sweep in their order, and `None` several times in each second without one, until `each` ends it or `stop` is set.
///
/// # Errors
/// If no plan can be drawn for a seed.
pub fn follow<T>(
    mut running: Running<T>,
    stop: Option<&AtomicBool>,
    each: &mut dyn FnMut(Option<T>) -> ControlFlow<()>,
) -> Result<(), Problem> {
    let (mut waited, is_stopped) = (Duration::ZERO, || stop.is_some_and(|it| it.load(Ordering::Relaxed)));
    while waited < PATIENCE && !(stop.is_some() && stop::is_overdue()) {
        let result = match running.step(REFRESH)? {
            Step::Ready(result) => Some(result),
            Step::Waiting => None,
            Step::Done => return Ok(()),
        };
        let has_result = result.is_some();
        if each(result).is_break() {
            running.end();
        } else if is_stopped() && stop::is_out_of_time() {
            // Such a sweep can pass, so it must not drop a run that has seen harm.
            running.finish();
            continue;
        } else if is_stopped() && has_result {
            running.end();
        }
        if !has_result && is_stopped() {
            waited += REFRESH;
        }
    }
    running.abandon();
    Ok(())
}

//! The booted clusters that a thread keeps for the next seeds of their [group](stormglass_plan::boot), and the later copies of their runs.
//!
//! A copy cannot leave its thread, so the thread owns them.

use std::cell::Cell;

use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::engine::{Digest, Tracing};
use stormglass_subject::Simulation;

use super::copies::{self, Copies};
use crate::prepare::Trial;

/// A run notes its digest this long after its boot.
const MARKED_AFTER: Duration = Duration::from_secs(1);

thread_local! {
    static BOOTS: Cell<Option<Copies>> = const { Cell::new(None) };
    static MARK: Cell<Option<(Time, Digest)>> = const { Cell::new(None) };
    static IS_AUDIT: Cell<bool> = const { Cell::new(false) };
    /// The search stays with one boot while storms go through several.
    static SEARCHED: Cell<Option<Seed>> = const { Cell::new(None) };
}

/// Until it is dropped, the runs of this thread share their boots, or do not.
pub(crate) struct Scope(Option<Copies>);

impl Scope {
    pub(crate) fn sharing() -> Scope {
        Scope(BOOTS.replace(Some(Copies::new(copies::USUAL))))
    }
}

/// Until it is dropped, the runs of this thread verify earlier ones, and so take no shortcut.
pub(crate) struct Audit {
    _boots: Scope,
    was_audit: bool,
}

impl Audit {
    pub(crate) fn begin() -> Audit {
        Audit { _boots: Scope(BOOTS.take()), was_audit: IS_AUDIT.replace(true) }
    }
}

impl Drop for Audit {
    fn drop(&mut self) {
        IS_AUDIT.set(self.was_audit);
    }
}

/// Whether the present run verifies an earlier one. It has begun at its boot, and must use the safest way to run programs.
#[must_use]
pub fn is_audit() -> bool {
    IS_AUDIT.get()
}

impl Drop for Scope {
    fn drop(&mut self) {
        BOOTS.set(self.0.take());
    }
}

/// Lends the copies of this thread to `work`, or new ones if it has none.
pub(crate) fn with_copies<T>(work: impl FnOnce(&mut Copies) -> T) -> T {
    let mut scope = Scope(BOOTS.take());
    work(scope.0.as_mut().unwrap_or(&mut Copies::new(copies::USUAL)))
}

/// Starts the run of a trial. Without a trace, it may have passed its boot already. So may a run whose story cannot wait.
pub(crate) fn start(trial: &Trial, tracing: Tracing) -> Box<dyn Simulation> {
    let watch = trial.watch.as_deref();
    let boot =
        trial.plan.boot.as_ref().filter(|_| tracing == Tracing::Off || watch.is_some_and(|it| it.is_hurried));
    let mut boots = Scope(BOOTS.take());
    let mut run = match boot.zip(boots.0.as_mut()) {
        Some((boot, copies)) => {
            let pause = watch.and_then(|it| it.pause);
            SEARCHED.set(pause.map(|_| boot.seed).or(SEARCHED.get()));
            copies.forget(|plan, _| ![Some(boot.seed), SEARCHED.get()].contains(&Some(plan.first_seed())));
            let limit = if tracing == Tracing::Off { Time::MAX } else { boot.until };
            let mut run = copies.resume(trial, &Vec::from_iter([boot.until].into_iter().chain(pause)), limit);
            if tracing != Tracing::Off {
                run.start_trace();
            }
            run
        }
        None => trial.system.start(&trial.plan, tracing),
    };
    watch.and_then(|it| it.lists_from).into_iter().for_each(|from| run.list_points(from));
    if let Some(marked) = boot.map(|boot| boot.until + MARKED_AFTER).filter(|&marked| run.now() < marked)
        && trial.setup.tried.is_none()
        && tracing == Tracing::Off
    {
        run.run_until(marked);
        MARK.set(run.digest().map(|digest| (marked, digest)));
    }
    run
}

/// A time soon after the boot of the last run on this thread, with its digest at that time. `None` if its plan had no boot.
pub(crate) fn take_mark() -> Option<(Time, Digest)> {
    MARK.take()
}

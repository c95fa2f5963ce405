//! The booted clusters that a thread of a sweep keeps for the next seeds of their [group](stormglass_plan::boot).
//!
//! A sweep reaches runs only through the trait `Case` and its wrappers, and a copy cannot leave its thread. So the thread owns them.

use std::cell::Cell;

use stormglass_core::time::{Duration, Time};
use stormglass_plan::engine::{Digest, Tracing};
use stormglass_subject::Simulation;

use super::copies::Copies;
use crate::prepare::Trial;

/// Seeds of one group can draw different clusters. A thread keeps this many of them.
const CLUSTERS: usize = 2;
/// A run notes its digest this long after its boot.
const MARKED_AFTER: Duration = Duration::from_secs(1);

thread_local! {
    static BOOTS: Cell<Option<Copies>> = const { Cell::new(None) };
    static MARK: Cell<Option<(Time, Digest)>> = const { Cell::new(None) };
}

/// Until it is dropped, the runs of this thread share their boots, or do not.
pub(crate) struct Scope(Option<Copies>);

impl Scope {
    pub(crate) fn sharing() -> Scope {
        Scope(BOOTS.replace(Some(Copies::new(CLUSTERS))))
    }

    pub(crate) fn from_the_boot() -> Scope {
        Scope(BOOTS.take())
    }
}

impl Drop for Scope {
    fn drop(&mut self) {
        BOOTS.set(self.0.take());
    }
}

/// Starts the run of a trial. Without a trace, it may have passed its boot already.
pub(super) fn start(trial: &Trial, tracing: Tracing) -> Box<dyn Simulation> {
    let Some(boot) = trial.plan.boot.as_ref().filter(|_| tracing == Tracing::Off) else {
        return trial.system.start(&trial.closed, tracing);
    };
    let mut boots = Scope(BOOTS.take());
    let mut run = match &mut boots.0 {
        Some(copies) => {
            copies.forget(|plan| plan.first_seed() != boot.seed);
            copies.resume(trial, &[boot.until], boot.until)
        }
        None => trial.system.start(&trial.closed, tracing),
    };
    let marked = boot.until + MARKED_AFTER;
    run.run_until(marked);
    MARK.set(run.digest().map(|digest| (marked, digest)));
    run
}

/// A time soon after the boot of the last run on this thread, with its digest at that time. `None` if its plan had no boot.
pub(crate) fn take_mark() -> Option<(Time, Digest)> {
    MARK.take()
}

//! Gives each run a thread on which `thread_rng` and `HashMap` follow its seed.
//!
//! Most systems use neither, so their threads stay fresh, and their runs need no other one. Where a run happens changes only its speed.

mod remote;

use std::sync::Arc;

use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_subject::{ConfiguredSystem, FinishedRun, HistoryCopier, Simulation};
use stormglass_threads::outside::{has_drawn_from_a_seed, is_fresh_thread, on_fresh_thread};

use crate::run::panics::catch_panic;
use remote::RemoteSimulation;

const THREAD_COST: u64 = 1_000;

/// A finished run on its way to another thread.
type SentRun = Box<dyn FnOnce() -> FinishedRun + Send>;

/// Whether the next run of the system needs no other thread.
pub(crate) fn can_run_here(system: &dyn ConfiguredSystem) -> bool {
    is_fresh_thread() || system.history_copier().is_none()
}

/// Runs `work`, which starts and ends one simulation of the system.
pub(crate) fn run<T: Send>(system: &dyn ConfiguredSystem, work: impl FnOnce() -> T + Send) -> T {
    if can_run_here(system) {
        return work();
    }
    let logs = tracing::dispatcher::get_default(Clone::clone);
    on_fresh_thread(|| tracing::dispatcher::with_default(&logs, || catch_panic(work)))
        .unwrap_or_else(|panic| panic.resume())
}

/// As [`run`], for a result that cannot be sent as it is.
pub(crate) fn finish(
    system: &dyn ConfiguredSystem,
    work: impl FnOnce() -> FinishedRun + Send,
) -> FinishedRun {
    match system.history_copier().filter(|_| !is_fresh_thread()) {
        Some(copier) => run(system, || send(work(), copier))(),
        None => work(),
    }
}

/// The work of starting a thread, in events, if the run that has just ended on this one has used it up.
pub(crate) fn cost(system: &dyn ConfiguredSystem) -> u64 {
    if can_run_here(system) { 0 } else { THREAD_COST }
}

/// Starts a simulation that the caller steps through.
pub(crate) fn start(
    system: &Arc<dyn ConfiguredSystem>,
    plan: &Arc<Plan>,
    tracing: Tracing,
) -> Box<dyn Simulation> {
    match system.history_copier().filter(|_| !is_fresh_thread()) {
        Some(copier) => Box::new(RemoteSimulation::start(system, plan, tracing, copier)),
        None => start_again(system, plan, tracing),
    }
}

/// As [`start`], for a plan that has run before. If that run drew no random numbers, this one needs no fresh thread.
pub(crate) fn start_again(
    system: &Arc<dyn ConfiguredSystem>,
    plan: &Arc<Plan>,
    tracing: Tracing,
) -> Box<dyn Simulation> {
    match system.history_copier().filter(|_| has_drawn_from_a_seed()) {
        Some(copier) => Box::new(RemoteSimulation::start(system, plan, tracing, copier)),
        None => system.start(plan, tracing),
    }
}

/// Whether copies of the simulations so far continue like the originals. A copy lacks the random generators of the thread.
pub(crate) fn can_copy(system: &dyn ConfiguredSystem) -> bool {
    system.facts().can_be_copied && !(has_drawn_from_a_seed() && system.history_copier().is_some())
}

fn send(run: FinishedRun, copier: HistoryCopier) -> SentRun {
    let history = copier(&*run.history);
    // The closure captures only the other fields.
    Box::new(move || FinishedRun { history, ..run })
}

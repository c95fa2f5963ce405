//! Gives each run a thread on which `thread_rng` and `HashMap` follow its seed.
//!
//! Most systems use neither, so their threads stay fresh, and their runs need no other one. Where a run happens changes only its speed.

mod remote;

use std::cell::Cell;
use std::panic::resume_unwind;
use std::sync::{Arc, mpsc};
use std::thread;

use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_subject::{ConfiguredSystem, FinishedRun, HistoryCopier, Simulation};
use stormglass_threads::outside::{has_drawn_from_a_seed, is_fresh_thread, on_fresh_thread, thread_builder};

use crate::panics::catch_panic;
use crate::shrink::{Options, Progress};
use remote::RemoteSimulation;

const THREAD_COST: u64 = 1_000;

/// A finished run on its way to another thread.
type SentRun = Box<dyn FnOnce() -> FinishedRun + Send>;

/// Runs `work`, which starts and ends one simulation of the system.
pub(crate) fn run<T: Send>(system: &dyn ConfiguredSystem, work: impl FnOnce() -> T + Send) -> T {
    if is_fresh_thread() || system.history_copier().is_none() {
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

/// Moves a whole search to a fresh thread, so that its short runs do not need one each. Its progress is reported on this thread.
pub(crate) fn search<T: Send>(options: &Options<'_>, work: impl FnOnce(&Options<'_>) -> T + Send) -> T {
    if is_fresh_thread() {
        return work(options);
    }
    let Options { effort, jobs, stop, watch } = *options;
    let (sender, progress) = mpsc::channel();
    thread::scope(|scope| {
        let search = move || {
            // Waking the other thread takes longer than a short run.
            let last = Cell::new(None);
            let watch = |now: Progress| {
                if last.replace(Some((now.spent, now.best))) != Some((now.spent, now.best)) {
                    _ = sender.send(now);
                }
            };
            work(&Options { effort, jobs, stop, watch: &watch })
        };
        let search =
            thread_builder().spawn_scoped(scope, search).expect("the system can start another thread");
        progress.into_iter().for_each(watch);
        search.join().unwrap_or_else(|panic| resume_unwind(panic))
    })
}

/// The work of starting a thread, in events, if the run that has just ended on this one has used it up.
pub(crate) fn cost(system: &dyn ConfiguredSystem) -> u64 {
    if is_fresh_thread() || system.history_copier().is_none() { 0 } else { THREAD_COST }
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
    system.copies() && !(has_drawn_from_a_seed() && system.history_copier().is_some())
}

fn send(run: FinishedRun, copier: HistoryCopier) -> SentRun {
    let history = copier(&*run.history);
    // The closure captures only the other fields.
    Box::new(move || FinishedRun { history, ..run })
}

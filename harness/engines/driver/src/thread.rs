//! Runs each plan on its own thread: the simulators use thread-locals, and a run that hangs must not block other runs.

use std::any::Any;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::Duration;

use stormglass_core::history::History;
use stormglass_core::real::Real;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_plan::engine::{Digest, Run, Stats, Tracing};
use stormglass_plan::plan::Plan;
use stormglass_threads::Patience;
use stormglass_threads::outside::seeded;

/// How much longer than its virtual time a run may take in real time, without its waits for a core. After that it counts as hung.
pub const REAL_TIME_LIMIT: Duration = Duration::from_secs(120);

/// The prefix of thread names. Panics on these threads become verdicts and are not printed.
const WORKER: &str = "stormglass-seed";

/// A function that runs a plan on the current thread.
pub type RunFn<S> = fn(&S, &Arc<Plan>, Tracing) -> Run<<S as System>::Op, <S as System>::Ret>;

/// Runs `work` on a new thread and returns its result. A panic resumes in the caller, with the name of the engine and the seed. If the run hangs,
/// the verdict names the seed, and the thread keeps running, because Rust cannot stop a thread.
pub fn run_on_own_thread<S: System>(
    engine: &'static str,
    system: &S,
    plan: &Arc<Plan>,
    tracing: Tracing,
    time_limit: Duration,
    work: RunFn<S>,
) -> Run<S::Op, S::Ret> {
    run_with_exit(engine, system, plan, tracing, time_limit, move |system, plan, tracing, _| {
        work(system, plan, tracing)
    })
}

/// Lets a run deliver its result although its thread must not continue.
pub struct ThreadExit<O, R>(SyncSender<Ended<O, R>>);

enum Ended<O, R> {
    Returned(Run<O, R>),
    Parked(Run<O, R>),
}

impl<O, R> ThreadExit<O, R> {
    /// Delivers the result and parks the thread for ever. Its memory is never freed.
    pub fn with(&self, run: Run<O, R>) -> ! {
        // The receiver may have timed out.
        drop(self.0.send(Ended::Parked(run)));
        loop {
            std::thread::park();
        }
    }
}

/// As [`run_on_own_thread`], for `work` that may have to end through a [`ThreadExit`].
pub fn run_with_exit<S: System>(
    engine: &'static str,
    system: &S,
    plan: &Arc<Plan>,
    tracing: Tracing,
    time_limit: Duration,
    work: impl FnOnce(&S, &Arc<Plan>, Tracing, ThreadExit<S::Op, S::Ret>) -> Run<S::Op, S::Ret> + Send + 'static,
) -> Run<S::Op, S::Ret> {
    let (send, receive) = sync_channel(1);
    let (system, owned_plan) = (system.clone(), plan.clone());
    let thread =
        std::thread::Builder::new().name(format!("{WORKER} {} on {engine}", plan.seed)).spawn(move || {
            // The engine's own hash maps ask for the keys that those of nodes then use too.
            let seed = (!system.allows(Real::Randomness)).then_some(owned_plan.seed);
            let run = seeded(seed, || work(&system, &owned_plan, tracing, ThreadExit(send.clone())));
            // The receiver may have timed out.
            drop(send.send(Ended::Returned(run)));
        });
    let thread = thread.expect("the operating system can start another thread");
    match receive_within(&receive, time_limit) {
        Ok(Ended::Parked(run)) => run,
        Ok(Ended::Returned(run)) => {
            // The result is complete, so errors in the engine's cleanup do not matter.
            drop(thread.join());
            run
        }
        Err(RecvTimeoutError::Disconnected) => match thread.join() {
            Err(panic) => {
                let message = format!("on {engine}, seed {}, {}", plan.seed, panic_message(&*panic));
                std::panic::resume_unwind(Box::new(message));
            }
            Ok(()) => unreachable!("a thread that returns has sent its result"),
        },
        Err(RecvTimeoutError::Timeout) => timed_out(engine, plan, time_limit),
    }
}

fn receive_within<T>(receiver: &Receiver<T>, limit: Duration) -> Result<T, RecvTimeoutError> {
    /// A thread that hangs keeps its core. Each further one would be noticed later if that load did not count.
    static HAS_HUNG: AtomicBool = AtomicBool::new(false);
    if HAS_HUNG.load(Ordering::Relaxed) {
        return receiver.recv_timeout(limit);
    }
    let mut patience = Patience::new(limit);
    loop {
        match receiver.recv_timeout(patience.interval()) {
            Err(RecvTimeoutError::Timeout) if patience.ends_after(patience.interval()) => break,
            Err(RecvTimeoutError::Timeout) => {}
            ended => return ended,
        }
    }
    HAS_HUNG.store(true, Ordering::Relaxed);
    Err(RecvTimeoutError::Timeout)
}

/// The message of a panic.
pub(crate) fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("a panic without a message")
}

fn timed_out<O, R>(engine: &str, plan: &Plan, time_limit: Duration) -> Run<O, R> {
    let reason = format!(
        "{} on {engine}, seed {}: not finished after {} s of real time. The code never yields: it may contain a loop without an \
         `await`, or a loop that waits for the virtual clock, which does not advance while code runs",
        plan.scenario,
        plan.seed,
        time_limit.as_secs()
    );
    Run {
        history: History::new(),
        verdicts: vec![Verdict::unknown("hang", reason)],
        digest: Digest(0),
        stats: Stats { ended: Time::ZERO, ..Stats::default() },
        injected_faults: Vec::new(),
        beyond_budget: None,
        figures: Vec::new(),
        counts: Default::default(),
        downs: Vec::new(),
        leadership: Vec::new(),
        recovery: None,
        trace: None,
    }
}

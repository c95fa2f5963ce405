//! Reports the seed of a run that takes far too much real time.
//!
//! A step that never ends cannot be interrupted, and CI would only show a job that timed out. So the watchdog reports
//! each run that is still going after a while, and again each time its duration has doubled. It does not affect
//! results. If the run is inside blocking code, the watchdog repeats it up to that step, to report the node and the virtual time.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use stormglass_async::Progress;
use stormglass_core::id::Address;
use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::Engine;
use stormglass_plan::plan::Plan;
use stormglass_subject::ConfiguredSystem;

use crate::timeline::last_steps;

/// How long a run may take before it is reported.
pub const LATE_AFTER: Duration = Duration::from_secs(60);

/// A run that is still going after too long.
#[derive(Clone, Debug)]
pub struct LateRun {
    /// The scenario.
    pub scenario: String,
    /// The engine that runs it.
    pub engine: &'static str,
    /// The seed.
    pub seed: Seed,
    /// How long it has run, in real time.
    pub elapsed: Duration,
    /// The node whose blocking code is running, and the virtual time.
    pub blocked: Option<(Address, Time)>,
}

impl fmt::Display for LateRun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let LateRun { scenario, engine, seed, elapsed, blocked } = self;
        write!(f, "{scenario}, seed {seed}, on {engine}: still running after {elapsed:.0?} of real time; ")?;
        if let Some((node, at)) = blocked {
            write!(f, "blocking code of {node} has not returned at {at}; ")?;
        }
        write!(
            f,
            "a loop in a node or client that waits for the clock never ends, because virtual time stops while code runs: \
             `replay {scenario} --seed {seed}`"
        )
    }
}

static WATCHDOG: OnceLock<Watchdog> = OnceLock::new();

struct Watchdog {
    report_after: Duration,
    next: AtomicU64,
    running: Mutex<BTreeMap<u64, Running>>,
}

#[derive(Clone)]
struct Running {
    since: Instant,
    /// When to report it next.
    report_after: Duration,
    system: Arc<dyn ConfiguredSystem>,
    plan: Arc<Plan>,
    engine: &'static str,
    progress: Arc<Progress>,
}

impl Running {
    fn describe(self) -> LateRun {
        let (scenario, engine, seed) = (self.plan.scenario.clone(), self.engine, self.plan.seed);
        LateRun { scenario, engine, seed, elapsed: now() - self.since, blocked: self.blocked() }
    }

    /// On a thread of its own: if the system is not deterministic, the second run can hang too.
    fn blocked(self) -> Option<(Address, Time)> {
        let resumption = self.progress.running().filter(|_| self.engine == Kernel::NAME)?;
        let (sender, found) = mpsc::channel();
        let repeat = move || {
            Progress::panic_at(resumption);
            sender.send(last_steps(&*self.system, &self.plan).and_then(|last| Some((last.address?, last.at))))
        };
        thread::Builder::new().spawn(repeat).ok()?;
        found.recv_timeout(LATE_AFTER).ok()?
    }
}

/// Starts the watchdog, which calls `report` for every run that takes longer than `report_after`, until the process ends.
/// Only the first call has an effect.
pub fn start(report_after: Duration, report: impl Fn(&LateRun) + Send + 'static) {
    let mut first = false;
    let watchdog = WATCHDOG.get_or_init(|| {
        first = true;
        Watchdog { report_after, next: AtomicU64::new(0), running: Mutex::default() }
    });
    if first {
        let watch = move || {
            loop {
                #[expect(clippy::disallowed_methods, reason = "the watchdog measures real time")]
                thread::sleep(report_after / 4);
                watchdog.late().into_iter().for_each(|run| report(&run.describe()));
            }
        };
        // If the thread cannot start, runs continue without a watchdog.
        drop(thread::Builder::new().name("stormglass-watchdog".to_owned()).spawn(watch));
    }
}

/// Watches a run until the returned guard is dropped.
pub(crate) fn watch(
    system: &Arc<dyn ConfiguredSystem>,
    plan: &Arc<Plan>,
    engine: &'static str,
) -> Option<WatchGuard> {
    let watchdog = WATCHDOG.get()?;
    let number = watchdog.next.fetch_add(1, Ordering::Relaxed);
    let (system, plan, progress) = (system.clone(), plan.clone(), Progress::start());
    let run = Running { since: now(), report_after: watchdog.report_after, system, plan, engine, progress };
    watchdog.running().insert(number, run);
    Some(WatchGuard { watchdog, number })
}

/// Watches one run while it exists.
pub(crate) struct WatchGuard {
    watchdog: &'static Watchdog,
    number: u64,
}

impl Drop for WatchGuard {
    fn drop(&mut self) {
        self.watchdog.running().remove(&self.number);
    }
}

impl Watchdog {
    fn running(&self) -> MutexGuard<'_, BTreeMap<u64, Running>> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The runs that have taken too long, each reported once per doubling.
    fn late(&self) -> Vec<Running> {
        let now = now();
        let mut running = self.running();
        let late = running.values_mut().filter_map(|run| {
            let elapsed = now.saturating_duration_since(run.since);
            (elapsed >= run.report_after).then(|| {
                run.report_after = elapsed * 2;
                run.clone()
            })
        });
        late.collect()
    }
}

#[expect(clippy::disallowed_methods, reason = "the watchdog measures real time")]
fn now() -> Instant {
    Instant::now()
}

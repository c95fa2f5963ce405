//! Ctrl-C and SIGTERM: sweeps and minimizing stop early and show their results. All other work ends immediately.
//!
//! After Ctrl-C, the current runs complete, and a second Ctrl-C ends the process. SIGTERM comes from a program that will not wait long, so it
//! has time limits. A second SIGTERM does nothing, because `timeout` sends two: to the process and to its group.
//!
//! Only `main` installs the handlers, because signals affect the whole process.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock};

use signal_hook::consts::SIGTERM;

use crate::output::notice;

/// Whether the user asked to stop.
static REQUESTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);
/// Whether the current runs have had their time after SIGTERM.
static OVERDUE: AtomicBool = AtomicBool::new(false);
/// Whether signals are handled, and their thread has yet to start. It takes address space, so only a task that can stop early starts it.
static HANDLED: AtomicBool = AtomicBool::new(false);
/// How many tasks can currently stop early.
static STOPPABLE: AtomicUsize = AtomicUsize::new(0);
/// Whether there are no such tasks, and none was asked to stop. Signal handlers need a flag.
static IDLE: LazyLock<Arc<AtomicBool>> = LazyLock::new(|| Arc::new(AtomicBool::new(true)));

/// The exit code that shells report after Ctrl-C.
const INTERRUPTED: i32 = 130;

/// Installs the signal handlers.
pub(crate) fn handle_signals() {
    let interrupted = ctrlc::set_handler(|| {
        if IDLE.load(Ordering::Relaxed) || REQUESTED.swap(true, Ordering::Relaxed) {
            std::process::exit(INTERRUPTED);
        }
        notice("\nstopping when the current runs are complete; press Ctrl-C again to stop immediately");
    });
    let idle = signal_hook::flag::register_conditional_default(SIGTERM, Arc::clone(&IDLE));
    let terminated = signal_hook::flag::register(SIGTERM, Arc::clone(&REQUESTED));
    // Without handlers, signals end the process immediately.
    drop((interrupted, idle, terminated));
    HANDLED.store(true, Ordering::Relaxed);
}

/// Starts the thread that waits for SIGTERM, and then enforces its time limits.
#[cfg(unix)]
#[allow(clippy::disallowed_methods, reason = "the sender of a signal waits in real time")]
fn limit_time_after_sigterm() -> std::io::Result<()> {
    use std::io::Read;
    use std::thread;
    use std::time::Duration;

    /// The time for the current runs of a sweep.
    const RUNS: Duration = Duration::from_secs(2);
    /// The time for everything. Docker sends SIGKILL after ten seconds.
    const PROCESS: Duration = Duration::from_secs(8);

    let (mut signals, writer) = std::io::pipe()?;
    let wait = move || {
        if signals.read_exact(&mut [0]).is_err() {
            return;
        }
        notice(&format!(
            "\nSIGTERM: stopping within {PROCESS:?}, with the results of the runs that are complete"
        ));
        thread::sleep(RUNS);
        OVERDUE.store(true, Ordering::Relaxed);
        thread::sleep(PROCESS - RUNS);
        notice("stopped before all results were printed");
        // `std::process::exit` would wait for locks that a run may hold.
        signal_hook::low_level::exit(crate::exit::ExitStatus::Undecided.code().into());
    };
    thread::Builder::new().name("stormglass-sigterm".to_owned()).spawn(wait)?;
    signal_hook::low_level::pipe::register(SIGTERM, writer).map(drop)
}

/// Whether the process is about to end, so that no run may be started or waited for.
pub(crate) fn is_overdue() -> bool {
    OVERDUE.load(Ordering::Relaxed)
}

/// While this value exists, a signal sets a flag instead of ending the process.
#[must_use]
pub(crate) struct Stoppable(());

/// Begins a task that stops early when the flag is set.
pub(crate) fn stoppable() -> Stoppable {
    if HANDLED.swap(false, Ordering::Relaxed) {
        #[cfg(unix)]
        drop(limit_time_after_sigterm());
    }
    STOPPABLE.fetch_add(1, Ordering::Relaxed);
    IDLE.store(false, Ordering::Relaxed);
    Stoppable(())
}

impl Stoppable {
    /// Whether the task should stop.
    #[allow(clippy::unused_self, reason = "only a task that can stop early reads the flag")]
    pub(crate) fn requested(&self) -> bool {
        REQUESTED.load(Ordering::Relaxed)
    }

    /// The flag, for other crates.
    #[allow(clippy::unused_self, reason = "only a task that can stop early reads the flag")]
    pub(crate) fn flag(&self) -> &'static AtomicBool {
        &REQUESTED
    }
}

impl Drop for Stoppable {
    fn drop(&mut self) {
        // After a request, a second SIGTERM must not cut off the results.
        if STOPPABLE.fetch_sub(1, Ordering::Relaxed) == 1 && !self.requested() {
            IDLE.store(true, Ordering::Relaxed);
        }
    }
}

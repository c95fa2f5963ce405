//! Ctrl-C and SIGTERM: sweeps and minimizing stop early and show their results. All other work ends immediately.
//!
//! A second Ctrl-C ends the process. A second SIGTERM does nothing, because `timeout` sends two: to the process and to its group.
//! Only `main` installs the handlers, because signals affect the whole process.

use std::io::Write as _;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock};

use signal_hook::consts::SIGTERM;

/// Whether the user asked to stop.
static REQUESTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);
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
        let words = "stopping when the current runs are complete; press Ctrl-C again to stop immediately";
        // If standard error is closed, the results still say that the sweep was stopped.
        let _ = writeln!(std::io::stderr().lock(), "\n{words}");
    });
    let idle = signal_hook::flag::register_conditional_default(SIGTERM, Arc::clone(&IDLE));
    let terminated = signal_hook::flag::register(SIGTERM, Arc::clone(&REQUESTED));
    // Without handlers, signals end the process immediately.
    drop((interrupted, idle, terminated));
}

/// While this value exists, a signal sets a flag instead of ending the process.
#[must_use]
pub(crate) struct Stoppable(());

/// Begins a task that stops early when the flag is set.
pub(crate) fn stoppable() -> Stoppable {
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

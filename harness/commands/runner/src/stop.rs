//! Ctrl-C, SIGTERM and limits of time: sweeps and minimizing stop early and show their results. All other work ends immediately.
//!
//! These are the flags. Only the `main` of a command installs the handlers that set them, because signals affect the whole process.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use stormglass_core::time::Duration;

use crate::exit::ExitStatus;
use crate::output::notice;

/// Whether the user asked to stop.
pub static REQUESTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);
/// Whether the current runs have had their time after SIGTERM.
pub static OVERDUE: AtomicBool = AtomicBool::new(false);
/// Starts the thread that handles SIGTERM. It takes address space, so only the first task that can stop early calls it.
pub static ON_FIRST_TASK: Mutex<Option<fn()>> = Mutex::new(None);
static IS_OUT_OF_TIME: AtomicBool = AtomicBool::new(false);
/// Whether a task has begun that can stop early.
static HAS_BEGUN: AtomicBool = AtomicBool::new(false);
/// How many tasks can currently stop early.
static STOPPABLE: AtomicUsize = AtomicUsize::new(0);
/// Whether there are no such tasks, and none was asked to stop. Signal handlers need a flag.
pub static IDLE: LazyLock<Arc<AtomicBool>> = LazyLock::new(|| Arc::new(AtomicBool::new(true)));

/// Whether the process is about to end, so that no run may be started or waited for.
pub fn is_overdue() -> bool {
    OVERDUE.load(Ordering::Relaxed)
}

/// Asks to stop after this time. If no task that can stop early has begun by then, there are no results, and the process ends.
#[allow(clippy::disallowed_methods, reason = "people wait in real time")]
pub fn limit_time(time: Duration) {
    std::thread::spawn(move || {
        std::thread::sleep(std::time::Duration::from_nanos(time.as_nanos()));
        if !HAS_BEGUN.load(Ordering::Relaxed) {
            notice(&format!("UNDECIDED: the limit of {time} was over before the first result"));
            std::process::exit(ExitStatus::Undecided.code().into());
        }
        IS_OUT_OF_TIME.store(!REQUESTED.load(Ordering::Relaxed), Ordering::SeqCst);
        REQUESTED.store(true, Ordering::SeqCst);
    });
}

/// Whether the request to stop has come from [`limit_time`].
pub fn is_out_of_time() -> bool {
    IS_OUT_OF_TIME.load(Ordering::SeqCst)
}

/// While this value exists, a signal sets a flag instead of ending the process.
#[must_use]
pub struct Stoppable(());

/// Begins a task that stops early when the flag is set.
pub fn stoppable() -> Stoppable {
    if let Some(start) = ON_FIRST_TASK.lock().unwrap_or_else(PoisonError::into_inner).take() {
        start();
    }
    HAS_BEGUN.store(true, Ordering::Relaxed);
    STOPPABLE.fetch_add(1, Ordering::Relaxed);
    IDLE.store(false, Ordering::Relaxed);
    Stoppable(())
}

impl Stoppable {
    /// Whether the task should stop.
    #[allow(clippy::unused_self, reason = "only a task that can stop early reads the flag")]
    pub fn requested(&self) -> bool {
        REQUESTED.load(Ordering::Relaxed)
    }

    /// The flag, for other crates.
    #[allow(clippy::unused_self, reason = "only a task that can stop early reads the flag")]
    pub fn flag(&self) -> &'static AtomicBool {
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

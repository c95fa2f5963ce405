//! The handlers of Ctrl-C and SIGTERM.
//!
//! After Ctrl-C, the results so far are shown, and a second Ctrl-C ends the process. SIGTERM comes from a program that will not wait long, so it
//! has time limits. A second SIGTERM does nothing, because `timeout` sends two: to the process and to its group. While packages or images are
//! unpacked, both signals end the process as soon as its work folders are removed.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, PoisonError};

use signal_hook::consts::{SIGINT, SIGTERM};

use crate::output::notice;
use crate::stop::{IDLE, ON_FIRST_TASK, REQUESTED};

/// The exit code that shells report after Ctrl-C.
const INTERRUPTED: i32 = 130;

/// The number of the last signal, or 0.
static CAUGHT: LazyLock<Arc<AtomicUsize>> = LazyLock::new(Arc::default);
static IS_UNPACKING: AtomicBool = AtomicBool::new(false);

/// Installs the signal handlers.
pub(crate) fn handle_signals() {
    let interrupted = ctrlc::set_handler(|| {
        if IDLE.load(Ordering::Relaxed) || REQUESTED.swap(true, Ordering::Relaxed) {
            std::process::exit(INTERRUPTED);
        }
        if !IS_UNPACKING.load(Ordering::Relaxed) {
            notice("\nstopping with the results so far; press Ctrl-C again to stop immediately");
        }
    });
    let idle = signal_hook::flag::register_conditional_default(SIGTERM, Arc::clone(&IDLE));
    let terminated = signal_hook::flag::register(SIGTERM, Arc::clone(&REQUESTED));
    // Without handlers, signals end the process immediately.
    drop((interrupted, idle, terminated));
    for signal in [SIGINT, SIGTERM].into_iter().filter(|_| cfg!(unix)) {
        drop(signal_hook::flag::register_usize(signal, Arc::clone(&CAUGHT), signal as usize));
    }
    #[cfg(unix)]
    ON_FIRST_TASK.lock().unwrap_or_else(PoisonError::into_inner).replace(|| drop(limit_time_after_sigterm()));
}

/// Runs code that changes the cache. A signal makes that code fail, and ends the process only afterwards.
#[cfg(feature = "programs")]
pub(crate) fn while_unpacking<T>(change: impl FnOnce() -> T) -> T {
    stormglass_programs::cache::stop_when(&CAUGHT);
    IS_UNPACKING.store(true, Ordering::Relaxed);
    let was_idle = IDLE.swap(false, Ordering::SeqCst);
    let result = change();
    IDLE.fetch_or(was_idle, Ordering::SeqCst);
    match CAUGHT.load(Ordering::SeqCst) as i32 {
        0 => IS_UNPACKING.store(false, Ordering::Relaxed),
        SIGINT => std::process::exit(INTERRUPTED),
        signal => drop(signal_hook::low_level::emulate_default_handler(signal)),
    }
    result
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
        crate::stop::OVERDUE.store(true, Ordering::Relaxed);
        thread::sleep(PROCESS - RUNS);
        notice("stopped before all results were printed");
        // `std::process::exit` would wait for locks that a run may hold.
        signal_hook::low_level::exit(crate::exit::ExitStatus::Undecided.code().into());
    };
    thread::Builder::new().name("stormglass-sigterm".to_owned()).spawn(wait)?;
    signal_hook::low_level::pipe::register(SIGTERM, writer).map(drop)
}

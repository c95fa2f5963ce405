//! Reports runs that hang or abort.

use stormglass_explore::watchdog;

use crate::exit::ExitStatus;
use crate::output::notice;
use crate::plain_test::with_replay;

/// Reports every run that takes too much real time on standard error. `cargo test` does not capture these lines, because a test that
/// hangs would never print them. If a run aborts, or one of its steps never ends, this names the seed and ends the process.
pub fn start_watchdog() {
    watchdog::start(watchdog::LATE_AFTER, |late| notice(&with_replay(late, &late.scenario, late.seed)));
    watchdog::on_fatal(Some(|run| {
        notice(&with_replay(run, &run.scenario, run.seed));
        let status = if run.is_violation() { ExitStatus::Violated } else { ExitStatus::Undecided };
        // `std::process::exit` would wait for locks that the thread of the run still holds.
        stormglass_threads::exit_now(status.code().into());
    }));
}

//! Shows on standard error that work goes on: on a terminal in one line that changes, and in a log or a test with ever rarer lines.

use std::io::{self, IsTerminal, Write};
use std::sync::{Mutex, MutexGuard, Once, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use stormglass_story::result::Tally;

use crate::invocation::test_binary;
use crate::output::{Output, notice};

/// How often the line on a terminal changes.
pub const REFRESH: Duration = Duration::from_millis(100);
/// The longest time between two lines in a log.
const LONGEST_SILENCE: Duration = Duration::from_secs(120);
/// When a sweep writes its first line into a log.
const LONG_SWEEP: Duration = Duration::from_secs(10);

/// The line on the terminal, and when its work began.
static LINE: Mutex<Option<(Instant, String)>> = Mutex::new(None);

/// Work that takes a while. Its line disappears from the terminal when this is dropped.
pub struct Progress {
    began: Instant,
    is_on_terminal: bool,
    /// When the next line is written into a log.
    due: Duration,
}

impl Progress {
    /// A log gets no line before `silent_for` has passed.
    #[must_use]
    #[allow(clippy::disallowed_methods, reason = "people wait in real time")]
    pub fn new(silent_for: Duration) -> Progress {
        // Tests run in parallel, and would share the line.
        let is_on_terminal = io::stderr().is_terminal()
            && test_binary().is_none()
            && std::env::var_os("TERM").is_some_and(|name| name != "dumb");
        Progress { began: Instant::now(), is_on_terminal, due: silent_for }
    }

    /// Shows the state of the work.
    pub fn show(&mut self, text: &str) {
        let elapsed = self.began.elapsed();
        if self.is_on_terminal {
            static DRAWING: Once = Once::new();
            *line() = Some((self.began, text.replace(['\n', '\t'], " ")));
            // Without the thread, nothing is shown.
            DRAWING.call_once(|| drop(thread::Builder::new().spawn(draw)));
        } else if elapsed >= self.due {
            self.due = elapsed + elapsed.min(LONGEST_SILENCE);
            notice(&format!("[{}] {text}", rough(elapsed)));
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if self.is_on_terminal {
            let mut out = io::stderr().lock();
            erase(&mut out);
            *line() = None;
        }
    }
}

/// Shows on a terminal what happens and for how long, while `work` runs.
pub fn during<T>(what: &str, work: impl FnOnce() -> T) -> T {
    let mut progress = Progress::new(Duration::MAX);
    progress.show(what);
    work()
}

/// From now on, a long first start of a system shows what it waits for.
#[doc(hidden)]
pub fn show_boots() {
    stormglass_explore::internal::boot_progress::observe(|| {
        let mut progress = Progress::new(LONG_SWEEP);
        Box::new(move |text| progress.show(text))
    });
}

/// Makes room for a message. The line appears again below it.
pub(crate) fn erase(out: &mut io::StderrLock<'_>) {
    if line().is_some() {
        drop(out.write_all(b"\r\x1b[K"));
    }
}

fn line() -> MutexGuard<'static, Option<(Instant, String)>> {
    LINE.lock().unwrap_or_else(PoisonError::into_inner)
}

#[allow(clippy::disallowed_methods, reason = "people wait in real time")]
fn draw() {
    loop {
        thread::sleep(REFRESH);
        let mut out = io::stderr().lock();
        if let Some((began, text)) = &*line() {
            // The terminal cuts off a line that is too long, instead of wrapping it.
            let mut bytes = b"\r\x1b[K\x1b[?7l".to_vec();
            drop(write!(Output::new(&mut bytes), "[{}] {text}", rough(began.elapsed())));
            bytes.extend(b"\x1b[?7h\r");
            drop(out.write_all(&bytes));
        }
    }
}

/// The progress of the seeds of one or more scenarios, with the remaining time.
pub struct SweepProgress {
    progress: Progress,
    /// The seeds that have run or may still run.
    seeds: u64,
    /// The runs of the sweeps that have ended.
    runs: u64,
    /// The estimate, and the number of runs from which it was made.
    left: (String, u64),
}

impl SweepProgress {
    /// For this many seeds in all.
    #[must_use]
    pub fn new(seeds: u64) -> SweepProgress {
        SweepProgress { progress: Progress::new(LONG_SWEEP), seeds, runs: 0, left: (String::new(), 0) }
    }

    /// The same, but a log gets no lines.
    #[must_use]
    pub const fn only_on_terminal(mut self) -> SweepProgress {
        self.progress.due = Duration::MAX;
        self
    }

    /// Shows the state of the current sweep.
    pub fn show(&mut self, scenario: &str, tally: &Tally) {
        let text = self.text(scenario, tally, self.progress.began.elapsed());
        self.progress.show(&text);
    }

    /// Adds a sweep that has ended. The seeds that it skipped took no time, so they do not count.
    pub const fn add(&mut self, tally: &Tally) {
        self.seeds = self.seeds.saturating_sub(tally.skipped);
        self.runs += tally.runs;
    }

    /// The estimate changes only when a run ends, or it would grow during each run.
    fn text(&mut self, scenario: &str, tally: &Tally, elapsed: Duration) -> String {
        let runs = self.runs + tally.runs;
        if runs > self.left.1 {
            let left = elapsed.as_secs_f64() * self.seeds.saturating_sub(runs) as f64 / runs as f64;
            let left = Duration::try_from_secs_f64(left).unwrap_or(Duration::MAX);
            self.left = (format!(", about {} left", rough(left)), runs);
        }
        format!("{scenario}: {runs} of {} seeds{}", self.seeds.max(runs), self.left.0)
    }
}

/// A duration in the largest unit of which it has two.
fn rough(span: Duration) -> String {
    let seconds = span.as_secs();
    let units = [(365 * 86_400, " years"), (86_400, " days"), (3_600, " h"), (60, " min")];
    let (unit, name) = units.into_iter().find(|(unit, _)| seconds >= 2 * unit).unwrap_or((1, " s"));
    format!("{}{name}", seconds / unit)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn runs(runs: u64) -> Tally {
        Tally { runs, ..Tally::default() }
    }

    #[test]
    fn the_remaining_time_follows_from_the_runs_so_far() {
        let (mut progress, time) = (SweepProgress::new(10), Duration::from_secs(30));
        assert_eq!(progress.text("first", &runs(0), time), "first: 0 of 10 seeds");
        assert_eq!(progress.text("first", &runs(3), time), "first: 3 of 10 seeds, about 70 s left");
        assert_eq!(progress.text("first", &runs(3), time * 9), "first: 3 of 10 seeds, about 70 s left");
        assert!(SweepProgress::new(u64::MAX).text("all", &runs(1), time).ends_with(" years left"));
    }

    #[test]
    fn skipped_seeds_do_not_count() {
        let mut progress = SweepProgress::new(1010);
        progress.add(&Tally { skipped: 999, ..runs(1) });
        assert_eq!(
            progress.text("second", &runs(0), Duration::from_secs(60)),
            "second: 1 of 11 seeds, about 10 min left"
        );
    }
}

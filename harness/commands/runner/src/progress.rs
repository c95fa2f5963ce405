//! Shows on standard error that work goes on: on a terminal in one line that changes, and in a log or a test with ever rarer lines.

use std::io::{self, IsTerminal, Write};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, MutexGuard, Once, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use stormglass_explore::{Sweep, costs};
use stormglass_plan::boot::GROUP;
use stormglass_report::result::Tally;

use crate::invocation::test_binary;
use crate::output::{Output, notice};

/// How often the line on a terminal changes.
pub const REFRESH: Duration = Duration::from_millis(100);
/// The longest time between two lines in a log.
const LONGEST_SILENCE: Duration = Duration::from_secs(120);
/// When a sweep writes its first line into a log.
#[doc(hidden)]
pub const LONG_SWEEP: Duration = Duration::from_secs(10);
/// Fewer runs say too little about the time that a seed takes.
const FEWEST_RUNS: u64 = 8;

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

    /// Shows how many of all runs have ended, and how long the others will take at the same pace.
    pub fn show_count(&mut self, name: &str, (done, all): (usize, usize), what: &str) {
        self.show(&format!(
            "{name}: {done} of {all} {what}{}{}",
            time_left(self.began.elapsed(), done, all),
            costliest()
        ));
    }
}

/// Progress that repeats its last state, so a long step is not silent.
pub(crate) struct Steady(Option<(mpsc::Sender<String>, thread::JoinHandle<()>)>);

impl Steady {
    pub(crate) fn new(silent_for: Duration, mut text: String) -> Steady {
        let (mut progress, (sender, states)) = (Progress::new(silent_for), mpsc::channel());
        let repeat = move || {
            loop {
                progress.show(&text);
                match states.recv_timeout(REFRESH) {
                    Ok(new) => text = new,
                    Err(RecvTimeoutError::Timeout) => {}
                    Err(RecvTimeoutError::Disconnected) => break,
                }
            }
        };
        // Without the thread, nothing is shown.
        Steady(thread::Builder::new().spawn(repeat).ok().map(|thread| (sender, thread)))
    }

    pub(crate) fn show(&self, text: String) {
        _ = self.0.as_ref().map(|(sender, _)| sender.send(text));
    }
}

impl Drop for Steady {
    fn drop(&mut self) {
        _ = self.0.take().map(|(sender, thread)| (drop(sender), thread.join()));
    }
}

fn time_left(elapsed: Duration, done: usize, all: usize) -> String {
    let left = || elapsed.mul_f64(all.saturating_sub(done) as f64 / done as f64);
    if done as u64 >= FEWEST_RUNS { format!(", about {} left", rough(left())) } else { String::new() }
}

fn costliest() -> String {
    costs::largest()
        .map(|(program, share)| format!("; {program} does {share} % of the work"))
        .unwrap_or_default()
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
    stormglass_explore::boot_progress::observe(|| {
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

/// The progress of the seeds of one or more scenarios.
pub struct SweepProgress {
    progress: Progress,
    /// The seeds that have run or may still run.
    seeds: u64,
    /// The runs of the sweeps that have ended.
    runs: u64,
    estimate: Option<Estimate>,
    shown_again: Duration,
}

/// The remaining time of the current sweep. It says nothing about later ones, because the seeds of another scenario can cost far more or less.
struct Estimate {
    /// How long the earlier sweeps took.
    began: Duration,
    seeds: u64,
    /// The number of runs at which the estimate is made next. It waits for a run to end, or it would grow during each run.
    due: u64,
    left: Option<Duration>,
}

impl SweepProgress {
    /// For this many seeds in all.
    #[must_use]
    pub fn new(seeds: u64) -> SweepProgress {
        SweepProgress {
            progress: Progress::new(LONG_SWEEP),
            seeds,
            runs: 0,
            estimate: None,
            shown_again: Duration::ZERO,
        }
    }

    /// The same, but a log gets no lines.
    #[must_use]
    pub const fn only_on_terminal(mut self) -> SweepProgress {
        self.progress.due = Duration::MAX;
        self
    }

    /// Shows the state of the current sweep.
    pub fn show(&mut self, scenario: &str, tally: &Tally) {
        let elapsed = self.progress.began.elapsed();
        // A sweep calls this after each seed.
        if elapsed >= self.shown_again {
            self.shown_again = elapsed + REFRESH / 2;
            let text = self.text(scenario, tally, elapsed);
            self.progress.show(&text);
        }
    }

    /// There are this many further runs.
    #[doc(hidden)]
    pub const fn add_seeds(&mut self, more: u64) {
        self.seeds = self.seeds.saturating_add(more);
    }

    /// Adds a sweep that has ended. The seeds that it skipped took no time, so they do not count.
    pub const fn add(&mut self, tally: &Tally) {
        self.seeds = self.seeds.saturating_sub(tally.skipped);
        self.runs += tally.runs;
        self.estimate = None;
    }

    /// Shows the remaining time of the sweep that begins now, which must be one that runs all its seeds.
    pub fn estimate(&mut self, sweep: &Sweep, is_costly: bool) {
        self.estimate = Some(Estimate::new(sweep, is_costly, self.progress.began.elapsed()));
    }

    fn text(&mut self, scenario: &str, tally: &Tally, elapsed: Duration) -> String {
        let runs = self.runs + tally.runs;
        let left = self.estimate.as_mut().and_then(|estimate| {
            let is_last = self.runs.saturating_add(estimate.seeds) >= self.seeds;
            let scope = if is_last { "" } else { " in this scenario" };
            Some(format!(", about {} left{scope}", rough(estimate.update(tally.runs, elapsed)?)))
        });
        format!(
            "{scenario}: {runs} of {} seeds{}{}",
            self.seeds.max(runs),
            left.unwrap_or_default(),
            costliest()
        )
    }
}

impl Estimate {
    /// Runs are counted in order of seed, so the count lags behind the workers. The first estimate waits for two rounds of them. In a round
    /// of costly seeds, each pair of workers runs a group that shares a boot.
    fn new(sweep: &Sweep, is_costly: bool, began: Duration) -> Estimate {
        let round = sweep.jobs as u64 * if is_costly { GROUP / 2 } else { 1 };
        Estimate {
            began,
            seeds: sweep.seeds.end - sweep.seeds.start,
            due: (2 * round).max(FEWEST_RUNS),
            left: None,
        }
    }

    fn update(&mut self, runs: u64, elapsed: Duration) -> Option<Duration> {
        if runs >= self.due {
            let each = elapsed.saturating_sub(self.began).as_secs_f64() / runs as f64;
            let left = Duration::try_from_secs_f64(each * self.seeds.saturating_sub(runs) as f64);
            (self.left, self.due) = (Some(left.unwrap_or(Duration::MAX)), runs + 1);
        }
        self.left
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

    /// Begins a sweep of Rust code on one core, so many seconds after the first one began.
    fn begin(progress: &mut SweepProgress, seeds: u64, seconds: u64) {
        progress.estimate =
            Some(Estimate::new(&Sweep { seeds: 0..seeds, jobs: 1 }, false, Duration::from_secs(seconds)));
    }

    #[test]
    fn the_remaining_time_follows_from_enough_runs() {
        let (mut progress, time) = (SweepProgress::new(40), Duration::from_secs(30));
        begin(&mut progress, 40, 0);
        assert_eq!(progress.text("first", &runs(3), time), "first: 3 of 40 seeds");
        assert_eq!(progress.text("first", &runs(10), time), "first: 10 of 40 seeds, about 90 s left");
        assert_eq!(progress.text("first", &runs(10), time * 9), "first: 10 of 40 seeds, about 90 s left");
        begin(&mut progress, u64::MAX, 0);
        assert!(progress.text("all", &runs(10), time).ends_with(" years left"));
    }

    #[test]
    fn experiments_have_an_estimate_too() {
        let time = Duration::from_secs(30);
        assert_eq!([time_left(time, 3, 40), time_left(time, 10, 40)], ["", ", about 90 s left"]);
    }

    #[test]
    fn each_scenario_has_its_own_estimate() {
        let (mut progress, seconds) = (SweepProgress::new(120), Duration::from_secs);
        begin(&mut progress, 20, 0);
        let text = progress.text("slow", &runs(10), seconds(100));
        assert_eq!(text, "slow: 10 of 120 seeds, about 100 s left in this scenario");
        progress.add(&runs(20));
        begin(&mut progress, 100, 200);
        assert_eq!(progress.text("fast", &runs(50), seconds(225)), "fast: 70 of 120 seeds, about 25 s left");
    }

    #[test]
    fn the_first_estimate_waits_for_the_groups_of_all_workers() {
        let mut estimate = Estimate::new(&Sweep { seeds: 0..256, jobs: 4 }, true, Duration::ZERO);
        assert_eq!(estimate.update(16, Duration::from_secs(16)), None);
        assert_eq!(estimate.update(64, Duration::from_secs(32)), Some(Duration::from_secs(96)));
    }

    #[test]
    fn skipped_seeds_do_not_count() {
        let mut progress = SweepProgress::new(1010);
        begin(&mut progress, 1000, 0);
        progress.add(&Tally { skipped: 999, ..runs(1) });
        assert_eq!(progress.text("second", &runs(9), Duration::from_secs(60)), "second: 10 of 11 seeds");
    }
}

//! Shows that a command is working. It appears only on a terminal, and never in the results.

use std::ops::Range;
use std::time::Duration;

use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressFinish, ProgressStyle};
use stormglass_report::Tally;

/// How often a display changes.
pub(crate) const REFRESH: Duration = Duration::from_millis(100);

/// A bar on standard error, which disappears when it is dropped. It is redrawn even if nothing advances.
pub(crate) fn bar(length: u64, template: &str) -> ProgressBar {
    let bar = ProgressBar::with_draw_target(Some(length), ProgressDrawTarget::stderr())
        .with_style(ProgressStyle::with_template(template).expect("the template is a constant"))
        .with_finish(ProgressFinish::AndClear);
    if !bar.is_hidden() {
        bar.enable_steady_tick(REFRESH);
    }
    bar
}

/// Shows what happens and for how long, while `work` runs.
pub(crate) fn during<T>(what: String, work: impl FnOnce() -> T) -> T {
    let spinner = bar(1, "{spinner} {elapsed}  {wide_msg}").with_message(what);
    let result = work();
    spinner.finish_and_clear();
    result
}

/// One bar for the seeds of all scenarios.
pub(crate) struct SweepProgress {
    bar: ProgressBar,
    /// The seeds that have run or may still run.
    seeds: u64,
    /// The runs and the virtual time of the sweeps that have ended.
    runs: u64,
    virtual_time: Duration,
}

impl SweepProgress {
    pub(crate) fn new<'s>(seeds: impl Iterator<Item = &'s Range<u64>>) -> SweepProgress {
        let seeds = seeds.map(|seeds| seeds.end - seeds.start).fold(0, u64::saturating_add);
        let bar = bar(seeds, "{bar:20} {pos}/{len} seeds  {elapsed}  {wide_msg}");
        SweepProgress { bar, seeds, runs: 0, virtual_time: Duration::ZERO }
    }

    /// Shows the state of the current sweep. The estimate changes only when a run ends, or it would grow during each run.
    pub(crate) fn show(&self, scenario: &str, tally: &Tally) {
        let runs = self.runs + tally.runs;
        if runs == 0 {
            self.bar.set_message(scenario.to_owned());
        } else if runs > self.bar.position() || tally.runs == 0 && self.bar.prefix() != scenario {
            let (elapsed, left) = (self.bar.elapsed(), self.seeds.saturating_sub(runs));
            let speed =
                (self.virtual_time + tally.virtual_time).as_secs_f64() / elapsed.as_secs_f64().max(1e-3);
            let left = HumanDuration(remaining(elapsed, runs, left));
            self.bar.set_position(runs);
            self.bar.set_prefix(scenario.to_owned());
            self.bar.set_message(format!(
                "about {left:#} left  {scenario}  {speed:.0} virtual seconds per second"
            ));
        }
    }

    /// Adds a sweep that has ended. The seeds that it skipped took no time, so they do not count.
    pub(crate) fn add(&mut self, scenario: &str, tally: &Tally) {
        self.seeds = self.seeds.saturating_sub(tally.skipped);
        self.bar.set_length(self.seeds);
        self.show(scenario, tally);
        self.runs += tally.runs;
        self.virtual_time += tally.virtual_time;
    }
}

/// The time for `left` more runs, if `runs` took `elapsed`. It is at most a century.
fn remaining(elapsed: Duration, runs: u64, left: u64) -> Duration {
    Duration::from_secs_f64((elapsed.as_secs_f64() * left as f64 / runs as f64).min(100.0 * 365.0 * 86_400.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_remaining_time_follows_from_the_runs_so_far() {
        assert_eq!(remaining(Duration::from_secs(30), 3, 7), Duration::from_secs(70));
        assert_eq!(format!("{:#}", HumanDuration(remaining(Duration::from_secs(30), 1, u64::MAX))), "100y");
    }

    #[test]
    fn the_first_run_gives_an_estimate_and_skipped_seeds_do_not_count() {
        let mut progress = SweepProgress::new([0..1000, 0..10].iter());
        progress.show("first", &Tally::default());
        assert_eq!(progress.bar.message(), "first");
        progress.add("first", &Tally { runs: 1, skipped: 999, ..Tally::default() });
        progress.show("second", &Tally::default());
        assert_eq!((progress.bar.position(), progress.bar.length()), (1, Some(11)));
        assert!(progress.bar.message().contains(" left  second"), "{}", progress.bar.message());
    }
}

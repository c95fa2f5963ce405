//! The progress bar of a sweep. It appears only on a terminal, and never in the results.

use std::cell::Cell;
use std::ops::Range;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use stormglass_explore::Report;

/// One bar for all scenarios. If standard error is not a terminal, it does nothing.
pub(super) struct Progress {
    bar: ProgressBar,
    /// The virtual seconds of all runs, to show the speed.
    virtual_secs: Cell<f64>,
}

impl Progress {
    /// A bar for the seeds of all scenarios.
    pub(super) fn new<'s>(seeds: impl Iterator<Item = &'s Range<u64>>) -> Progress {
        let total = seeds.map(|seeds| seeds.end - seeds.start).fold(0, u64::saturating_add);
        let bar = ProgressBar::with_draw_target(Some(total), ProgressDrawTarget::stderr());
        let style = "{bar:30} {pos}/{len} seeds  {per_sec}  {msg}";
        bar.set_style(ProgressStyle::with_template(style).expect("the template is a constant"));
        Progress { bar, virtual_secs: Cell::new(0.0) }
    }

    pub(super) fn begin(&self, scenario: &str) {
        self.bar.set_prefix(scenario.to_owned());
    }

    pub(super) fn seed_done(&self, report: &Report) {
        self.virtual_secs.set(self.virtual_secs.get() + report.stats.ended.as_nanos() as f64 / 1e9);
        self.bar.inc(1);
        // The text is updated rarely, because reading the time takes longer than a short run.
        if self.bar.position().is_multiple_of(16) {
            let real = self.bar.elapsed().as_secs_f64().max(1e-3);
            let rate = self.virtual_secs.get() / real;
            self.bar.set_message(format!("{rate:.0} virtual seconds per second  {}", self.bar.prefix()));
        }
    }

    /// Counts seeds that need not run.
    pub(super) fn skip(&self, seeds: u64) {
        self.bar.inc(seeds);
    }

    pub(super) fn finish(&self) {
        self.bar.finish_and_clear();
    }
}

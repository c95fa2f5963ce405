//! Notices nodes that stop for good in a test without clients, where no round can be stuck.
//!
//! Nodes may also be quiet because their work is done. So this counts only events that kept coming until the faults began.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use stormglass_core::finding::{Note, Sign};
use stormglass_core::time::Time;

/// Counts of runs.
#[derive(Default)]
struct Runs {
    all: AtomicU64,
    steady: AtomicU64,
    stopped: AtomicU64,
}

/// Watches the events of one monitor in one run. Clones share the counts of all runs.
#[derive(Clone, Default)]
pub(super) struct Standstill {
    pub(super) warm_up: Time,
    runs: Arc<Runs>,
    is_steady: bool,
    last_event: Time,
}

impl Standstill {
    pub(super) fn on_event(&mut self, at: Time) {
        self.is_steady |= at <= self.warm_up && self.warm_up - at < at - Time::ZERO;
        self.last_event = at;
    }

    pub(super) fn on_end(&self, at: Time, calm_since: Option<Time>) {
        // The last restart may cause a few events before the nodes stop again. A run in which nothing more can happen ends early.
        let is_quiet = calm_since.is_some_and(|calm| at - self.last_event > (at - calm) / 2);
        self.runs.all.fetch_add(1, Relaxed);
        self.runs.steady.fetch_add(self.is_steady.into(), Relaxed);
        self.runs.stopped.fetch_add((self.is_steady && is_quiet).into(), Relaxed);
    }

    pub(super) fn forget(&self) {
        for count in [&self.runs.all, &self.runs.steady, &self.runs.stopped] {
            count.store(0, Relaxed);
        }
    }

    pub(super) fn doubt(&self, monitor: &str) -> Option<Note> {
        let [all, steady, stopped] =
            [&self.runs.all, &self.runs.steady, &self.runs.stopped].map(|count| count.load(Relaxed));
        (stopped > 0 && steady * 2 > all).then(|| {
            let text = format!("in some runs, the monitor `{monitor}` got events until the faults, and none at the end; the nodes may wait for ever, which a client would show");
            Sign::Standstill.note(monitor, text)
        })
    }
}

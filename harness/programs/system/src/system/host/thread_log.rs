//! When the threads of a host have begun and ended, by its own clock.

use std::collections::VecDeque;

use stormglass_core::time::{Duration, Time};
use stormglass_linux::ThreadCounts;

/// A thread ends within this time after it has reported its uncaught error.
const LAST_WORDS: Duration = Duration::from_secs(1);

/// Later ends take the place of the earliest one of a thread that served a request.
const MOST_ENDS: usize = 256;

#[derive(Clone, Default)]
pub(crate) struct ThreadLog {
    counts: ThreadCounts,
    /// The time of the last step.
    pub(crate) now: Time,
    pub(crate) last_begin: Time,
    /// Each end, with whether its thread is older than the first connection that the host has accepted.
    ends: VecDeque<(Time, bool)>,
}

impl ThreadLog {
    pub(crate) fn note_step(&mut self, now: Time, counts: ThreadCounts) {
        let before = std::mem::replace(&mut self.counts, counts);
        self.now = now;
        if counts.begun > before.begun {
            self.last_begin = now;
        }
        if counts.ended > before.ended {
            if self.ends.len() == MOST_ENDS {
                self.ends.remove(self.ends.iter().position(|(_, is_early)| !is_early).unwrap_or(0));
            }
            self.ends.push_back((now, counts.ended_early > before.ended_early));
        }
    }

    /// If a thread has ended just after this time: whether it was such an old one.
    pub(crate) fn ended_at(&self, at: Time) -> Option<bool> {
        self.ends
            .iter()
            .filter(|(end, _)| (at..=at + LAST_WORDS).contains(end))
            .map(|&(_, is_early)| is_early)
            .max()
    }
}

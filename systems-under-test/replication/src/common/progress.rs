//! Detects a disk or a replica that is alive, but does no work.

use stormglass_core::time::{Duration, Time};
use stormglass_kit::Index;

/// Watches an index that should reach a goal. It has the index that is behind, and when it was first seen.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Progress(Option<(Index, Time)>);

impl Progress {
    /// How long the index has stayed at `reached` while it was behind its goal.
    pub(crate) fn stalled_for(&mut self, reached: Index, goal: Index, now: Time) -> Duration {
        let since = self.0.filter(|&(before, _)| before == reached).map_or(now, |(_, since)| since);
        self.0 = (reached < goal).then_some((reached, since));
        now.since(since)
    }
}

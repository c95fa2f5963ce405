//! The dependencies of each write: the operations that a replica with this write must also reflect.
//!
//! Monotonic writes add the earlier writes of the same session. Writes-follow-reads adds its earlier reads. The
//! dependencies of those writes follow, and so on. From each session they are always a prefix, so a vector clock
//! describes them: the number of operations of each session.

use super::Guarantee;
use super::log::Log;
use crate::histories::clock::{Clock, Clocks};

/// The dependencies of each write.
pub(super) struct Dependencies {
    pub(super) clocks: Clocks,
    /// By operation.
    of_writes: Vec<Clock>,
}

impl Dependencies {
    /// Without monotonic writes and writes-follow-reads, writes have no dependencies.
    pub(super) fn of(log: &Log<'_>, requested: &[Guarantee]) -> Result<Dependencies, String> {
        let (own, read) = (Guarantee::MonotonicWrites, Guarantee::WritesFollowReads);
        let (clocks, of_writes) =
            (Clocks::new(log.sessions.len()), vec![Clock::default(); log.history.len()]);
        let mut dependencies = Dependencies { clocks, of_writes };
        if requested.contains(&own) || requested.contains(&read) {
            // A read may come earlier in the history than its write. Then another pass is necessary.
            while dependencies.pass(log, requested.contains(&read))? {}
        }
        Ok(dependencies)
    }

    /// Goes through the history once. Returns whether another pass may be necessary.
    fn pass(&mut self, log: &Log<'_>, follow: bool) -> Result<bool, String> {
        let mut known = vec![Clock::default(); log.sessions.len()];
        let mut is_read = vec![false; log.history.len()];
        let mut is_outdated = false;
        for (index, &(session, position)) in log.positions.iter().enumerate() {
            if let Some(writer) = log.read_from[index].filter(|_| follow) {
                self.add(&mut known[session], writer);
                is_read[writer] = true;
            }
            if log.wrote(index).is_some() {
                let clock = self.clocks.raised(&known[session], session, position + 1);
                is_outdated = is_outdated || (is_read[index] && self.of_writes[index] != clock);
                self.of_writes[index] = clock;
            }
            self.clocks.check_size()?;
        }
        Ok(is_outdated)
    }

    /// Adds the dependencies of a write to a clock.
    pub(super) fn add(&self, clock: &mut Clock, write: usize) {
        *clock = self.clocks.joined(clock, &self.of_writes[write]);
    }
}

//! The causes of future events, for the trace only. They never influence the run.
//!
//! A message keeps the id of its send. A timer, a sync, the copy of a message and a message that was held get new ids, so their
//! causes are stored here.

use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;

#[derive(Clone, Debug)]
pub(crate) struct Causes<T> {
    /// The step that set each timer last, by host and timer.
    timers: SortedMap<(u32, T), CausalId>,
    /// The causes of other events, by the id of the event.
    others: SortedMap<CausalId, CausalId>,
}

impl<T> Default for Causes<T> {
    fn default() -> Self {
        Causes { timers: SortedMap::new(), others: SortedMap::new() }
    }
}

impl<T: Copy + Ord> Causes<T> {
    pub(crate) fn insert_timer(&mut self, host: u32, timer: T, cause: CausalId) {
        self.timers.insert((host, timer), cause);
    }

    pub(crate) fn insert(&mut self, id: CausalId, cause: CausalId) {
        self.others.insert(id, cause);
    }

    /// The cause of a timer that fires with this id. If it is unknown, the timer is its own cause.
    pub(crate) fn of_timer(&self, host: u32, timer: T, id: CausalId) -> CausalId {
        self.timers.get(&(host, timer)).copied().unwrap_or(id)
    }

    /// The cause of another event. If it is unknown, the event is its own cause.
    pub(crate) fn of(&self, id: CausalId) -> CausalId {
        self.others.get(&id).copied().unwrap_or(id)
    }
    /// The same, for an event that happens only once. Its cause is then forgotten.
    pub(crate) fn take(&mut self, id: CausalId) -> CausalId {
        self.others.remove(&id).unwrap_or(id)
    }
}

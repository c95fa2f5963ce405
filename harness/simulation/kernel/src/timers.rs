//! The named timers of one host.
//!
//! Many timers are reset again and again before they fire, such as an election timeout at every heartbeat. If every reset added
//! an event to the queue, most events would be obsolete. Instead, one event stays in the queue. If it is too early, it is queued
//! again for the current deadline. Only a timer that moves to an *earlier* time needs a new event.

use smallvec::SmallVec;
use stormglass_core::clock::LocalClock;
use stormglass_core::random::CausalId;
use stormglass_core::time::Time;

use crate::queue::Key;

#[derive(Clone, Debug)]
pub(crate) struct Timers<T> {
    /// Ordered by name. A timer that has fired keeps its slot, because most timers are set again. The first slot is stored inline:
    /// with ten thousand hosts, memory accesses decide the speed.
    slots: SmallVec<Slot<T>, 1>,
}

#[derive(Clone, Copy, Debug)]
struct Slot<T> {
    timer: T,
    state: State,
    /// The last bits of the id of the queued event. If two events of a timer have the same last bits and the same time, the first
    /// one counts for both, which is harmless.
    queued_id: u32,
    /// The time of the queued event. All other events of this timer are obsolete.
    queued_at: Time,
    /// The deadline in true time, and the id that the event then gets.
    due: Key,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// Not set, and without a queued event.
    Idle,
    Armed,
    /// Not set, but an event is still queued. The next setting can use it.
    Cancelled,
}

/// If a host has more timers than this, idle timers are removed, and timers are found by binary search.
const MANY: usize = 16;

/// What to do with a queued timer event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Popped {
    /// The timer fires now, with this id.
    Fire(CausalId),
    /// It is too early: queue the event again.
    Requeue(Key),
    /// The event is obsolete.
    Obsolete,
}

impl<T> Slot<T> {
    fn new(timer: T, due: Key) -> Slot<T> {
        Slot { timer, state: State::Armed, queued_id: tag(due), queued_at: due.at(), due }
    }

    /// Makes `due` the queued event of this timer.
    #[inline]
    fn queue_due(&mut self) -> Key {
        self.queued_id = tag(self.due);
        self.queued_at = self.due.at();
        self.due
    }

    #[inline]
    fn is_queued(&self, key: Key) -> bool {
        self.queued_at == key.at() && self.queued_id == tag(key) && self.state != State::Idle
    }
}

#[inline]
fn tag(key: Key) -> u32 {
    key.id().as_u64() as u32
}

impl<T: Copy + Ord> Timers<T> {
    pub(crate) fn new() -> Timers<T> {
        Timers { slots: SmallVec::new() }
    }

    /// Sets `timer`. Returns the event to queue, if one is needed.
    #[inline]
    pub(crate) fn set(&mut self, timer: T, due: Key) -> Option<Key> {
        let Some(slot) = self.find(timer) else {
            self.insert(Slot::new(timer, due));
            return Some(due);
        };
        slot.due = due;
        let was = std::mem::replace(&mut slot.state, State::Armed);
        if was != State::Idle && slot.queued_at <= due.at() {
            return None;
        }
        Some(slot.queue_due())
    }

    #[inline]
    pub(crate) fn cancel(&mut self, timer: T) {
        if let Some(slot) = self.find(timer)
            && slot.state == State::Armed
        {
            slot.state = State::Cancelled;
        }
    }

    /// The timers that are set, and when they fire.
    pub(crate) fn armed(&self) -> impl Iterator<Item = (T, Time)> {
        self.slots.iter().filter(|slot| slot.state == State::Armed).map(|slot| (slot.timer, slot.due.at()))
    }

    /// A queued event of `timer` is due.
    #[inline]
    pub(crate) fn popped(&mut self, timer: T, key: Key, now: Time) -> Popped {
        let Some(slot) = self.find(timer) else { return Popped::Obsolete };
        if !slot.is_queued(key) {
            return Popped::Obsolete;
        }
        if slot.state == State::Armed && slot.due.at() > now {
            return Popped::Requeue(slot.queue_due());
        }
        match std::mem::replace(&mut slot.state, State::Idle) {
            State::Armed => Popped::Fire(slot.due.id()),
            State::Idle | State::Cancelled => Popped::Obsolete,
        }
    }

    /// The clock has changed its pace: each timer moves to the time at which the clock shows the original deadline. Returns the
    /// events to queue.
    pub(crate) fn retime(&mut self, before: &LocalClock, clock: &LocalClock) -> Vec<(T, Key)> {
        let mut moved = Vec::new();
        for slot in self.slots.iter_mut().filter(|slot| slot.state == State::Armed) {
            slot.due = Key::new(clock.when(before.elapsed(slot.due.at())), slot.due.id());
            if slot.due.at() < slot.queued_at {
                moved.push((slot.timer, slot.queue_due()));
            }
        }
        moved
    }

    /// The deadline of the first timer by name. Every search for a timer reads this slot first.
    #[inline]
    pub(crate) fn first(&self) -> Option<Key> {
        self.slots.first().map(|slot| slot.due)
    }

    pub(crate) fn clear(&mut self) {
        self.slots.clear();
    }

    #[cold]
    fn insert(&mut self, slot: Slot<T>) {
        if self.slots.len() >= MANY {
            self.slots.retain(|slot| slot.state != State::Idle);
        }
        let index = self.slots.partition_point(|other| other.timer < slot.timer);
        self.slots.insert(index, slot);
    }

    /// Most hosts have few timers. A linear search is then faster than a binary search.
    #[inline]
    fn find(&mut self, timer: T) -> Option<&mut Slot<T>> {
        let slots = &mut self.slots[..];
        if slots.len() > MANY {
            std::hint::cold_path();
            return slots.binary_search_by(|slot| slot.timer.cmp(&timer)).ok().map(|index| &mut slots[index]);
        }
        slots.iter_mut().find(|slot| slot.timer == timer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(nanos: u64) -> Key {
        Key::new(Time::from_nanos(nanos), CausalId::from_u64(nanos))
    }

    fn at(nanos: u64) -> Time {
        Time::from_nanos(nanos)
    }

    /// A timer that is reset ten times has one queued event. It is queued again once, and then fires with the id of the last setting.
    #[test]
    fn a_timer_that_is_reset_often_has_one_event() {
        let mut timers = Timers::new();
        assert_eq!(timers.set('e', key(10)), Some(key(10)));
        for nanos in 11..20 {
            assert_eq!(timers.set('e', key(nanos)), None);
        }
        assert_eq!(timers.popped('e', key(10), at(10)), Popped::Requeue(key(19)));
        assert_eq!(timers.popped('e', key(19), at(19)), Popped::Fire(key(19).id()));
        assert_eq!(timers.popped('e', key(19), at(19)), Popped::Obsolete);
    }

    /// A timer that moves to an earlier time needs a new event, and the old one is obsolete. A cancelled timer never fires.
    #[test]
    fn an_earlier_timer_needs_a_new_event_and_a_cancelled_one_never_fires() {
        let mut timers = Timers::new();
        timers.set('e', key(50));
        assert_eq!(timers.set('e', key(20)), Some(key(20)));
        timers.set('h', key(30));
        timers.cancel('h');
        assert_eq!(timers.popped('e', key(20), at(20)), Popped::Fire(key(20).id()));
        assert_eq!(timers.popped('h', key(30), at(30)), Popped::Obsolete);
        assert_eq!(timers.popped('e', key(50), at(50)), Popped::Obsolete);
    }
}

//! The event queue: exact order by time and causal id, fast at every size.
//!
//! It is a timing wheel, with a heap for events that are beyond the wheel (Varghese and Lauck, SOSP 1987, scheme 4, made exact).
//! The events of a slot are stored together, in chained blocks of one arena. They are sorted only when time reaches the slot:
//!
//! ```text
//!            open slot, sorted        wheel: SLOTS chains of blocks          beyond the wheel
//!  now ──▶  [a ≤ b ≤ c ≤ …]   [ … ][ · ][d e]→[f g h i][ · ][j][ · ] …      heap {k ≤ l ≤ …}
//! ```
//!
//! The width of a slot changes only the speed, never the order.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;
use std::hint::select_unpredictable;

use stormglass_core::random::CausalId;
use stormglass_core::time::Time;

/// The slots of the wheel. One bit for each slot fits into 32 words, and one bit for each word fits into one more word, so the
/// search for the next event reads three words.
const SLOTS: usize = 2048;
const WORDS: usize = SLOTS / 64;
/// The number of events in a block.
const BLOCK: u32 = 4;
/// If a slot has more events than this, the run is large, and its state is probably not in the processor's cache.
const MANY: usize = 8;
/// No entry. Its last bits mean that its block is full, so an empty slot needs no check of its own.
const NONE: u32 = u32::MAX;

/// The child index of an event that follows from another event later. It is larger than the index of any effect of a step.
pub(crate) const FOLLOW_UP: u64 = u64::MAX - 2;

/// When an event happens. Events of the same time are ordered by causal id, never by insertion.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Key {
    at: Time,
    id: CausalId,
}

impl Key {
    #[inline]
    pub(crate) const fn new(at: Time, id: CausalId) -> Key {
        Key { at, id }
    }

    #[inline]
    pub(crate) const fn at(self) -> Time {
        self.at
    }

    #[inline]
    pub(crate) const fn id(self) -> CausalId {
        self.id
    }

    /// Time and id as one number, which is compared without a branch.
    #[inline]
    const fn rank(self) -> u128 {
        ((self.at.as_nanos() as u128) << 64) | self.id.as_u64() as u128
    }
}

impl Ord for Key {
    #[inline]
    fn cmp(&self, other: &Key) -> Ordering {
        self.rank().cmp(&other.rank())
    }
}

impl PartialOrd for Key {
    #[inline]
    fn partial_cmp(&self, other: &Key) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[derive(Clone)]
struct Entry<T> {
    key: Key,
    /// `None` if the entry is free.
    item: Option<T>,
}

#[derive(Clone)]
pub(crate) struct Queue<T> {
    /// Block `b` consists of the entries from `b * BLOCK` on.
    entries: Vec<Entry<T>>,
    /// For each block, an entry of the next block in its chain: the chain of its slot, or of the free blocks.
    next: Vec<u32>,
    free: u32,
    /// The entry that was filled last, for each slot.
    slots: Box<[u32; SLOTS]>,
    /// One bit for each slot: whether it has events and is not open.
    occupied: [u64; WORDS],
    /// One bit for each word of `occupied`: whether any bit of it is set.
    summary: u32,
    /// The events of the open slot, latest first, so the next event is at the end.
    open: Vec<(Key, u32)>,
    /// An entry in the last block of the open slot's chain. The free blocks are linked to it when the slot is closed.
    open_end: u32,
    /// The number of the open slot. Zero before the first slot is opened.
    cursor: u64,
    far: BinaryHeap<Reverse<(Key, u32)>>,
    /// The number of the slot of the first event in `far`.
    far_slot: u64,
    /// log₂ of the width of a slot in nanoseconds.
    width: u32,
}

impl<T> Queue<T> {
    /// An empty queue for this number of hosts. Few hosts have few events, and wide slots save steps from slot to slot. Many hosts
    /// have many events, and narrow slots save sorting.
    pub(crate) fn for_hosts(hosts: usize) -> Queue<T> {
        Queue {
            entries: Vec::with_capacity(4 * BLOCK as usize),
            next: Vec::with_capacity(4),
            free: NONE,
            slots: Box::new([NONE; SLOTS]),
            occupied: [0; WORDS],
            summary: 0,
            open: Vec::new(),
            open_end: NONE,
            cursor: 0,
            far: BinaryHeap::new(),
            far_slot: u64::MAX,
            width: if hosts < 64 { 16 } else { 14 },
        }
    }

    /// All events, in an arbitrary but deterministic order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Key, &T)> {
        self.entries.iter().filter_map(|entry| Some((entry.key, entry.item.as_ref()?)))
    }

    /// All events, to change them, in an arbitrary but deterministic order.
    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.entries.iter_mut().filter_map(|entry| entry.item.as_mut())
    }

    // Inlined, and the entry is found before the item is used, so the caller builds the item in place. A copy through the stack
    // would cost more than the rest of this function.
    #[inline(always)]
    pub(crate) fn push(&mut self, key: Key, item: T) {
        let slot = self.slot_of(key);
        // One check for both rare cases: not after the open slot, and beyond the wheel.
        let entry = if slot.wrapping_sub(self.cursor + 1) < SLOTS as u64 - 1 {
            let index = slot as usize % SLOTS;
            self.occupied[index / 64] |= 1 << (index % 64);
            self.summary |= 1 << (index / 64);
            self.reserve(index)
        } else {
            self.reserve_outside(key)
        };
        self.entries[entry as usize] = Entry { key, item: Some(item) };
    }

    /// Slots are counted from one, so no slot is open at first, and the events of time zero are sorted only once.
    #[inline]
    fn slot_of(&self, key: Key) -> u64 {
        (key.at.as_nanos() >> self.width) + 1
    }

    /// Reserves the next entry of a slot.
    #[inline(always)]
    fn reserve(&mut self, index: usize) -> u32 {
        let last = self.slots[index];
        if self.free == NONE {
            self.grow();
        }
        // Takes a free block if the last one is full. The slot is random, so the processor would often guess a branch wrong.
        let (is_full, block) = (last % BLOCK == BLOCK - 1, self.free / BLOCK);
        let next = &mut self.next[block as usize];
        self.free = select_unpredictable(is_full, *next, self.free);
        *next = select_unpredictable(is_full, last, *next);
        let entry = select_unpredictable(is_full, block * BLOCK, last.wrapping_add(1));
        self.slots[index] = entry;
        entry
    }

    /// Reserves an entry for an event in or before the open slot, or beyond the wheel.
    #[cold]
    #[inline(never)]
    fn reserve_outside(&mut self, key: Key) -> u32 {
        let slot = self.slot_of(key);
        if slot > self.cursor {
            // It gets its own block, which is later added to the slot as it is.
            let entry = self.take_block(NONE);
            self.far.push(Reverse((key, entry)));
            self.far_slot = self.far_slot.min(slot);
            return entry;
        }
        let entry = self.reserve(self.cursor as usize % SLOTS);
        if self.open_end == NONE {
            self.open_end = entry;
        }
        let rank = self.open.partition_point(|&(other, _)| other > key);
        self.open.insert(rank, (key, entry));
        entry
    }

    /// Takes a free block and puts it in front of the chain that begins with `next`. Returns its first entry.
    #[inline]
    fn take_block(&mut self, next: u32) -> u32 {
        if self.free == NONE {
            self.grow();
        }
        let block = self.free / BLOCK;
        self.free = std::mem::replace(&mut self.next[block as usize], next);
        block * BLOCK
    }

    #[cold]
    #[inline(never)]
    fn grow(&mut self) {
        let block = u32::try_from(self.next.len()).expect("fewer than a billion blocks");
        self.free = block.checked_mul(BLOCK).expect("fewer than four billion events wait at once");
        self.next.push(NONE);
        let empty = || Entry { key: Key::new(Time::ZERO, CausalId::from_u64(0)), item: None };
        self.entries.extend(std::iter::repeat_with(empty).take(BLOCK as usize));
    }

    /// Removes and returns the next event if it is due by `limit`.
    #[cfg(test)]
    pub(crate) fn pop_until(&mut self, limit: Time) -> Option<(Key, T)> {
        self.pop_prefetching(limit, |_| {})
    }

    /// Removes and returns the next event if it is due by `limit`. When it opens a slot with many events, it calls `prefetch` for
    /// each of them. The processor then loads their data in parallel, which takes little longer than for one event.
    #[inline(always)]
    pub(crate) fn pop_prefetching(&mut self, limit: Time, prefetch: impl Fn(&T)) -> Option<(Key, T)> {
        if self.open.is_empty() {
            let last = self.advance()?;
            // In a small cluster most slots have one event, which needs no list.
            let Entry { key, item } = &mut self.entries[last as usize];
            if last.is_multiple_of(BLOCK) && self.next[(last / BLOCK) as usize] == NONE && key.at <= limit {
                self.open_end = last;
                return Some((*key, item.take().expect("an entry in the queue has an item")));
            }
            self.list_open(last);
            if self.open.len() > MANY {
                self.open
                    .iter()
                    .filter_map(|&(_, entry)| self.entries[entry as usize].item.as_ref())
                    .for_each(prefetch);
            }
        }
        let &(key, entry) = self.open.last()?;
        if key.at > limit {
            return None;
        }
        self.open.pop();
        let item = self.entries[entry as usize].item.take().expect("an entry in the queue has an item");
        Some((key, item))
    }

    /// Opens the next slot that has events. Returns its last entry.
    #[inline(always)]
    fn advance(&mut self) -> Option<u32> {
        self.close();
        let cursor = self.next_occupied().min(self.far_slot);
        if cursor == u64::MAX {
            return None;
        }
        self.cursor = cursor;
        let index = cursor as usize % SLOTS;
        if self.far_slot == cursor {
            self.fetch_far(index);
        }
        let word = &mut self.occupied[index / 64];
        *word &= !(1 << (index % 64));
        self.summary &= !(u32::from(*word == 0) << (index / 64));
        Some(self.slots[index])
    }

    /// Lists and sorts the events of the open slot, from its last entry.
    #[inline(always)]
    fn list_open(&mut self, mut last: u32) {
        while last != NONE {
            let first = last / BLOCK * BLOCK;
            for entry in first..last + 1 {
                self.open.push((self.entries[entry as usize].key, entry));
            }
            self.open_end = last;
            last = self.next[(last / BLOCK) as usize];
        }
        if self.open.len() > 1 {
            sort_latest_first(&mut self.open);
        }
    }

    /// Frees the blocks of the open slot. All its events have been removed.
    #[inline]
    fn close(&mut self) {
        if self.open_end != NONE {
            self.next[(self.open_end / BLOCK) as usize] = self.free;
            self.free = std::mem::replace(&mut self.slots[self.cursor as usize % SLOTS], NONE);
            self.open_end = NONE;
        }
    }

    /// Moves the events beyond the wheel that belong to the new open slot into this slot.
    #[cold]
    #[inline(never)]
    fn fetch_far(&mut self, index: usize) {
        while self.far_slot == self.cursor
            && let Some(Reverse((_, entry))) = self.far.pop()
        {
            self.next[(entry / BLOCK) as usize] = std::mem::replace(&mut self.slots[index], entry);
            self.far_slot = self.far.peek().map_or(u64::MAX, |&Reverse((key, _))| self.slot_of(key));
        }
    }

    /// The number of the first slot after the cursor that has events, or `u64::MAX`.
    #[inline]
    fn next_occupied(&self) -> u64 {
        let start = (self.cursor + 1) as usize % SLOTS;
        let mut word = start / 64;
        let mut bits = self.occupied[word] & (u64::MAX << (start % 64));
        if bits == 0 {
            // The later words, and then around the wheel back to the first word, whose upper bits are known to be 0.
            let others = self.summary.rotate_right(word as u32 + 1);
            if others == 0 {
                return u64::MAX;
            }
            word = (word + 1 + others.trailing_zeros() as usize) % WORDS;
            bits = self.occupied[word];
        }
        let index = word * 64 + bits.trailing_zeros() as usize;
        self.cursor + 1 + (index.wrapping_sub(start) % SLOTS) as u64
    }
}

/// Not a method, so that it is compiled once for all types of events.
fn sort_latest_first(entries: &mut [(Key, u32)]) {
    entries.sort_unstable_by_key(|&(key, _)| Reverse(key));
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;
    use stormglass_core::random::{Draws, Purpose, Seed};

    /// The queue returns events in exactly the order of an ordered map, with both slot widths.
    #[test]
    fn events_are_ordered_by_time_and_then_by_causal_id() {
        for hosts in [5, 500] {
            let mut draws = Draws::new(CausalId::root(Seed(9), Purpose::Node), Purpose::Node);
            let mut queue = Queue::for_hosts(hosts);
            let mut model = BTreeMap::new();
            let mut now = 0;
            for round in 0..40_000u64 {
                let spans = [0, 1_000, 10_000_000, 500_000_000, 90_000_000_000];
                let span = *draws.pick(&spans).unwrap();
                let at = Time::from_nanos(now + draws.below(span + 1));
                let key = Key::new(at, CausalId::from_u64(draws.below(8) << 32 | round));
                queue.push(key, round);
                model.insert(key, round);
                if draws.below(100) < 55 {
                    let expected = model.pop_first();
                    let found = queue.pop_until(Time::MAX);
                    assert_eq!(found, expected);
                    now = found.map_or(now, |(key, _)| key.at().as_nanos());
                }
            }
            while let Some(expected) = model.pop_first() {
                assert_eq!(queue.pop_until(Time::MAX), Some(expected));
            }
            assert_eq!(queue.pop_until(Time::MAX), None);
        }
    }

    /// Events after the limit stay in the queue.
    #[test]
    fn events_after_the_limit_stay_in_the_queue() {
        let mut queue = Queue::for_hosts(3);
        let key = |nanos| Key::new(Time::from_nanos(nanos), CausalId::from_u64(1));
        queue.push(key(5_000_000), "late");
        assert_eq!(queue.pop_until(Time::from_nanos(4_000_000)), None);
        queue.push(key(4_500_000), "early");
        assert_eq!(queue.pop_until(Time::MAX), Some((key(4_500_000), "early")));
        assert_eq!(queue.pop_until(Time::MAX), Some((key(5_000_000), "late")));
    }
}

//! Futexes: which word a waiter means, and how waiters are woken.

use std::ops::Range;

use super::{Id, State, Tasks};
use crate::calls::{Pending, Wait};

/// The bits of the word of a robust futex.
pub(crate) const HAS_WAITERS: u32 = 1 << 31;
pub(crate) const OWNER_DIED: u32 = 1 << 30;
/// A damaged list of robust futexes may have no end.
const LONGEST_LIST: usize = 2048;

pub(crate) const ANY_BITS: u32 = u32::MAX;

/// Identifies a word, also across processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Key {
    Private(Id, u64),
    /// A file or an anonymous mapping, and the offset in it.
    Shared(u64, u64),
}

/// Memory that other processes can have too.
#[derive(Clone, Debug)]
pub(crate) struct SharedMapping {
    pub(crate) addresses: Range<u64>,
    /// The number of the file. Anonymous mappings have numbers with the highest bit.
    pub(crate) object: u64,
    pub(crate) offset: u64,
}

pub(crate) fn key(tasks: &Tasks, process: Id, address: u64, is_private: bool) -> Key {
    let mappings = &tasks.process(process).program.shared;
    match mappings.iter().rfind(|mapping| !is_private && mapping.addresses.contains(&address)) {
        Some(mapping) => Key::Shared(mapping.object, mapping.offset + address - mapping.addresses.start),
        None => Key::Private(process, address),
    }
}

/// Wakes the `most` oldest waiters that have one of the bits, or moves them to another futex. Returns their number.
pub(crate) fn wake(
    tasks: &mut Tasks,
    wanted: Key,
    wanted_bits: u32,
    most: usize,
    moves_to: Option<Key>,
) -> usize {
    let mut waiters: Vec<(u64, &mut Pending)> = Vec::new();
    for thread in tasks.threads.values_mut() {
        if let State::Calling(pending) = &mut thread.state
            && let Some(Wait::Futex { key, bits, ticket }) = pending.wait
            && key == wanted
            && bits & wanted_bits != 0
        {
            waiters.push((ticket, pending));
        }
    }
    waiters.sort_unstable_by_key(|(ticket, _)| *ticket);
    waiters.truncate(most);
    for (_, pending) in &mut waiters {
        match (moves_to, &mut pending.wait) {
            (Some(other), Some(Wait::Futex { key, .. })) => *key = other,
            _ => (pending.wait, pending.progress.done) = (None, 1),
        }
    }
    waiters.len()
}

/// Wakes the thread that joins an ending one.
pub(super) fn announce_exit(tasks: &mut Tasks, id: Id) {
    let thread = tasks.thread(id);
    if thread.id_address != 0 && thread.real.memory().write(thread.id_address, &[0; 4]).is_ok() {
        let key = key(tasks, thread.process, thread.id_address, false);
        wake(tasks, key, ANY_BITS, 1, None);
    }
}

/// Marks the robust futexes that an ending thread holds, and wakes one waiter of each.
pub(super) fn release_robust(tasks: &mut Tasks, id: Id) {
    let thread = tasks.thread(id);
    let (memory, head, process) = (thread.real.memory(), thread.robust_list, thread.process);
    let Some([first, offset, unfinished]) = (head != 0).then(|| memory.words(head).ok()).flatten() else {
        return;
    };
    let entries =
        std::iter::successors(Some(first), |&entry| memory.words(entry & !1).ok().map(|[next]| next));
    for entry in entries.take_while(|&entry| entry != head).take(LONGEST_LIST).chain([unfinished]) {
        let address = (entry & !1).wrapping_add(offset);
        if let Ok(word) = memory.array(address).map(u32::from_ne_bytes)
            && word & !(HAS_WAITERS | OWNER_DIED) == id as u32
            && memory.write(address, &(word & HAS_WAITERS | OWNER_DIED).to_ne_bytes()).is_ok()
        {
            let key = key(tasks, process, address, false);
            wake(tasks, key, ANY_BITS, 1, None);
        }
    }
}

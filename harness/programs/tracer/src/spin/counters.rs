//! The counters of a loop: numbers that grow by the same amount in each round, and that no branch or address depends on.

use std::collections::BTreeSet;

use crate::arch::{Effects, Place};
use crate::thread::Thread;

/// A counter of 64 bits runs on to the next multiple of this. No thread counts that far before it is interrupted.
const WIDE_GOAL: u64 = 1 << 36;
/// A narrower one runs on until it has this value, which is also positive as a signed number.
const NARROW_GOAL: u64 = 1 << 30;

/// All that a round writes, at its end.
#[derive(Debug)]
pub(super) struct Snapshot {
    /// Each place with its number of bytes and its value, in the order of their last writes.
    values: Vec<(Place, usize, u64)>,
    stack_pointer: u64,
    vectors: Vec<u8>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Counter {
    place: Place,
    size: usize,
    value: u64,
    step: i64,
}

impl Snapshot {
    pub(super) fn of(thread: &Thread, round: &[Effects]) -> Snapshot {
        let (mut seen, mut registers, memory) = (BTreeSet::new(), *thread.registers(), thread.memory());
        let writes = round.iter().rev().flat_map(|effects| &effects.writes);
        let last = writes.filter(|&&(place, size)| match place {
            Place::Register(_) => seen.insert((place, 0)),
            Place::Memory(_) => seen.insert((place, size)),
        });
        let read = |&(place, size): &(Place, usize)| {
            let mut bytes = [0; 8];
            match place {
                Place::Register(number) => bytes = registers.general(number).to_le_bytes(),
                Place::Memory(address) => _ = memory.read(address, &mut bytes[..size]),
            }
            (place, size, u64::from_le_bytes(bytes))
        };
        let mut values: Vec<_> = last.map(read).collect();
        values.reverse();
        let vectors = thread.extended_state().unwrap_or_default();
        Snapshot { values, stack_pointer: registers.stack_pointer(), vectors }
    }

    /// The places that differ one round later, and whether the vector registers do. `None` if the stack pointer differs.
    pub(super) fn changes(&self, next: &Snapshot) -> Option<(Vec<(Place, usize)>, bool)> {
        let changed = self.values.iter().zip(&next.values).filter(|(old, new)| old != new);
        let places = changed.map(|(&(place, size, _), _)| (place, size)).collect();
        (self.stack_pointer == next.stack_pointer).then_some((places, self.vectors != next.vectors))
    }
}

/// The counters of three rounds in a row. `None` if anything else changes, or if the loop depends on them.
pub(super) fn find(snapshots: &[Snapshot], round: &[Effects]) -> Option<Vec<Counter>> {
    let [first, second, third] = snapshots else { return None };
    if [second, third]
        .iter()
        .any(|it| (it.stack_pointer, &it.vectors) != (first.stack_pointer, &first.vectors))
    {
        return None;
    }
    let mut counters = Vec::new();
    for (index, &(place, size, value)) in third.values.iter().enumerate() {
        let (oldest, older) = (first.values[index].2, second.values[index].2);
        if (oldest, older) == (value, value) {
            continue;
        }
        let distance =
            |from: u64, to: u64| (to.wrapping_sub(from) << (64 - 8 * size)) as i64 >> (64 - 8 * size);
        let step =
            Some(distance(older, value)).filter(|&step| step != 0 && step == distance(oldest, older))?;
        counters.push(Counter { place, size, value, step });
    }
    is_independent(&counters, round).then_some(counters)
}

/// Whether the counters reach no branch and no address, and are only copied, added and subtracted.
fn is_independent(counters: &[Counter], round: &[Effects]) -> bool {
    let mut counting: BTreeSet<Place> = counters.iter().flat_map(|it| parts(&(it.place, it.size))).collect();
    let mut flags = 0;
    // What the end of a round leaves may reach the beginning of the next.
    for effects in round.iter().chain(round) {
        let counts = effects.reads.iter().flat_map(parts).any(|place| counting.contains(&place));
        let steers =
            effects.flags_read & flags != 0 || effects.addressing.iter().any(|it| counting.contains(it));
        if steers || counts && !effects.is_linear {
            return false;
        }
        flags = if counts { flags | effects.flags_written } else { flags & !effects.flags_written };
        for place in effects.writes.iter().flat_map(parts) {
            _ = if counts { counting.insert(place) } else { counting.remove(&place) };
        }
    }
    true
}

/// A register, or the single bytes of a place in memory.
pub(super) fn parts(&(place, size): &(Place, usize)) -> Vec<Place> {
    match place {
        Place::Register(_) => vec![place],
        Place::Memory(address) => (address..address + size as u64).map(Place::Memory).collect(),
    }
}

/// Gives the counters the values that they would have when the widest one reaches its goal. Returns whether that is possible.
pub(super) fn run_on(counters: &[Counter], thread: &mut Thread) -> bool {
    let Some(widest) = counters.iter().max_by_key(|it| (it.size, std::cmp::Reverse(it.step.unsigned_abs())))
    else {
        return true;
    };
    let rounds = match (widest.size, widest.step) {
        (8, step @ 1..) => (WIDE_GOAL - widest.value % WIDE_GOAL).div_ceil(step.unsigned_abs()),
        (8, step) => (widest.value % WIDE_GOAL + 1).div_ceil(step.unsigned_abs()),
        (_, step @ (1 | -1)) => NARROW_GOAL.wrapping_sub(widest.value).wrapping_mul(step as u64),
        _ => return false,
    };
    for &Counter { place, size, value, step } in counters {
        let bytes = value.wrapping_add(rounds.wrapping_mul(step as u64)).to_le_bytes();
        match place {
            Place::Memory(address) => _ = thread.memory().write(address, &bytes[..size]),
            Place::Register(number) => {
                let register = thread.registers_mut().general(number);
                let mut whole = register.to_le_bytes();
                whole[..size].copy_from_slice(&bytes[..size]);
                *register = u64::from_le_bytes(whole);
            }
        }
    }
    true
}

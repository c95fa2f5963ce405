//! The states of nodes and clients over time, in a compact form.
//!
//! Each state is stored as its difference to the previous one: the number of equal lines at the beginning, the number of equal lines
//! at the end, and the new lines between them. Each distinct line is stored once and referred to by index.
//!
//! If the result is still too large, every second state is omitted, then three of four, and so on. States near the violation are
//! kept as long as possible.

use std::collections::BTreeMap;

use serde::Serialize;
use stormglass_core::id::Address;
use stormglass_core::sorted::SortedMap;
use stormglass_explore::recording::StateSnapshot;

/// The largest number of line indices.
const MAX_LINES: usize = 150_000;
/// The largest number of bytes in distinct lines.
const MAX_BYTES: usize = 1 << 20;
/// If fewer than one in this many of the other states is kept, states near the violation are thinned too.
const MAX_THINNING: usize = 64;

/// The states of a run.
#[derive(Debug, Default, Serialize)]
pub(super) struct States<'s> {
    /// All distinct lines.
    lines: Vec<&'s str>,
    /// The changes, in order of time.
    changes: Vec<StateChange>,
    /// One in this many recorded states is kept. States near the violation are always kept, if possible.
    thinned: usize,
}

/// The number of earlier records, the member, the number of equal lines at the beginning and at the end, and the new lines between
/// them. The lines are `None` while the member is down.
#[derive(Debug, Serialize)]
struct StateChange(usize, usize, usize, usize, Option<Vec<u32>>);

impl<'s> States<'s> {
    /// All states, or as many of them as fit into the limits. `member` returns the index of a member; `near` returns whether a state
    /// is near the violation.
    pub(super) fn of(
        states: &'s [StateSnapshot],
        member: &impl Fn(Address) -> Option<usize>,
        near: &impl Fn(&StateSnapshot) -> bool,
    ) -> States<'s> {
        let mut thinned = 1;
        loop {
            let kept = |(index, state): (usize, &'s StateSnapshot)| {
                let kept = index.is_multiple_of(thinned) || (thinned <= MAX_THINNING && near(state));
                kept.then_some(state)
            };
            let states = states.iter().enumerate().filter_map(kept);
            if let Some(states) = States::within_limits(states, member, thinned) {
                return states;
            }
            thinned *= 2;
        }
    }

    fn within_limits(
        states: impl Iterator<Item = &'s StateSnapshot>,
        member: &impl Fn(Address) -> Option<usize>,
        thinned: usize,
    ) -> Option<States<'s>> {
        let mut numbers: BTreeMap<&str, u32> = BTreeMap::new();
        let mut all = States { thinned, ..States::default() };
        let mut previous: SortedMap<usize, Vec<u32>> = SortedMap::new();
        let (mut written, mut bytes) = (0, 0);
        for StateSnapshot { after, address, text } in states {
            let Some(member) = member(*address) else { continue };
            let Some(text) = text else {
                previous.remove(&member);
                all.changes.push(StateChange(*after, member, 0, 0, None));
                continue;
            };
            let number = |line: &'s str| {
                *numbers.entry(line).or_insert_with(|| {
                    bytes += line.len() + 3;
                    all.lines.push(line);
                    all.lines.len() as u32 - 1
                })
            };
            let lines: Vec<u32> = text.lines().map(number).collect();
            let old = previous.get(&member).map_or(&[][..], Vec::as_slice);
            let front = lines.iter().zip(old).take_while(|(new, old)| new == old).count();
            let rest = lines.len().min(old.len()) - front;
            let tail = lines.iter().rev().zip(old.iter().rev()).take(rest);
            let back = tail.take_while(|(new, old)| new == old).count();
            let between = lines[front..lines.len() - back].to_vec();
            written += between.len() + 4;
            all.changes.push(StateChange(*after, member, front, back, Some(between)));
            previous.insert(member, lines);
            if written > MAX_LINES || bytes > MAX_BYTES {
                return None;
            }
        }
        Some(all)
    }
}

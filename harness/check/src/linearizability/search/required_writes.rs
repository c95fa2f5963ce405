//! How often each value of a register must still be written.
//!
//! Take two reads of 1 with a read of 2 between them, each complete before the next was invoked. The register held 2
//! in between, so 1 was written twice:
//!
//! ```text
//! read 1    read 2    read 1    read 3    read 1        1 is written three times and overwritten twice
//! ```
//!
//! Such a chain gives the minimum number of writes. If fewer operations are left that write the value, or that
//! overwrite it, the current order is illegal.

use crate::linearizability::search::register::NONE;
use crate::linearizability::subhistory::{PENDING, Schedule};

/// The minimum number of times that a value must be written, and overwritten by another one.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(super) struct Required {
    pub(super) writes: u32,
    pub(super) overwrites: u32,
}

/// For each value, the invocations of the operations that show it, the last one first, with what the operations from
/// there on require.
pub(super) struct RequiredWrites(Vec<Vec<(u32, Required)>>);

/// Among the operations invoked at some event or later: the first return of one that shows another value than a given
/// one.
#[derive(Clone, Copy)]
struct Others {
    returned: u32,
    /// The only value that this operation shows, or [`NONE`] if it shows two.
    shows: u32,
    /// The first return of an operation that shows another value than `shows`.
    otherwise: u32,
}

impl Others {
    fn add(&mut self, returned: u32, shows: u32) {
        if returned < self.returned {
            if shows != self.shows {
                self.otherwise = self.returned;
            }
            (self.returned, self.shows) = (returned, shows);
        } else if shows != self.shows {
            self.otherwise = self.otherwise.min(returned);
        }
    }

    fn than(&self, value: u32) -> u32 {
        if self.shows == value { self.otherwise } else { self.returned }
    }
}

impl RequiredWrites {
    /// Computes the table from the values that each operation needs and leaves. `values` is the number of values.
    pub(super) fn new(schedule: &Schedule, needs: &[u32], leaves: &[u32], values: usize) -> RequiredWrites {
        let mut required_writes = RequiredWrites(vec![Vec::new(); values]);
        let mut first_return = vec![PENDING; values];
        let mut others =
            vec![Others { returned: PENDING, shows: NONE, otherwise: PENDING }; schedule.events.len() + 1];
        for (at, event) in schedule.events.iter().enumerate().rev() {
            others[at] = others[at + 1];
            let index = event.index() as usize;
            let returned = schedule.entries[index].returned;
            let shown = match (needs[index], leaves[index]) {
                _ if event.is_return() || returned == PENDING => [NONE, NONE],
                (needed, left) if needed == left => [needed, NONE],
                shown => shown.into(),
            };
            for value in shown.into_iter().filter(|&value| value != NONE) {
                let first = &mut first_return[value as usize];
                *first = returned.min(*first);
                let other = others[*first as usize].than(value);
                let Required { writes, overwrites } = required_writes.from(value, other);
                let least =
                    Required { writes: writes + 1, overwrites: overwrites + u32::from(other != PENDING) };
                required_writes.0[value as usize].push((at as u32, least));
            }
            match shown {
                [NONE, NONE] => {}
                [value, NONE] | [NONE, value] => others[at].add(returned, value),
                _ => others[at].add(returned, NONE),
            }
        }
        required_writes
    }

    /// What the operations invoked at `event` or later require of `value`.
    pub(super) fn from(&self, value: u32, event: u32) -> Required {
        let required_writes = &self.0[value as usize];
        let later = required_writes.partition_point(|visit| visit.0 >= event);
        later.checked_sub(1).map_or(Required::default(), |last| required_writes[last].1)
    }
}

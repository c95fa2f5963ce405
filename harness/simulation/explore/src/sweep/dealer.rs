//! Gives out the seeds of a sweep. A worker stays with one group of costly seeds, because it has their boot.

use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use stormglass_plan::boot::GROUP;

/// Each worker of a group boots it. With more of them the first failure would come sooner, but would cost more.
const WORKERS_PER_GROUP: u32 = 2;

pub(super) struct Dealer {
    is_grouped: bool,
    seeds: Mutex<Seeds>,
}

struct Seeds {
    /// What is left of the groups that have begun, each with its number of workers.
    begun: Vec<(Range<u64>, u32)>,
    rest: Range<u64>,
}

impl Dealer {
    pub(super) const fn new(seeds: Range<u64>, is_grouped: bool) -> Dealer {
        Dealer { is_grouped, seeds: Mutex::new(Seeds { begun: Vec::new(), rest: seeds }) }
    }

    /// The next seed for the worker that has run this one.
    pub(super) fn next(&self, last: Option<u64>) -> Option<u64> {
        let Seeds { begun, rest } = &mut *self.seeds.lock().unwrap_or_else(PoisonError::into_inner);
        if !self.is_grouped {
            return rest.next();
        }
        begun.retain(|(seeds, _)| !seeds.is_empty());
        let is_own = |seeds: &Range<u64>| last.is_some_and(|last| last / GROUP == seeds.start / GROUP);
        if let Some((own, _)) = begun.iter_mut().find(|(seeds, _)| is_own(seeds)) {
            return own.next();
        }
        let needs_help =
            |(seeds, workers): &(Range<u64>, u32)| *workers < WORKERS_PER_GROUP && len(seeds) >= GROUP / 2;
        if !begun.iter().any(needs_help) && rest.start < rest.end {
            let end = (rest.start - rest.start % GROUP).saturating_add(GROUP).min(rest.end);
            begun.push((std::mem::replace(&mut rest.start, end)..end, 1));
            return begun.last_mut()?.0.next();
        }
        // At the end, a worker that would be idle helps where most is left.
        let longest =
            || (0..begun.len()).max_by_key(|&index| len(&begun[index].0) / u64::from(begun[index].1));
        let index = begun.iter().position(needs_help).or_else(longest)?;
        begun[index].1 += 1;
        begun[index].0.next()
    }
}

const fn len(seeds: &Range<u64>) -> u64 {
    seeds.end - seeds.start
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seeds of each worker, if all runs take the same time.
    fn dealt(seeds: Range<u64>, workers: usize) -> Vec<Vec<u64>> {
        let (dealer, mut dealt) = (Dealer::new(seeds, true), vec![Vec::new(); workers]);
        for worker in (0..workers).cycle() {
            let Some(seed) = dealer.next(dealt[worker].last().copied()) else { break };
            dealt[worker].push(seed);
        }
        dealt
    }

    #[test]
    fn every_seed_is_dealt_once() {
        for seeds in [0..0, 0..1, 5..7, 13..100, u64::MAX - 40..u64::MAX] {
            for workers in [1, 2, 3, 50] {
                let mut all = dealt(seeds.clone(), workers).concat();
                all.sort_unstable();
                assert_eq!(all, Vec::from_iter(seeds.clone()), "{workers} workers");
            }
        }
    }

    #[test]
    fn a_group_boots_twice_however_many_workers_there_are() {
        for workers in [2, 8, 64] {
            let boots = |seeds: &Vec<u64>| seeds.chunk_by(|one, next| one / GROUP == next / GROUP).count();
            assert_eq!(dealt(0..64 * GROUP, workers).iter().map(boots).sum::<usize>(), 128);
        }
    }
}

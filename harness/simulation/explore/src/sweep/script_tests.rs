//! Runs the tests of one script, which are cases that differ only after their boot.
//!
//! A worker keeps only its latest boot. So all tests run with the seeds of one boot before any of them runs with those of the next.

use std::ops::Range;

use stormglass_core::random::Seed;
use stormglass_plan::boot::GROUP;

use super::running::{Running, Work};
use super::{SeedOf, Sweep, has_failed};
use crate::explain::audit::{Sample, audited_in};
use crate::prepare::Case;
use crate::report::Report;

/// Begins to run each test with each seed. A result is the index of a test with one of its reports. These come in order of seed, and the tests end
/// in their order.
///
/// # Panics
/// If there is no test.
#[must_use]
pub fn start_tests(sweep: &Sweep, tests: Vec<Case>) -> Running<(usize, Report)> {
    let (first, is_alone) = (tests[0].clone(), tests.len() == 1);
    let order = Order {
        seeds: sweep.seeds.clone(),
        tests: tests.len() as u64,
        group: if is_alone { 1 } else { group_of(&first) },
    };
    let numbers = if is_alone { sweep.seeds.clone() } else { 0..order.len() };
    let run = move |_: &Case, number| {
        let (test, seed) = if is_alone { (0, Seed(number)) } else { order.get(number) };
        // The second run of the sample begins at the boot, so one test stands for all that share it.
        let sample = if test == 0 { Sample::Passes } else { Sample::Nothing };
        // Each test shows its failures. Their timeline comes from the second run, which saves a boot.
        let mut report =
            tests[test].with_tries(seed, &|seed| audited_in(&SeedOf(&tests[test], seed), sample))?;
        tests[test].diagnose(&mut report);
        Ok((test, report))
    };
    let (jobs, is_grouped) = (sweep.jobs, is_alone && first.is_costly());
    Work {
        numbers,
        jobs,
        is_grouped,
        needed_until: u64::MAX,
        run: Box::new(run),
        has_failed: |it| has_failed(&it.1),
    }
    .start(&first)
}

/// How many seeds in a row share a boot.
fn group_of(case: &Case) -> u64 {
    let second = case.trial(Seed(1)).ok();
    if second.is_some_and(|trial| trial.plan.first_seed() == Seed(0)) { GROUP } else { 1 }
}

/// The runs by boot, then by test, and then by seed.
struct Order {
    seeds: Range<u64>,
    tests: u64,
    group: u64,
}

impl Order {
    const fn len(&self) -> u64 {
        (self.seeds.end - self.seeds.start).saturating_mul(self.tests)
    }

    /// The test and the seed of a run.
    fn get(&self, index: u64) -> (usize, Seed) {
        let within = self.seeds.start + index / self.tests;
        let boot = within - within % self.group;
        let (start, end) = (boot.max(self.seeds.start), boot.saturating_add(self.group).min(self.seeds.end));
        let index = index - (start - self.seeds.start) * self.tests;
        ((index / (end - start)) as usize, Seed(start + index % (end - start)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_test_runs_with_the_seeds_of_a_boot_before_the_next_boot() {
        for seeds in [0..0, 0..1, 5..7, 13..50, u64::MAX - 20..u64::MAX] {
            for (tests, group) in [(2, 1), (3, GROUP)] {
                let order = Order { seeds: seeds.clone(), tests, group };
                let of_test = |test| seeds.clone().map(move |seed| (test, Seed(seed)));
                let mut expected = Vec::from_iter((0..tests as usize).flat_map(of_test));
                expected.sort_by_key(|&(test, seed)| (seed.0 / group, test, seed));
                assert_eq!(Vec::from_iter((0..order.len()).map(|index| order.get(index))), expected);
            }
        }
    }
}

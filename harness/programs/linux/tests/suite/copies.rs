//! A copy of a machine ends with the output, the digest and the time of the original, whatever that has done meanwhile.
//!
//! `PROBE_SEEDS=COUNT` sets how many cases of each other probe are copied.

use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
use stormglass_core::time::{Duration, Time};

use crate::support::{Probe, SERVER, World, on_visitor, seeds};

fn started(probe: &Probe, case: &str, seed: u64) -> World {
    let mut world = World::single(probe, seed);
    world.start(SERVER, if seed.is_multiple_of(2) { "/data" } else { "/tmp" }, &[case]);
    world
}

fn end(mut world: World) -> (String, u64, Time) {
    (world.finish(SERVER), world.digest(SERVER), world.now)
}

/// Copies the run after each step that `is_chosen`, and that copy again. Returns the number of copies.
fn check(probe: &Probe, case: &str, seed: u64, mut is_chosen: impl FnMut() -> bool) -> usize {
    let expected = end(started(probe, case, seed));
    let (mut original, mut copies) = (started(probe, case, seed), Vec::new());
    while original.hosts[SERVER].exit.is_none() {
        copies.extend(is_chosen().then(|| original.copy().unwrap().copy().unwrap()));
        assert!(original.advance(Time::MAX), "{case} does not end");
    }
    let count = copies.len();
    for world in [original].into_iter().chain(copies) {
        let at = world.now;
        assert_eq!(end(world), expected, "{} {case}, seed {seed}, from {at}", probe.name);
    }
    count
}

#[test]
fn state_that_a_fork_would_lose_or_share_is_copied() {
    let probe = Probe::compile("copies", &[]);
    for case in probe.cases() {
        for seed in [0, 1] {
            assert!(check(&probe, &case, seed, || true) >= 2, "{case}");
        }
    }
}

#[test]
fn a_program_that_gets_visits_is_copied_too() {
    on_visitor(|| {
        let probe = Probe::compile("copies", &[]);
        for case in probe.cases() {
            let mut world = World::visited(&probe, 0, Some(0));
            world.start(SERVER, "/data", &[&case]);
            world.advance(Time::MAX);
            let (copy, expected) = (world.copy().unwrap().copy().unwrap(), end(started(&probe, &case, 0)));
            assert_eq!([end(world), end(copy)], [expected.clone(), expected], "{case}");
        }
    });
}

#[test]
fn a_thread_that_spins_stays_parked_in_both_runs() {
    assert!(check(&Probe::compile("threads", &[]), "spin_loops_end", 0, || true) >= 2);
}

#[test]
fn probes_can_be_copied_at_random_moments() {
    let mut copies = 0;
    for name in ["mappings", "processes", "signals", "threads", "pipes", "tcp_streams", "facilities"] {
        let probe = Probe::compile(name, &[]);
        let cases = probe.cases();
        for seed in 0..seeds(4) {
            let mut draws = Draws::new(CausalId::root(Seed(seed), Purpose::Node), Purpose::Node);
            // Later steps are chosen less often, so that a long case has few copies.
            let (case, mut steps) = (draws.pick(&cases).unwrap(), 0);
            copies += check(&probe, case, seed, || {
                steps += 1;
                draws.below(steps) == 0
            });
        }
    }
    assert!(copies >= seeds(4) as usize, "{copies}");
}

#[test]
fn a_copy_that_would_not_be_exact_is_refused() {
    let probe = Probe::compile("copies", &[]);
    let mut world = started(&probe, "share_much", 0);
    world.run_for(Duration::from_millis(500));
    let copy = world.copy().unwrap();
    world.run_for(Duration::from_secs(1));
    assert_eq!(world.hosts[SERVER].output, "few\nmany\n");
    assert!(world.copy().err().unwrap().message.contains("shares so many files"));
    assert_eq!(end(world).0, end(copy).0);
}

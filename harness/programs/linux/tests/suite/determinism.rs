//! The seed decides everything that a program can observe.

use std::collections::BTreeSet;

use crate::support::{HOSTS, SERVER, World};

/// The output and the digest of a program.
fn observe(program: &str, seed: u64) -> (String, u64) {
    let mut world = World::single(&HOSTS, seed);
    (world.run(&[program]), world.digest(SERVER))
}

#[test]
fn counters_addresses_and_random_numbers_repeat() {
    let first = observe("entropy", 1);
    assert!(first.0.lines().last().unwrap().starts_with("process "), "{}", first.0);
    for _ in 0..5 {
        assert_eq!(observe("entropy", 1), first);
    }
}

#[test]
fn random_numbers_depend_on_the_seed() {
    let random =
        |seed| observe("entropy", seed).0.lines().find(|line| line.starts_with("random")).unwrap().to_owned();
    assert_ne!(random(1), random(2));
}

#[test]
fn the_processor_offers_no_random_numbers() {
    let (output, _) = observe("entropy", 1);
    assert!(output.contains("rdrand: 0\n") && output.contains("rdseed: 0\n"), "{output}");
}

#[test]
fn the_seed_decides_the_order_of_threads() {
    let orders: BTreeSet<String> = (1..=5).map(|seed| observe("race", seed).0).collect();
    assert!(orders.len() > 1 && orders.iter().all(|order| order.len() == 60), "{orders:?}");
    assert_eq!(observe("race", 1), observe("race", 1));
}

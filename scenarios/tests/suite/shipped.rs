//! The seeds of the shipped scenarios that the test program `scenarios` leaves out.

mod searches;

use stormglass::Scenario;
use stormglass_cli::exit::ExitStatus;
use stormglass_scenarios::{library, registry};

use crate::support::stormglass;
use searches::LONG_SEARCHES;

/// These exist to go beyond what their design promises, so some of their checks have nothing to judge.
const BEYOND_PROMISES: &[&str] = &[
    "deployment/no-witness",
    "deployment/one-region",
    "formulas/one-region",
    "formulas/redundancy",
    "raft/beyond-budget",
];

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_every_seed_passes_and_every_scenario_is_fully_checked() {
    let (library, registry) = (library(), registry());
    let mut names = library.names().unwrap();
    names.retain(|name| library.load(name, &registry).unwrap().scenario.expect.is_ok());
    let (beyond, within) = names.iter().map(String::as_str).partition(|name| BEYOND_PROMISES.contains(name));
    let run = |names: Vec<&str>| {
        let (text, status) = stormglass(&[vec!["run"], names].concat()).unwrap();
        assert_eq!(status, ExitStatus::Ok, "{text}");
        text
    };
    run(beyond);
    let text = run(within);
    assert!(!text.contains("NOT fully checked"), "{text}");
}

fn load(name: &str) -> Scenario {
    library().load(name, &registry()).unwrap().scenario
}

#[test]
fn rare_bugs_are_found_near_their_seeds() {
    for (name, first_seed) in LONG_SEARCHES {
        stormglass::testing::check(&registry(), &Scenario { first_seed, ..load(name) });
    }
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_rare_bugs_are_found_from_the_first_seed() {
    for (name, _) in LONG_SEARCHES {
        stormglass::testing::check(&registry(), &load(name));
    }
}

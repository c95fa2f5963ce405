//! What scenarios do not check: the applications are deterministic, and their runs are not vacuous.
#![allow(clippy::unwrap_used, reason = "tests")]

use stormglass::explore::Case;
use stormglass::plan::engine::Tracing;
use stormglass::plan::nemesis::{Nemesis, Profile};
use stormglass::plan::scenario::Phases;
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;
use stormglass::{Registry, Scenario};

fn case(system: &str, profile: Profile) -> Box<dyn Case> {
    let ms = Duration::from_millis;
    let scenario = Scenario::named("applications/short")
        .about("An application in a short storm.")
        .system(system)
        .nodes(3)
        .clients(3)
        .workload(Kv::default())
        .nemesis(Nemesis { profile, ..Nemesis::default() })
        .phases(Phases {
            warm_up: ms(1_000),
            chaos: ms(1_500),
            idle: ms(200),
            settle: ms(500),
            finish: ms(1_000),
        });
    let systems = stormglass_applications::systems().into_iter().chain(stormglass_openraft::systems());
    systems.fold(Registry::new(), Registry::with).get(system).unwrap().case(&scenario).unwrap()
}

/// With openraft, operations may fail until the first leader is elected.
#[test]
fn without_faults_operations_succeed() {
    for (system, percent) in [("axum", 100), ("tonic", 100), ("openraft", 95)] {
        let report = case(system, Profile::Calm).run(Seed(0), Tracing::Off).unwrap();
        let (succeeded, invoked) = (report.succeeded, report.invoked);
        assert!(invoked > 50 && succeeded * 100 >= invoked * percent, "{system}: {succeeded} of {invoked}");
    }
}

/// The digest covers the time of every step and the outcome of every operation.
#[test]
fn the_same_seed_gives_the_same_run() {
    let seeds = std::env::var("STORMGLASS_REPEATED_SEEDS").map_or(20, |text| text.parse().unwrap());
    for system in ["axum", "tonic", "openraft"] {
        let case = case(system, Profile::Everything);
        let (mut before, mut crashes, mut successes) = (None, 0, 0);
        for seed in 0..seeds {
            let [one, other] = [(); 2].map(|()| case.run(Seed(seed), Tracing::Off).unwrap());
            assert_eq!((one.digest, one.effects), (other.digest, other.effects), "{system}, seed {seed}");
            assert_ne!(before.replace(one.digest), Some(one.digest), "{system}, seed {seed}");
            crashes += one.stats.crashes;
            successes += one.succeeded;
        }
        assert!(crashes > 3 && successes > 500, "{system}: {crashes} crashes, {successes} successes");
    }
}

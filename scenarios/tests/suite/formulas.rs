//! The formulas of availability, latency, recovery time and redundancy predict what runs measure.

use stormglass::core::random::Seed;
use stormglass::plan::engine::Tracing;
use stormglass_report::figures::{Figures, Statistics};
use stormglass_scenarios::{library, registry};

#[test]
fn predictions_lie_in_the_measured_intervals() {
    measure(&["latency", "recovery-time", "one-region", "two-regions"]);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_predictions_lie_in_the_measured_intervals() {
    measure(&["redundancy", "three-regions"]);
}

fn measure(formulas: &[&str]) {
    let (library, registry) = (library(), registry());
    for formula in formulas {
        let loaded = library.load(&format!("formulas/{formula}"), &registry).unwrap();
        let case = loaded.case(&registry).unwrap();
        let mut figures = Figures::default();
        for seed in loaded.scenario.seed_range() {
            figures.add(&case.run(Seed(seed), Tracing::Off).unwrap().figures);
        }
        let agree: Vec<bool> = figures.0.values().filter_map(Statistics::agrees).collect();
        assert!(!agree.is_empty() && !agree.contains(&false), "{formula}:\n{}", figures.table());
    }
}

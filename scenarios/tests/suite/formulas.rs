//! The formulas of availability, latency, recovery time and redundancy predict what runs measure.

use stormglass::core::random::Seed;
use stormglass::plan::engine::Tracing;
use stormglass::report::figures::{Figures, Statistics};
use stormglass_scenarios::{library, registry};

#[test]
fn every_prediction_lies_in_the_measured_interval() {
    let (library, registry) = (library(), registry());
    for formula in ["latency", "recovery-time", "redundancy", "one-region", "two-regions", "three-regions"] {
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

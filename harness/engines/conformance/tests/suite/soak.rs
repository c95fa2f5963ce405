//! Five seconds of storms in real time raise no false alarms.

use std::ops::ControlFlow;

use stormglass_conformance::soak::soak;
use stormglass_conformance::storms::{MIN_SECONDS, storms_lasting};

/// Many runs in parallel make nodes slow. That must not look like an error.
#[test]
fn five_seconds_of_storms_raise_no_false_alarm() {
    let result = soak(&storms_lasting(MIN_SECONDS), 0, 32, |_| ControlFlow::Break(()));
    for (storm, seed, verdict) in &result.alarms {
        println!("{storm}, seed {seed}: {verdict}");
    }
    assert!(result.alarms.is_empty() && result.runs == 32, "{result:?}");
    assert!(result.crashes > 20 && result.faults > 50 && result.succeeded > 5_000, "{result:?}");
}

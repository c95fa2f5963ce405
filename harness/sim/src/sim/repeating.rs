//! Notices state that closures share between runs.
//!
//! A sweep compares the digests of repeated runs, which cover when messages arrive but not what they contain. Traces cover both.

use stormglass_core::random::Seed;
use stormglass_core::trace::Record;
use stormglass_explore::{Registry, traced};
use stormglass_plan::engine::Tracing;
use stormglass_plan::scenario::Scenario;

/// Describes the first difference between two traces of the first seed.
pub(super) fn difference(registry: &Registry, scenario: &Scenario) -> Option<String> {
    let (case, seed) = (registry.get(&scenario.system)?.case(scenario).ok()?, Seed(scenario.first_seed));
    let trace = || traced(&case, seed, Tracing::On).ok()?.trace;
    let (one, two) = (trace()?, trace()?);
    let (one, two) = one.first_difference(&two)?;
    let [one, two] = [one, two].map(|record| record.map_or("no further event".to_owned(), Record::to_string));
    Some(format!(
        "two runs of seed {seed} differ:\n{one}\n{two}\nA function uses something that outlives its run and its crashes, such as an \
         `Arc` or a static. Keep the state of a node in its variables or on its disk. The `select!` of tokio and of futures \
         uses a static too, unless it is biased."
    ))
}

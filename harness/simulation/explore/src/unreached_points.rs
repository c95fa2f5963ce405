//! Warns about a fault that waits for a point which no code passes.

use std::ops::Range;

use stormglass_core::random::Seed;
use stormglass_plan::fault::{Fault, Hold, Release};
use stormglass_plan::problem::nearest;

use crate::prepare::Case;
use crate::run::panics::catch_panic;

/// How many seeds are searched for a point.
const SEEDS: usize = 5;

/// A warning for each of the `faults` that holds messages until a point that no host passes in the first few `seeds`. Systems do not
/// declare their points, so only a run can show them. Only runs on the kernel are searched.
#[must_use]
pub fn unreached_points<'f>(
    case: &Case,
    faults: impl IntoIterator<Item = &'f Fault>,
    seeds: Range<u64>,
) -> Vec<String> {
    let faults: Vec<&Fault> = faults.into_iter().collect();
    let awaited = faults.iter().filter_map(|fault| match fault.unlimited() {
        Fault::Hold(Hold { until: Release::Point(point), .. }) => Some(point.as_str()),
        _ => None,
    });
    let (mut awaited, mut passed, mut runs) = (Vec::from_iter(awaited), Vec::new(), 0);
    for seed in seeds.take(SEEDS) {
        if awaited.is_empty() {
            break;
        }
        // The run itself reports an error or a panic.
        let Ok(Some(points)) = catch_panic(|| points(case, Seed(seed))) else { return Vec::new() };
        passed.extend(points);
        awaited.retain(|point| !passed.contains(point));
        runs += 1;
    }
    passed.sort_unstable();
    passed.dedup();
    let warning = |point: &str| {
        let help = match nearest(point, &passed) {
            Some(other) => format!("did you mean `{other}`?"),
            None if passed.is_empty() => "hosts pass no point at all".to_owned(),
            None => format!("hosts pass `{}`", passed.join("`, `")),
        };
        let runs = if runs == 1 { "the first run".to_owned() } else { format!("the first {runs} runs") };
        format!(
            "no host passes the point `{point}` in {runs}, so only the end of the fault releases held messages; {help}"
        )
    };
    awaited.into_iter().map(warning).collect()
}

fn points(case: &Case, seed: Seed) -> Option<Vec<&'static str>> {
    let (plan, mut simulation) = case.start(seed).ok()?;
    simulation.start_trace();
    while simulation.step(plan.timeline.end) {
        simulation.take_records();
    }
    Some(simulation.points().to_vec())
}

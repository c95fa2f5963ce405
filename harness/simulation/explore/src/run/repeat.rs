//! Repeats a run with a trace.

use std::sync::Arc;

use stormglass_core::time::Time;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_subject::{ConfiguredSystem, Simulation};

use super::fresh_thread;
use super::panics::catch_panic;

/// Runs with at most this many events have a complete trace.
const SHORT: u64 = 100_000;

/// What to trace of a run with this many events and this time of violation.
pub(crate) const fn tracing(events: u64, violated_at: Option<Time>) -> Tracing {
    match violated_at {
        Some(violated_at) if events > SHORT => Tracing::Before(violated_at),
        None if events > SHORT => Tracing::Overview,
        _ => Tracing::On,
    }
}

/// Runs a plan until it panics, and then again with a trace, which `look` reads; `None` if no step panics. `prepare` runs first, on the
/// thread of each run.
pub(crate) fn until_panic<T: Send>(
    system: &dyn ConfiguredSystem,
    plan: &Arc<Plan>,
    prepare: impl Fn() + Sync,
    look: impl Fn(&mut dyn Simulation, Time) -> T + Sync,
) -> Option<T> {
    let panics = |tracing| {
        prepare();
        let mut simulation = catch_panic(|| system.start(plan, tracing)).ok()?;
        catch_panic(|| simulation.run_until(plan.timeline.end)).is_err().then_some(simulation)
    };
    let (at, events) =
        fresh_thread::run(system, || panics(Tracing::Off).map(|first| (first.now(), first.stats().events)))?;
    fresh_thread::run(system, || Some(look(&mut *panics(tracing(events, Some(at)))?, at)))
}

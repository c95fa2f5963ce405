//! The figures that every system has: what its clients saw, and how many machines it ran on.

use stormglass_availability::{Measured, Percentiles};
use stormglass_core::figure::Figure;
use stormglass_plan::plan::Plan;

use crate::prepared::Outline;

/// The common figures of a run. Latencies are those of successful operations.
pub(crate) fn of(plan: &Plan, outline: &Outline, measured: Option<&Measured>) -> Vec<Figure> {
    let mut figures = vec![Figure::count("machines", plan.cluster.nodes().len() as f64)];
    let operations = outline.operations();
    if operations.is_empty() {
        return figures;
    }
    let succeeded = operations.iter().filter(|operation| operation.outcome.ok().is_some());
    let latencies: Vec<_> =
        succeeded.filter_map(|operation| Some(operation.completed?.at.since(operation.invoked.at))).collect();
    figures.push(Figure::share("errors", 1.0 - latencies.len() as f64 / operations.len() as f64));
    let availability = match measured.map(Measured::whole) {
        Some(service) => Some(1.0 - service.down().as_secs_f64() / service.measured.as_secs_f64()),
        // Leaving out a run without any success would raise the mean.
        None => latencies.is_empty().then_some(0.0),
    };
    figures.extend(availability.map(|share| Figure::share("availability", share)));
    if let Some(Percentiles { p50, p99, .. }) = Percentiles::of(latencies) {
        figures.extend([Figure::time("p50", p50), Figure::time("p99", p99)]);
    }
    figures
}

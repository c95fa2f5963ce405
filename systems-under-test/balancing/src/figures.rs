//! The figures that clients see: latency and errors. `balancer::monitors::usage` has those of servers.

use stormglass_core::figure::{Figure, Unit};
use stormglass_core::history::Operation;
use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::time::{Duration, Time};
use stormglass_subject::{Measures, WholeRun};

use crate::balancer::Balancing;

/// The details of a figure show its value in each period of this length.
const PERIOD: Duration = Duration::from_secs(5);
/// How those details begin.
pub(crate) const SERIES: &str = "in steps of 5s:";

pub(crate) fn measure(run: &WholeRun<'_, Balancing>, measures: &Measures) -> Vec<Figure> {
    if !run.system.settings().figures {
        return Vec::new();
    }
    let mut errors = Vec::<(u64, u64)>::new();
    for window in &measures.measured().whole().windows {
        let (failed, all) = period_of(&mut errors, window.from);
        (*failed, *all) = (*failed + window.invoked - window.served, *all + window.invoked);
    }
    let mut figures = measures.service_figures();
    figures.retain(|figure| ["p50", "p99", Measures::UNSENT].contains(&&figure.name[..]));
    figures.push(over_time(Figure::share, Measures::ERRORS, &errors));
    figures
}

/// The requests that have ended. Operators' commands are not requests.
pub(crate) fn requests<'r>(
    run: &WholeRun<'r, Balancing>,
) -> impl Iterator<Item = &'r Operation<RequestOp, RequestRet>> {
    let operations = run.history.operations().iter();
    operations
        .filter(|operation| matches!(operation.op, RequestOp::Serve { .. }) && operation.completed.is_some())
}

/// The counters of the period that contains `at`.
pub(crate) fn period_of<T: Default>(periods: &mut Vec<T>, at: Time) -> &mut T {
    let index = (at.as_nanos() / PERIOD.as_nanos()) as usize;
    if periods.len() <= index {
        periods.resize_with(index + 1, T::default);
    }
    &mut periods[index]
}

/// A figure that is a quotient, from its numerator and denominator in each period.
pub(crate) fn over_time(new: fn(&str, f64) -> Figure, name: &str, periods: &[(u64, u64)]) -> Figure {
    let (parts, wholes) = periods.iter().fold((0, 0), |sum, period| (sum.0 + period.0, sum.1 + period.1));
    let figure = new(name, ratio(parts, wholes));
    let text = |&(part, whole): &(u64, u64)| match figure.unit {
        _ if whole == 0 => "     -".to_owned(),
        Unit::Share => format!("{:5.0}%", 100.0 * ratio(part, whole)),
        _ => format!("{:6.1}", ratio(part, whole)),
    };
    let series: String = periods.iter().map(text).collect();
    figure.about(format!("{SERIES}{series}"))
}

pub(crate) fn ratio(part: u64, whole: u64) -> f64 {
    part as f64 / whole.max(1) as f64
}

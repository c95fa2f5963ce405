//! The outages of a run with their causes.

use serde::Serialize;
use stormglass_availability::Measured;
use stormglass_explore::Report;

/// A time in which clients invoked operations and none succeeded.
#[derive(Debug, Serialize)]
pub(super) struct Outage {
    from: u64,
    until: u64,
    invoked: u64,
    /// The faults and events that overlap the outage, nearest to its beginning first.
    causes: Vec<String>,
}

pub(super) fn measured(report: &Report) -> Option<&Measured> {
    report.availability.as_deref()?.as_ref().ok()
}

/// The outages of a run, in order. Empty if availability was not measured.
pub(super) fn outages(report: &Report) -> Vec<Outage> {
    let Some(measured) = measured(report) else { return Vec::new() };
    let outage = |outage: &stormglass_availability::Unavailable| Outage {
        from: outage.from.as_nanos(),
        until: outage.until.as_nanos(),
        invoked: outage.invoked,
        causes: measured.events.describe_all(&outage.causes),
    };
    measured.whole().unavailable.iter().map(outage).collect()
}

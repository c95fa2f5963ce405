//! The data of the view "Incident", and which messages the other view has. Times are in nanoseconds, and latencies in microseconds.

use serde::Serialize;
use stormglass_availability::{Percentiles, Scope};
use stormglass_core::id::Address;
use stormglass_core::milestone::MilestoneKind;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::incident::{Incident, Interval, Mark, Messages};
use stormglass_explore::report::ALERTS;

use super::Page;
use super::outages::measured;

/// A failure that was not minimized counts as short up to this length.
const SHORT: Duration = Duration::from_secs(60);

#[derive(Serialize)]
pub(super) struct IncidentData<'d> {
    /// The view on which the page opens.
    opens: &'static str,
    /// The length of the intervals of regions.
    width: u64,
    regions: Vec<RegionColumns<'d>>,
    services: Vec<ServiceRow<'d>>,
    /// The kinds of the marks, in the order of their rows.
    kinds: Vec<&'static str>,
    marks: Vec<MarkData<'d>>,
    remarks: Vec<String>,
    /// The times whose messages the page has; `None` if it has all.
    excerpts: Option<Vec<(u64, u64)>>,
    /// The number of messages in the whole run.
    sent: u64,
}

/// The intervals of a region.
#[derive(Serialize)]
struct RegionColumns<'d> {
    name: &'d str,
    requests: Vec<u64>,
    failed: Vec<u64>,
    p50: Vec<Option<u64>>,
    p99: Vec<Option<u64>>,
}

/// The measures of the whole run for the clients of one region, or for all.
#[derive(Serialize)]
struct ServiceRow<'d> {
    region: Option<&'d str>,
    requests: u64,
    failed: u64,
    measured: u64,
    down: u64,
    longest: u64,
    outages: Vec<(u64, u64)>,
}

#[derive(Serialize)]
struct MarkData<'d> {
    at: u64,
    kind: &'static str,
    hosts: Vec<usize>,
    text: &'d str,
}

impl<'d> IncidentData<'d> {
    /// `member` returns the index of a node or client.
    pub(super) fn of(
        page: &Page<'d>,
        incident: &'d Incident,
        member: &impl Fn(Address) -> Option<usize>,
    ) -> IncidentData<'d> {
        let marks = incident.marks.in_order();
        let kinds: SortedSet<MilestoneKind> = marks.iter().map(|mark| mark.milestone.kind()).collect();
        let mark = |mark: &'d Mark| MarkData {
            at: mark.at.as_nanos(),
            kind: mark.milestone.kind().name(),
            hosts: mark.hosts.iter().copied().filter_map(member).collect(),
            text: mark.milestone.text(),
        };
        let left_out = incident.marks.left_out().map(|(kind, count)| {
            format!("The row \"{}\" is full, and lacks {count} further marks.", kind.name())
        });
        let excerpts = incident
            .excerpts
            .as_ref()
            .map(|spans| spans.iter().map(|span| (span.start().as_nanos(), span.end().as_nanos())).collect());
        IncidentData {
            opens: if opens_on_messages(page, incident) { "messages" } else { "incident" },
            width: incident.traffic.width.as_nanos(),
            regions: incident
                .traffic
                .regions
                .iter()
                .map(|(name, intervals)| columns(name, intervals))
                .collect(),
            services: services(page),
            kinds: kinds.into_iter().map(MilestoneKind::name).collect(),
            marks: marks.into_iter().map(mark).collect(),
            remarks: incident.remarks.iter().cloned().chain(left_out).collect(),
            excerpts,
            sent: page.recording.report.stats.sent,
        }
    }
}

/// Messages explain a short failure, unless it is about what clients or alerts saw over time.
fn opens_on_messages(page: &Page<'_>, incident: &Incident) -> bool {
    let report = &page.recording.report;
    let is_short = page.failure.minimized.is_some() || report.stats.ended <= Time::ZERO + SHORT;
    let is_explained =
        report.verdict.violation().is_some_and(|it| !["availability", ALERTS].contains(&&it.check[..]));
    (is_short && is_explained) || matches!(incident.messages, Messages::Between(..))
}

fn columns<'d>(name: &'d str, intervals: &[Interval]) -> RegionColumns<'d> {
    let micros = |of: fn(Percentiles) -> Duration| {
        intervals.iter().map(|interval| Some(of(interval.latency?).as_nanos() / 1_000)).collect()
    };
    RegionColumns {
        name,
        requests: intervals.iter().map(|interval| interval.requests).collect(),
        failed: intervals.iter().map(|interval| interval.failed).collect(),
        p50: micros(|latency| latency.p50),
        p99: micros(|latency| latency.p99),
    }
}

fn services<'d>(page: &Page<'d>) -> Vec<ServiceRow<'d>> {
    let services = measured(&page.recording.report).into_iter().flat_map(|measured| &measured.services);
    let rows = services.filter_map(|service| {
        let region = match &service.scope {
            Scope::Whole => None,
            Scope::Region(name) => Some(&name[..]),
            Scope::Kind(_) | Scope::Client(_) => return None,
        };
        Some(ServiceRow {
            region,
            requests: service.invoked,
            failed: service.invoked - service.served,
            measured: service.measured.as_nanos(),
            down: service.down().as_nanos(),
            longest: service.longest.as_ref().map_or(0, |gap| gap.length().as_nanos()),
            outages: service.unavailable.iter().map(|it| (it.from.as_nanos(), it.until.as_nanos())).collect(),
        })
    });
    rows.collect()
}

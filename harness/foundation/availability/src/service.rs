//! How a group of operations was served: success rate, outages, MTBF and MTTR.
//!
//! MTBF is the mean *operating* time between failures (IEC 60050-192). So the measured availability is exactly MTBF /
//! (MTBF + MTTR), as in [`model`](super::model). Time without requests is neither uptime nor downtime.

use std::fmt;

use stormglass_core::id::ClientId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::Ratio;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::cluster_events::{Cause, ClusterEvents};
use super::demand::{Demand, Gap, GapEnd};
use super::sample::Sample;
use super::settings::MeasurementSettings;
use super::share::{ErrorBudget, Share};

/// Which operations are measured together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    /// All operations.
    Whole,
    /// The operations of a region's clients.
    Region(String),
    /// The operations of a kind.
    Kind(String),
    /// The operations of a client.
    Client(ClientId),
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Scope::Whole => f.write_str("whole system"),
            Scope::Region(name) => write!(f, "region {name}"),
            Scope::Kind(name) => write!(f, "{name} operations"),
            Scope::Client(client) => write!(f, "client {client}"),
        }
    }
}

/// The operations invoked in one window of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// When the window begins.
    pub from: Time,
    /// The number of invoked operations.
    pub invoked: u64,
    /// The number of these operations that succeeded, then or later.
    pub served: u64,
}

impl Window {
    /// The share that succeeded.
    #[must_use]
    pub fn success(&self) -> Share {
        Share::of(self.served, self.invoked).expect("windows without operations are left out")
    }
}

/// An outage: a span in which clients sent requests and none succeeded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unavailable {
    /// The first request that did not succeed.
    pub from: Time,
    /// The next success, or the end of the requests.
    pub until: Time,
    /// How it ended.
    pub ended: GapEnd,
    /// The number of invoked operations.
    pub invoked: u64,
    /// Every fault and every node downtime that overlapped it, or ended at most [`MeasurementSettings::shortest`]
    /// before it. The one that began closest to the beginning of the outage is first.
    pub causes: Vec<Cause>,
}

impl Unavailable {
    /// Its length, as far as it was observed.
    #[must_use]
    pub fn length(&self) -> Duration {
        self.until.since(self.from)
    }
}

/// How the operations of one scope were served.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    /// The scope.
    pub scope: Scope,
    /// The number of requests. In a run, it includes those that were never sent.
    pub invoked: u64,
    /// The number of successful operations.
    pub served: u64,
    /// The same numbers per window of time. Windows without operations are left out.
    pub windows: Vec<Window>,
    /// The time with requests, including pauses up to [`MeasurementSettings::quiet`].
    pub measured: Duration,
    /// The outages, in order: see [`MeasurementSettings::shortest`].
    pub unavailable: Vec<Unavailable>,
    /// The longest gap, even if it is too short for an outage; `None` if there was no gap.
    pub longest: Option<Unavailable>,
}

impl Service {
    /// The total downtime: the sum of [`Service::unavailable`].
    #[must_use]
    pub fn down(&self) -> Duration {
        self.unavailable.iter().fold(Duration::ZERO, |sum, gap| sum + gap.length())
    }

    /// The share of the measured time that was uptime; `None` if no time was measured.
    #[must_use]
    pub fn availability(&self) -> Option<Share> {
        Share::of((self.measured - self.down()).as_nanos(), self.measured.as_nanos())
    }

    /// The share of operations that succeeded.
    #[must_use]
    pub fn success(&self) -> Share {
        Share::of(self.served, self.invoked).expect("a scope has operations")
    }

    /// The mean operating time between failures, rounded down; `None` if there was no failure.
    #[must_use]
    pub fn mtbf(&self) -> Option<Duration> {
        let failures = self.unavailable.len() as u64;
        (failures > 0).then(|| (self.measured - self.down()) / failures)
    }

    /// The mean time to repair, rounded down; `None` if there was no failure. An outage that did not end counts as
    /// long as it was observed, so the true value may be greater.
    #[must_use]
    pub fn mttr(&self) -> Option<Duration> {
        let failures = self.unavailable.len() as u64;
        (failures > 0).then(|| self.down() / failures)
    }

    /// The error budget of an objective, by downtime and by operations.
    #[must_use]
    pub fn budget(&self, objective: Ratio) -> ErrorBudget {
        ErrorBudget::new(objective, (self.down(), self.measured), (self.invoked - self.served, self.invoked))
    }

    /// Measures the samples of a scope. There is at least one.
    pub(super) fn of(
        scope: Scope,
        samples: &[&Sample],
        demand: &Demand,
        events: &ClusterEvents,
        settings: &MeasurementSettings,
    ) -> Service {
        let mut completions: Vec<Time> = samples.iter().filter_map(|sample| sample.completed).collect();
        stormglass_core::numbered::sort_nearly_sorted(&mut completions);
        let unavailable = |gap: &Gap| Unavailable {
            from: gap.from,
            until: gap.until,
            ended: gap.ended,
            invoked: invoked_in(samples, &completions, gap),
            causes: causes(events, gap, settings.shortest),
        };
        let long = demand.gaps.iter().filter(|gap| gap.is_outage);
        // The first of equally long gaps.
        let longest = demand.gaps.iter().rev().max_by_key(|gap| gap.length());
        Service {
            scope,
            invoked: samples.len() as u64,
            served: samples.iter().filter_map(|sample| sample.latency()).count() as u64,
            windows: windows(samples, settings.window),
            measured: demand.measured(),
            unavailable: long.map(unavailable).collect(),
            longest: longest.map(unavailable),
        }
    }
}

/// The number of operations that were open during the gap, including the ones that ended it.
fn invoked_in(samples: &[&Sample], completions: &[Time], gap: &Gap) -> u64 {
    let begun = samples.partition_point(|sample| sample.due < gap.until);
    (begun - completions.partition_point(|&at| at <= gap.from)) as u64
}

/// All causes that overlapped the gap, with a tolerance of `slack` at its beginning. A response on its way can hide a
/// fault for a moment, and an open request can make the gap begin before the fault that blocked it.
fn causes(events: &ClusterEvents, gap: &Gap, slack: Duration) -> Vec<Cause> {
    let start = gap.from;
    let overlaps = |cause: &Cause| {
        let (begin, end) = events.span(*cause);
        begin <= gap.until.max(start + slack) && end + slack >= start
    };
    let mut causes: Vec<Cause> = events.causes().filter(overlaps).collect();
    sort_by_key(&mut causes, |&cause| {
        let (begin, _) = events.span(cause);
        begin.since(start).max(start.since(begin))
    });
    causes
}

fn windows(samples: &[&Sample], length: Duration) -> Vec<Window> {
    let length = length.as_nanos().max(1);
    let mut counts: SortedMap<u64, (u64, u64)> = SortedMap::new();
    for sample in samples {
        let (invoked, served) = counts.entry(sample.due.as_nanos() / length).or_default();
        *invoked += 1;
        *served += u64::from(sample.latency().is_some());
    }
    let window =
        |(index, (invoked, served))| Window { from: Time::from_nanos(index * length), invoked, served };
    counts.into_iter().map(window).collect()
}

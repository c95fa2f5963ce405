//! What counts as an outage and as a pause. For a run, this follows the speed of the system and of its clients.

use std::ops::Range;

use stormglass_core::time::{Duration, Time};

use super::sample::Sample;
use super::settings::MeasurementSettings;

/// A gap is a stall if it lasts this many usual response times, and this many requests become due in it.
const STALL: u64 = 10;
/// In a Poisson process, one interval in thirty million is longer than this many median intervals.
const PAUSE: u64 = 25;
/// With fewer requests, the usual interval is unknown.
const ENOUGH: usize = 20;

#[derive(Clone, Debug)]
pub(super) struct Limits {
    pub(super) settings: MeasurementSettings,
    /// A wait of this length is an outage.
    pub(super) long: Duration,
    /// The median time from sending a request to its success. `None` if only the settings decide.
    usual: Option<Duration>,
    /// The median interval between all requests, and their number. `None` if they are too few.
    interval: Option<(Duration, usize)>,
    /// A time in which no requests are planned.
    pause: Option<Range<Time>>,
}

impl Limits {
    /// The limits for a history about which nothing else is known.
    pub(super) const fn fixed(settings: MeasurementSettings) -> Limits {
        Limits { settings, long: settings.shortest, usual: None, interval: None, pause: None }
    }

    /// The limits for a run. At least one sample has succeeded.
    pub(super) fn scaled(
        settings: MeasurementSettings,
        samples: &[Sample],
        pause: Option<Range<Time>>,
    ) -> Limits {
        let mut times: Vec<Duration> = samples
            .iter()
            .filter(|sample| !sample.local)
            .filter_map(|sample| Some(sample.served()?.since(sample.sent?)))
            .collect();
        let count = times.len();
        let usual = *times.select_nth_unstable(count / 2).1;
        let mut limits = Limits { usual: Some(usual), pause, ..Limits::fixed(settings) };
        limits.interval = median_interval(samples.iter()).map(|interval| (interval, samples.len()));
        if limits.follows_the_system() {
            // Outages can slow down many requests, so this takes a fast one.
            limits.long = limits.long.max(*times[..=count / 2].select_nth_unstable(count / 4).1 * 3);
        }
        limits
    }

    /// Whether they are the limits for a run.
    pub(super) const fn is_of_a_run(&self) -> bool {
        self.usual.is_some()
    }

    /// A scenario that changes `shortest` gets exactly that.
    pub(super) fn follows_the_system(&self) -> bool {
        self.usual.is_some() && self.settings.shortest == MeasurementSettings::default().shortest
    }

    /// The longest time in which a request gets an ordinary answer. A later failure is a timeout.
    pub(super) fn prompt(&self) -> Duration {
        self.usual.unwrap_or_default() * 2
    }

    /// Whether a gap of this length is an outage. These samples became due in it, and it ended at `until`.
    pub(super) fn is_outage(&self, length: Duration, due: &[&Sample], until: Time) -> bool {
        let failed = |sample: &&Sample| !sample.ok && sample.completed.is_some_and(|at| at <= until);
        let stalled = due.len() as u64 >= STALL && length >= self.usual.unwrap_or_default() * STALL;
        length >= self.long || (self.follows_the_system() && (stalled || due.iter().any(failed)))
    }

    /// The longest time without a request that still counts, among requests that are due at these times.
    pub(super) fn quiet(&self, requests: &[&Sample]) -> Duration {
        // A part with few requests has its share of all of them.
        let of_part =
            |(interval, all): (Duration, usize)| interval * all as u64 / requests.len().max(1) as u64;
        let interval =
            self.usual.and_then(|_| median_interval(requests.iter().copied()).or(self.interval.map(of_part)));
        self.settings.quiet.max(interval.unwrap_or_default() * PAUSE)
    }

    /// The end of the planned pause if it is not later than `at`, else the beginning of the run.
    pub(super) fn resumed_before(&self, at: Time) -> Time {
        self.pause.as_ref().map(|pause| pause.end).filter(|&end| end <= at).unwrap_or(Time::ZERO)
    }

    /// Whether the time between two requests includes the end of the planned pause.
    pub(super) fn is_planned_pause(&self, from: Time, until: Time) -> bool {
        self.pause.as_ref().is_some_and(|pause| from < pause.end && pause.end <= until)
    }
}

/// The median time between the due times of requests; `None` if they are too few.
fn median_interval<'s>(requests: impl Iterator<Item = &'s Sample>) -> Option<Duration> {
    let mut due: Vec<Time> = requests.map(|request| request.due).collect();
    due.sort_unstable();
    let mut intervals: Vec<Duration> = due.windows(2).map(|pair| pair[1].since(pair[0])).collect();
    let middle = intervals.len() / 2;
    (due.len() >= ENOUGH).then(|| *intervals.select_nth_unstable(middle).1)
}

//! Every measure of a run. Bounds, figures and pages read them here, so they all show the same numbers.
//!
//! `docs/reference/measures.md` has the rules.

use stormglass_core::figure::Figure;
use stormglass_core::time::{Duration, Time};

use super::client_downtime::ClientDowntime;
use super::cluster_events::Cause;
use super::distribution::Distribution;
use super::failover::times_without_leader;
use super::latency::Percentiles;
use super::losses::Loss;
use super::measure::Measured;
use super::recovery::{Interruption, recoveries};
use super::sample::Sample;
use super::service::Service;
use crate::Bounds;
use crate::Unavailable;

/// The details of the figures of latency.
const LATENCY: &str = "of successful requests, from when they were due";

/// The measures of a run, from [`Requests::measure`](crate::Requests::measure).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measures {
    measured: Measured,
    interruptions: Vec<Interruption>,
    pub(super) cut_off_waits: Vec<Interruption>,
    client_downtime: ClientDowntime,
    losses: Vec<Loss>,
    percentiles: Option<Percentiles>,
    /// Those of the requests that succeeded in time.
    latencies: Vec<Duration>,
    without_leader: Vec<(Cause, Duration)>,
    /// When requests succeeded, in order.
    successes: Vec<Time>,
    unsent: u64,
    left_out: u64,
}

impl Measures {
    /// The whole waits of clients that a fault stopped or cut off. [`Measures::interruptions`] has only their other parts.
    #[must_use]
    pub fn cut_off_waits(&self) -> &[Interruption] {
        &self.cut_off_waits
    }

    /// The outages that `unavailable-at-most` judges.
    pub fn judged_outages<'m>(&'m self, bounds: &'m Bounds) -> impl Iterator<Item = &'m Unavailable> {
        let services = self.measured().services.iter().filter(|service| bounds.of.includes(&service.scope));
        services.flat_map(|service| &service.unavailable)
    }

    /// The figure for the share of time without an outage.
    pub const AVAILABILITY: &str = "availability";
    /// The figure for the share of requests that did not succeed.
    pub const ERRORS: &str = "errors";
    /// The figure for the recovery time of one client.
    pub const RTO: &str = "RTO";
    /// The beginning of the name of a figure for the recovery time of a part of the data. `rto` bounds it, unless it has a bound of its own.
    pub const RTO_OF: &str = "RTO of ";
    /// The figure for the longest period of lost writes.
    pub const RPO: &str = "RPO";
    /// The figure for the most writes that were lost at once.
    pub const LOST_WRITES: &str = "lost writes";
    /// The figure for the longest time for which acknowledged writes had no copy in another place. A system reports it, and `rpo` bounds it.
    pub const COPY_AGE: &str = "copy age";
    /// The figure for the downtime of the average client.
    pub const CLIENT_DOWNTIME: &str = "client downtime";
    /// The figure for the outages that lasted until the requests ended. A run without any does not have it.
    pub const UNFINISHED: &str = "unfinished outages";
    /// The figure for the requests that their clients never sent.
    pub const UNSENT: &str = "unsent requests";
    /// The figure and the distribution for the time from the loss of a leader to the next election.
    pub const WITHOUT_LEADER: &str = "time without a leader";
    /// The figure and the distribution for the longest recovery time of a client after one fault.
    pub const FAILOVER_TIME: &str = "failover time";
    /// The distribution of the latencies of successful requests.
    pub const REQUEST_LATENCY: &str = "request latency";

    pub(super) fn new(
        measured: Measured,
        samples: &[Sample],
        unsent: u64,
        ([interruptions, cut_off_waits], client_downtime): ([Vec<Interruption>; 2], ClientDowntime),
        losses: Vec<Loss>,
        end: Time,
    ) -> Measures {
        let counted = || samples.iter().filter(|sample| sample.counts);
        let latencies: Vec<Duration> = counted().filter_map(Sample::latency).collect();
        let percentiles = Percentiles::of(latencies.clone());
        let without_leader = times_without_leader(&measured.failovers, samples, end);
        let mut successes: Vec<Time> = samples.iter().filter_map(Sample::served).collect();
        stormglass_core::numbered::sort_nearly_sorted(&mut successes);
        let left_out = (samples.len() - counted().count()) as u64;
        Measures {
            measured,
            interruptions,
            cut_off_waits,
            client_downtime,
            losses,
            percentiles,
            latencies,
            without_leader,
            successes,
            unsent,
            left_out,
        }
    }

    /// Adds the losses that a system reports only as the figures `lost writes` and `RPO`.
    pub fn add_losses_in(&mut self, figures: &[Figure]) {
        for figure in figures.iter().filter(|figure| figure.value > 0.0) {
            match &figure.name[..] {
                Measures::LOST_WRITES => {
                    self.losses.push(Loss { count: figure.value as u64, ..Loss::default() });
                }
                Measures::RPO => {
                    let period = Duration::from_nanos((figure.value * 1e9).round() as u64);
                    self.losses.push(Loss { period, ..Loss::default() });
                }
                _ => {}
            }
        }
    }

    /// Availability, success and latency by scope, and the failovers.
    #[must_use]
    pub const fn measured(&self) -> &Measured {
        &self.measured
    }

    /// All times in which a client was not served, in order.
    #[must_use]
    pub fn interruptions(&self) -> &[Interruption] {
        &self.interruptions
    }

    /// The recovery times: the longest interruption of each client in each outage.
    #[must_use]
    pub fn recoveries(&self) -> Vec<&Interruption> {
        recoveries(&self.interruptions)
    }

    /// The losses of acknowledged writes.
    #[must_use]
    pub fn losses(&self) -> &[Loss] {
        &self.losses
    }

    /// The first success at or after this time.
    #[must_use]
    pub fn next_success(&self, at: Time) -> Option<Time> {
        self.successes.get(self.successes.partition_point(|&success| success < at)).copied()
    }

    /// The number of requests that do not count: those of the start-up and of dead clients, and those that had no time before the end.
    #[must_use]
    pub const fn left_out(&self) -> u64 {
        self.left_out
    }

    /// The figures of all requests together: `availability`, `client availability`, `errors`, `p50`, `p99` and `unsent requests`.
    #[must_use]
    pub fn service_figures(&self) -> Vec<Figure> {
        let whole = self.measured.whole();
        let mut figures = vec![
            availability_figure(whole).about("the share of time in which some client was served"),
            Figure::share("client availability", self.client_downtime.availability())
                .about("the same for each client, on average"),
            errors_figure(whole),
        ];
        if let Some(Percentiles { p50, p99, .. }) = self.percentiles {
            figures
                .extend([Figure::time("p50", p50).about(LATENCY), Figure::time("p99", p99).about(LATENCY)]);
        }
        figures.push(
            Figure::count(Measures::UNSENT, self.unsent as f64)
                .about("their clients were busy until the phase ended"),
        );
        figures.retain(|figure| figure.value.is_finite());
        figures
    }

    /// The figures `client downtime` and `unfinished outages`.
    #[must_use]
    pub fn downtime_figures(&self) -> Vec<Figure> {
        let (mean, unfinished) = (self.client_downtime.mean(), self.client_downtime.unfinished);
        let downtime = Figure { value: mean, ..Figure::time(Measures::CLIENT_DOWNTIME, Duration::ZERO) };
        let mut figures = vec![downtime.about("of the average client")];
        figures.extend((unfinished > 0).then(|| Figure::count(Measures::UNFINISHED, unfinished as f64)));
        figures
    }

    /// The figures `time without a leader`, `failover time` and `mean latency`.
    #[must_use]
    pub fn distribution_figures(&self) -> Vec<Figure> {
        let mut figures = Vec::new();
        let kinds = [
            (Measures::WITHOUT_LEADER, &self.without_leader),
            (Measures::FAILOVER_TIME, &self.failover_times()),
        ];
        for (name, times) in kinds.into_iter().filter(|(_, times)| !times.is_empty()) {
            let figure =
                |&(cause, time)| Figure::time(name, time).about(self.measured.events.describe(cause));
            figures.extend(times.iter().map(figure));
        }
        if !self.latencies.is_empty() {
            let latencies: Distribution = self.latencies.iter().copied().collect();
            figures.push(Figure::time("mean latency", latencies.mean()).about(LATENCY));
        }
        figures
    }

    /// The samples of the same durations, by their names. A sweep pools them.
    #[must_use]
    pub fn distributions(&self) -> Vec<(&'static str, Distribution)> {
        let of = |times: &[(Cause, Duration)]| times.iter().map(|&(_, time)| time).collect::<Distribution>();
        let mut all = vec![
            (Measures::WITHOUT_LEADER, of(&self.without_leader)),
            (Measures::FAILOVER_TIME, of(&self.failover_times())),
            (Measures::REQUEST_LATENCY, self.latencies.iter().copied().collect()),
        ];
        all.retain(|(_, distribution)| distribution.samples() > 0);
        all
    }

    /// For each cause that interrupted clients, the longest of their recovery times.
    fn failover_times(&self) -> Vec<(Cause, Duration)> {
        let mut times: Vec<(Cause, Duration)> = Vec::new();
        for recovery in self.recoveries() {
            let Some(cause) = recovery.cause else { continue };
            match times.iter_mut().rfind(|(known, _)| *known == cause) {
                Some((_, longest)) => *longest = recovery.length().max(*longest),
                None => times.push((cause, recovery.length())),
            }
        }
        times
    }

    /// The figure `RTO` of one of the [recoveries](Measures::recoveries).
    pub fn recovery_figure(&self, recovery: &Interruption) -> Figure {
        Figure::time(Measures::RTO, recovery.length()).about(self.describe(recovery))
    }

    /// The figures `RPO` and `lost writes`, each of the worst loss.
    pub fn loss_figures(&self) -> [Figure; 2] {
        let longest = self.losses.iter().map(|loss| loss.period).max().unwrap_or_default();
        let largest = self.losses.iter().max_by_key(|loss| loss.count);
        let writes = Figure::count(Measures::LOST_WRITES, largest.map_or(0.0, |loss| loss.count as f64));
        [Figure::time(Measures::RPO, longest), writes.about(largest.map(Loss::describe).unwrap_or_default())]
    }

    /// `c2 from 5.000s to 8.214s: region-outage on n1, n2 from 5.000s`.
    pub(super) fn describe(&self, interruption: &Interruption) -> String {
        let Interruption { client, cause, span, .. } = interruption;
        let cause =
            cause.map_or("no fault had begun".to_owned(), |cause| self.measured.events.describe(cause));
        format!("{client} from {} to {}: {cause}", span.start, span.end)
    }
}

pub(super) fn availability_figure(service: &Service) -> Figure {
    Figure::share(Measures::AVAILABILITY, 1.0 - service.down().as_secs_f64() / service.measured.as_secs_f64())
}

pub(super) fn errors_figure(service: &Service) -> Figure {
    let failed = service.invoked - service.served;
    let figure = Figure::share(Measures::ERRORS, failed as f64 / service.invoked as f64);
    figure.about(format!("{failed} of {} requests", service.invoked))
}

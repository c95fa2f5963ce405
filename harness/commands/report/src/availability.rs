//! Availability reports: the page of one run, and the summary of a sweep.

use std::fmt::Write;

use stormglass_availability::{
    Distribution, Measured, Measures, Percentiles, Scope, Service, Share, Unavailable,
};
use stormglass_core::figure::Unit;
use stormglass_core::random::{Ratio, Seed};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Skew};
use stormglass_core::verdict::Undecided;
use stormglass_explore::Report;

use crate::distributions;
use crate::figures::{MINUTES_FROM, with_unit};
use crate::table::{columns, filled_columns};

/// The availability objectives for which the page shows the remaining error budget, in parts per million.
const OBJECTIVES: [u32; 3] = [990_000, 999_000, 999_900];
/// How many outages and failovers of one run are listed.
const SHOWN: usize = 8;
const INFALLIBLE: &str = "writing to a string cannot fail";

/// The availability page of one run.
#[must_use]
pub fn availability_page(measured: &Measured) -> String {
    let mut page = String::new();
    let services = measured.services.iter().filter(|service| !matches!(service.scope, Scope::Client(_)));
    let headings = ["", "requests", "ok", "available", "outages", "MTBF", "MTTR", "longest"];
    page.push_str(&columns(headings, services.map(service)));
    page.push_str("\n\n");
    outages(&mut page, measured);
    failovers(&mut page, measured);
    let headings = ["latency", "faults", "ok", "not ok", "p50", "p99", "p99.9"];
    let latencies = measured.latencies.iter().map(|latency| {
        let [p50, p99, p99_9] = three(latency.percentiles);
        let region = region_name(&latency.region);
        let (served, unserved) = (latency.served.to_string(), latency.unserved.to_string());
        [region, latency.fault_phase.to_string(), served, unserved, p50, p99, p99_9]
    });
    page.push_str(&columns(headings, latencies));
    page.push_str("\n\n");
    let budgets = OBJECTIVES.map(|ppm| {
        let budget = measured.whole().budget(Ratio::from_ppm(ppm));
        [
            Ratio::from_ppm(ppm).to_string(),
            time(budget.downtime_allowed),
            time(budget.downtime),
            signed(budget.downtime_left()),
            budget.unserved_left().to_string(),
        ]
    });
    let headings = ["objective", "downtime allowed", "downtime", "time left", "operations left"];
    page.push_str(&columns(headings, budgets));
    page
}

fn service(service: &Service) -> [String; 8] {
    let or_none = |span: Option<Duration>| span.map_or("–".to_owned(), time);
    [
        service.scope.to_string(),
        service.invoked.to_string(),
        service.success().to_string(),
        service.availability().map_or("–".to_owned(), |share| share.to_string()),
        service.unavailable.len().to_string(),
        or_none(service.mtbf()),
        or_none(service.mttr()),
        or_none(service.longest.as_ref().map(Unavailable::length)),
    ]
}

/// The outages with their causes.
fn outages(page: &mut String, measured: &Measured) {
    let outages = &measured.whole().unavailable;
    for outage in outages.iter().take(SHOWN) {
        let causes = measured.events.describe_all(&outage.causes);
        let why = if causes.is_empty() { "cause unknown".to_owned() } else { causes.join("; ") };
        let (from, length, invoked) = (outage.from, time(outage.length()), outage.invoked);
        writeln!(page, " {from:>9}  outage of {length} ({invoked} requests): {why}").expect(INFALLIBLE);
    }
    if outages.len() > SHOWN {
        writeln!(page, "            and {} more outages", outages.len() - SHOWN).expect(INFALLIBLE);
    }
    if !outages.is_empty() {
        page.push('\n');
    }
}

fn failovers(page: &mut String, measured: &Measured) {
    for failover in measured.failovers.iter().take(SHOWN) {
        let to = failover.to.map_or("no node".to_owned(), |node| node.to_string());
        let cause =
            failover.cause.map_or("without a fault".to_owned(), |cause| measured.events.describe(cause));
        // A successor shows that the loss was detected, also in a system without candidates.
        let detected = match (failover.detection, failover.to) {
            (Some(span), _) => format!("detected after {}, ", time(span)),
            (None, Some(_)) => String::new(),
            (None, None) => "no node became a candidate, ".to_owned(),
        };
        let rto = match failover.rto.at_most {
            None => "no recovery".to_owned(),
            Some(_) if failover.rto.at_least.is_zero() => "no client waited".to_owned(),
            Some(span) if span > failover.rto.at_least => {
                format!("RTO {} or up to {}", time(failover.rto.at_least), time(span))
            }
            Some(span) => format!("RTO {}", time(span)),
        };
        let rpo = match failover.lost_writes.len() {
            0 => "RPO 0".to_owned(),
            1 => format!("RPO {}, 1 write lost", time(failover.rpo)),
            lost => format!("RPO {}, {lost} writes lost", time(failover.rpo)),
        };
        writeln!(
            page,
            " {:>9}  failover {} → {to}: {cause}; {detected}{rto}, {rpo}",
            failover.lost.to_string(),
            failover.from,
        )
        .expect(INFALLIBLE);
    }
    if measured.failovers.len() > SHOWN {
        writeln!(page, "            and {} more failovers", measured.failovers.len() - SHOWN)
            .expect(INFALLIBLE);
    }
    if !measured.lost_without_failover.is_empty() {
        let lost = measured.lost_without_failover.len();
        writeln!(page, "            {lost} acknowledged writes lost without a failover").expect(INFALLIBLE);
    }
    if !measured.failovers.is_empty() {
        page.push('\n');
    }
}

/// A duration with four digits, or in minutes and hours.
fn time(span: Duration) -> String {
    let seconds = span.as_secs_f64();
    if seconds < MINUTES_FROM { span.rough().to_string() } else { with_unit(seconds, Unit::Seconds) }
}

/// A signed duration, rounded.
fn signed(skew: Skew) -> String {
    let sign = if skew.as_nanos() < 0 { "-" } else { "" };
    format!("{sign}{}", time(Duration::from_nanos(skew.as_nanos().unsigned_abs())))
}

fn three(percentiles: Option<Percentiles>) -> [String; 3] {
    match percentiles {
        Some(Percentiles { p50, p99, p99_9 }) => [p50, p99, p99_9].map(time),
        None => ["–", "–", "–"].map(str::to_owned),
    }
}

/// The name of a region. Without a topology there is one region with an empty name.
fn region_name(region: &str) -> String {
    if region.is_empty() { "all".to_owned() } else { region.to_owned() }
}

/// The combined availability of many runs.
#[derive(Clone, Debug, Default)]
pub struct AvailabilitySummary {
    scopes: SortedMap<Scope, ScopeSummary>,
    failovers: Failovers,
    distributions: SortedMap<String, Distribution>,
    unknown: u64,
    first_unknown: Option<(Seed, String)>,
}

/// The combined availability of one scope in all runs.
#[derive(Clone, Debug, Default)]
struct ScopeSummary {
    invoked: u64,
    succeeded: u64,
    measured: Duration,
    down: Duration,
    outages: u64,
    longest: Option<(Duration, Seed)>,
    worst: Option<Percentiles>,
}

/// The failovers of all runs.
#[derive(Clone, Debug, Default)]
struct Failovers {
    count: u64,
    unserved: u64,
    detection: Option<(Duration, Seed)>,
    rto: Option<(Duration, Seed)>,
    rpo: Option<(Duration, Seed)>,
    lost: u64,
    /// The most writes that were lost at once.
    largest_loss: Option<(u64, Seed)>,
    unsent: u64,
}

/// Keeps the longest duration with its seed. If two are equal, the first.
fn longest(most: &mut Option<(Duration, Seed)>, span: Duration, seed: Seed) {
    if most.is_none_or(|(longest, _)| span > longest) {
        *most = Some((span, seed));
    }
}

impl AvailabilitySummary {
    /// Adds the result of one run.
    pub fn add(&mut self, seed: Seed, run: &Result<Measured, Undecided>) {
        let measured = match run {
            Ok(measured) => measured,
            Err(undecided) => {
                self.unknown += 1;
                self.first_unknown.get_or_insert_with(|| (seed, undecided.reason.clone()));
                return;
            }
        };
        for service in &measured.services {
            if !matches!(service.scope, Scope::Client(_)) {
                self.scopes.entry(service.scope.clone()).or_default().add(seed, service, measured);
            }
        }
        let all = &mut self.failovers;
        all.count += measured.failovers.len() as u64;
        all.lost += measured.lost_without_failover.len() as u64;
        for failover in &measured.failovers {
            all.lost += failover.lost_writes.len() as u64;
            match failover.rto.at_most {
                Some(_) if failover.rto.at_least.is_zero() => {}
                Some(_) => longest(&mut all.rto, failover.rto.at_least, seed),
                None => all.unserved += 1,
            }
            if let Some(detection) = failover.detection {
                longest(&mut all.detection, detection, seed);
            }
            if !failover.rpo.is_zero() {
                longest(&mut all.rpo, failover.rpo, seed);
            }
        }
    }

    /// Adds the common figures of that run. They also have the recoveries and losses that were no failover.
    pub(crate) fn add_figures(&mut self, report: &Report) {
        let (seed, figures) = (report.seed, &report.common_figures);
        for (name, distribution) in &report.distributions {
            self.distributions.entry((*name).to_owned()).or_default().merge(distribution);
        }
        let all = &mut self.failovers;
        for figure in figures.iter().filter(|figure| figure.value > 0.0) {
            let (span, count) =
                (Duration::from_nanos((figure.value * 1e9).round() as u64), figure.value as u64);
            match &figure.name[..] {
                Measures::RTO => longest(&mut all.rto, span, seed),
                Measures::RPO => longest(&mut all.rpo, span, seed),
                Measures::LOST_WRITES if all.largest_loss.is_none_or(|(most, _)| count > most) => {
                    all.largest_loss = Some((count, seed));
                }
                Measures::UNSENT => all.unsent += count,
                _ => {}
            }
        }
    }

    /// The distributions with their names, each pooled over the samples of all runs.
    pub fn distributions(&self) -> impl Iterator<Item = (&str, &Distribution)> {
        self.distributions.iter().map(|(name, distribution)| (&name[..], distribution))
    }

    /// Removes the distributions whose names are not wanted.
    pub fn retain_distributions(&mut self, is_wanted: impl Fn(&str) -> bool) {
        self.distributions.retain(|name, _| is_wanted(name));
    }

    /// The availability of each scope as a table, a summary of failovers, and the distributions.
    #[must_use]
    pub fn page(&self) -> String {
        let rows = self.scopes.iter().map(|(scope, sum)| sum.row(scope));
        let headings =
            ["", "requests", "ok", "available", "outages", "MTBF", "MTTR", "longest", "p50", "p99", "p99.9"];
        let mut page = columns(headings, rows);
        let Failovers { count, unserved, detection, rto, rpo, lost, largest_loss, unsent } = &self.failovers;
        let at = |worst: &Option<(Duration, Seed)>| match worst {
            Some((span, seed)) => format!("at most {} (seed {seed})", time(*span)),
            None => "none".to_owned(),
        };
        write!(page, "\n {count} failovers: detection {}; RTO {}", at(detection), at(rto)).expect(INFALLIBLE);
        write!(page, ", {unserved} without recovery; RPO {}", at(rpo)).expect(INFALLIBLE);
        match largest_loss {
            Some((most, seed)) => {
                write!(page, ", at most {most} acknowledged writes lost at once (seed {seed})")
            }
            None => write!(page, ", {lost} acknowledged writes lost"),
        }
        .expect(INFALLIBLE);
        if *unsent > 0 {
            write!(page, "\n {unsent} requests were never sent, because their clients were busy")
                .expect(INFALLIBLE);
        }
        if let Some((seed, why)) = &self.first_unknown {
            write!(page, "\n undecided in {} runs; seed {seed}: {why}", self.unknown).expect(INFALLIBLE);
        }
        if !self.distributions.is_empty() {
            let rows = self
                .distributions()
                .map(|(name, one)| [vec![name.to_owned()], distributions::cells(one)].concat());
            let headings = [&["distribution"][..], &distributions::HEADINGS].concat();
            write!(page, "\n\n{}", filled_columns(&headings, &rows.collect::<Vec<_>>())).expect(INFALLIBLE);
        }
        page
    }
}

impl ScopeSummary {
    fn add(&mut self, seed: Seed, service: &Service, measured: &Measured) {
        self.invoked += service.invoked;
        self.succeeded += service.served;
        self.measured += service.measured;
        self.down += service.down();
        self.outages += service.unavailable.len() as u64;
        if let Some(gap) = &service.longest {
            longest(&mut self.longest, gap.length(), seed);
        }
        let Scope::Region(region) = &service.scope else { return };
        let Some(run) = measured.percentiles.get(region) else { return };
        let worst = self.worst.get_or_insert(*run);
        worst.p50 = worst.p50.max(run.p50);
        worst.p99 = worst.p99.max(run.p99);
        worst.p99_9 = worst.p99_9.max(run.p99_9);
    }

    fn row(&self, scope: &Scope) -> [String; 11] {
        let share = |part: u64, whole: u64| {
            Share::of(part, whole).map_or("–".to_owned(), |share| share.to_string())
        };
        let mean = |span: Duration| match self.outages {
            0 => "–".to_owned(),
            outages => time(span / outages),
        };
        let up = self.measured - self.down;
        let longest =
            self.longest.map_or("–".to_owned(), |(span, seed)| format!("{} (seed {seed})", time(span)));
        let [p50, p99, p99_9] = match scope {
            Scope::Region(_) => three(self.worst),
            _ => Default::default(),
        };
        [
            scope.to_string(),
            self.invoked.to_string(),
            share(self.succeeded, self.invoked),
            share(up.as_nanos(), self.measured.as_nanos()),
            self.outages.to_string(),
            mean(up),
            mean(self.down),
            longest,
            p50,
            p99,
            p99_9,
        ]
    }
}

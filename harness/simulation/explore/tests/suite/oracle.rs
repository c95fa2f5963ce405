//! Every measure against its closed form, for a service whose outages and losses follow a script.
//!
//! Requests are from 100 µs to a minute apart, so outages last from milliseconds to hours. The truth comes from the script and from the times
//! at which the plan makes requests due, never from the history.

mod dead;
mod toy;

use std::fmt;

use proptest::prelude::*;
use stormglass_availability::Bounds;
use stormglass_core::op::kv::KvOp;
use stormglass_core::prelude::*;
use stormglass_explore::{Registry, Report, SystemUnderTest};
use stormglass_files::Source;
use stormglass_plan::configure::to_table;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{ClientDeath, Fault, Pause, Target};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Link, Plan, PlannedFault, PlannedOperation, Timeline};
use stormglass_subject::lost_kv_writes;

use toy::Toy;

/// The length of the chaos phase, in intervals between requests.
const LENGTH: u64 = 1_000;
/// A message takes this part of an interval.
const LINK: u64 = 400;

/// The requests and outages of a run.
#[derive(Clone, Debug)]
struct Script {
    /// The mean time between requests.
    interval: Duration,
    clients: u32,
    /// Whether requests are evenly spaced and clients take turns. Otherwise both are random.
    regular: bool,
    /// The beginning and the length of each outage, in intervals.
    outages: Vec<(u64, u64)>,
    seed: u64,
}

fn scripts() -> impl Strategy<Value = Script> {
    let interval =
        (0..6_u32, 1..=6_u64).prop_map(|(power, digit)| Duration::from_micros(digit * 10_u64.pow(power + 2)));
    let outages = prop::collection::vec((0..60_u64, 40..150_u64), 1..=3).prop_map(|all| {
        (0..).zip(all).map(|(slot, (offset, length))| (150 + slot * 300 + offset, length)).collect()
    });
    (interval, 1..=4_u32, any::<bool>(), outages, any::<u32>()).prop_map(
        |(interval, clients, regular, outages, seed)| Script {
            interval,
            clients,
            regular,
            outages,
            seed: seed.into(),
        },
    )
}

impl Script {
    fn at(&self, intervals: u64) -> Time {
        Time::ZERO + self.interval * intervals
    }

    fn spans(&self) -> Vec<(Duration, Duration)> {
        self.outages
            .iter()
            .map(|&(from, length)| (self.interval * from, self.interval * (from + length)))
            .collect()
    }

    /// Writes, and afterwards a read of each key. With few keys, later writes hide every loss from these reads.
    fn plan(&self, toy: &Toy, keys: u64) -> Plan {
        let mut draws = Draws::new(CausalId::from_u64(self.seed), Purpose::Workload);
        let (chaos, mut at, mut operations) = (self.at(100 + LENGTH), Time::ZERO, Vec::new());
        for id in 1.. {
            let uniform = (draws.below(1 << 30) + 1) as f64 / f64::from(1 << 30);
            let wait = if self.regular { 1.0 } else { -uniform.ln() };
            at += Duration::from_nanos((wait * self.interval.as_nanos() as f64) as u64);
            if at >= chaos {
                break;
            }
            let client =
                if self.regular { id % u64::from(self.clients) } else { draws.below(self.clients.into()) };
            let op = KvOp::Write { key: id % keys, value: id }.into();
            operations.push(PlannedOperation { id, at, client: ClientId(client as u32), op });
        }
        let (settle, written) = (self.at(200 + LENGTH), operations.len() as u64);
        for key in (0..keys.min(written + 1)).filter(|_| toy.forgets.is_some()) {
            let (id, at) = (written + 1 + key, settle + self.interval * key / 100);
            operations.push(PlannedOperation { id, at, client: ClientId(0), op: KvOp::Read { key }.into() });
        }
        Plan {
            params: to_table(toy),
            timeline: Timeline {
                warm_up: self.at(100),
                chaos,
                heal: chaos,
                settle,
                end: self.at(300 + LENGTH),
            },
            network: Link { latency: Latency::Constant(self.interval / LINK), ..Link::default() }.into(),
            operations,
            ..Plan::quiet("toy", Cluster::dense(1, self.clients), Duration::ZERO, Seed(self.seed))
        }
    }

    fn longest_outage(&self) -> f64 {
        self.spans().iter().map(|&(from, until)| (until - from).as_secs_f64()).fold(0.0, f64::max)
    }

    fn availability(&self) -> f64 {
        1.0 - self.outages.iter().map(|&(_, length)| length).sum::<u64>() as f64 / LENGTH as f64
    }
}

/// The due times of the requests that count, in seconds.
fn due(plan: &Plan, client: Option<u32>) -> Vec<f64> {
    let counted =
        plan.operations.iter().filter(|it| (plan.timeline.warm_up..plan.timeline.chaos).contains(&it.at));
    counted
        .filter(|it| client.is_none_or(|client| it.client.0 == client))
        .map(|it| it.at.since(Time::ZERO).as_secs_f64())
        .collect()
}

/// The longest interval between two requests of all clients, or of one.
fn one_interval(plan: &Plan, client: Option<u32>) -> f64 {
    due(plan, client).windows(2).map(|pair| pair[1] - pair[0]).fold(0.0, f64::max) * 1.02
}

/// The share of requests that are due in these spans.
fn share_in(plan: &Plan, spans: &[(Duration, Duration)]) -> f64 {
    let due = due(plan, None);
    let is_in =
        |at: &&f64| spans.iter().any(|(from, until)| (from.as_secs_f64()..until.as_secs_f64()).contains(at));
    due.iter().filter(is_in).count() as f64 / due.len() as f64
}

fn run(plan: &Plan) -> Report {
    let registry =
        Registry::new().with(SystemUnderTest::<Toy>::unjudged().lost_writes_found_by(lost_kv_writes));
    let source = Source::new("plan", stormglass_files::to_toml(plan).unwrap());
    let case = registry.get("toy").unwrap().saved(&source).unwrap().case.measuring();
    case.run(Seed(0), Tracing::Off).unwrap()
}

#[derive(Clone, Copy)]
enum Measure {
    Availability,
    Errors,
    LongestOutage,
    Rto,
    P99,
    Rpo,
    LostWrites,
}

impl fmt::Display for Measure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            ["availability", "errors", "longest outage", "RTO", "p99", "RPO", "lost writes"][*self as usize],
        )
    }
}

impl Measure {
    /// A bound that is one step stricter than a value, or one step more lenient.
    fn bound(self, value: f64, strict: bool) -> Bounds {
        let step = if strict { -1.0 } else { 1.0 };
        let span = Some(Duration::from_nanos((value * 1e9 + 2.0 * step).round() as u64));
        let share = |share: f64| Some(Ratio::from_ppm((share * 1e6 - 2.0 * step).round().min(1e6) as u32));
        let none = Bounds::default();
        match self {
            Measure::Availability => Bounds { availability: share(value), ..none },
            Measure::Errors => Bounds { success: share(1.0 - value), ..none },
            Measure::LongestOutage => Bounds { unavailable_at_most: span, ..none },
            Measure::Rto => Bounds { rto: span, ..none },
            Measure::P99 => Bounds { p99: span, ..none },
            Measure::Rpo => Bounds { rpo: span, ..none },
            Measure::LostWrites => Bounds { lost_writes: Some(value as u64 - u64::from(strict)), ..none },
        }
    }
}

/// The measure is near the truth, and is the same number beside its bound as without one. The bound decides at this number.
#[track_caller]
fn assert_measure(plan: &Plan, measure: Measure, truth: f64, tolerance: f64) {
    let name = measure.to_string();
    let worst =
        |figures: &[Figure]| figures.iter().filter(|it| it.name == name).map(|it| it.value).reduce(f64::max);
    let bounded =
        |value, strict| run(&Plan { availability: Some(measure.bound(value, strict)), ..plan.clone() });
    let value = worst(&bounded(truth, false).figures).unwrap_or_else(|| panic!("no figure {name}"));
    assert!((value - truth).abs() <= tolerance, "{name} is {value}, and should be {truth} ± {tolerance}");
    if !matches!(measure, Measure::LongestOutage) {
        assert_eq!(worst(&run(plan).common_figures), Some(value), "{name}");
    }
    assert_eq!(bounded(value, false).verdict, Verdict::Ok, "{name}");
    let verdict = bounded(value, true).verdict;
    assert_eq!(
        verdict.violation().map(|violation| &violation.check[..]),
        Some("availability"),
        "{name}: {verdict}"
    );
}

/// The measures of outages. A client notices their edges at most `slack` late, apart from the time to its next request.
#[track_caller]
fn assert_outages(script: &Script, plan: &Plan, slack: f64) {
    let interval = one_interval(plan, None) + slack;
    let all = (script.interval * LENGTH).as_secs_f64();
    assert_measure(
        plan,
        Measure::Availability,
        script.availability(),
        interval * (script.outages.len() + 1) as f64 / all,
    );
    assert_measure(plan, Measure::LongestOutage, script.longest_outage(), interval);
    let of_a_client = (0..script.clients).map(|client| one_interval(plan, Some(client))).fold(0.0, f64::max);
    assert_measure(plan, Measure::Rto, script.longest_outage(), of_a_client + slack);
}

#[test]
fn the_measures_of_scripted_services_are_true() {
    check_scripts(0..3);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_the_measures_of_scripted_services_are_true() {
    check_scripts(3..12);
}

/// Tests each service with the random scripts that have these indices.
fn check_scripts(indices: std::ops::Range<u32>) {
    let next = std::cell::Cell::new(0);
    proptest!(ProptestConfig::with_cases(indices.end), |(script in scripts(), start_up in 20..300_u64)| {
        let index = next.replace(next.get() + 1);
        if index >= indices.start {
            a_service_that_refuses_requests(&script);
            a_service_that_ignores_requests(&script);
            a_service_that_is_paused(&script);
            a_service_that_forgets_writes(&script, index.is_multiple_of(2));
            a_slow_start_is_no_outage(&script, start_up);
        }
    });
}

fn a_service_that_refuses_requests(script: &Script) {
    let plan = script.plan(&Toy { refuses: script.spans(), ..Toy::default() }, 8);
    assert_outages(script, &plan, 0.0);
    assert_measure(
        &plan,
        Measure::Errors,
        share_in(&plan, &script.spans()),
        script.outages.len() as f64 / LENGTH as f64,
    );
}

/// Requests queue behind each one that times out. Those whose own deadline is within the outage have failed, sent or not.
fn a_service_that_ignores_requests(script: &Script) {
    let (retry, deadline) = (script.interval / 4, script.interval * 2);
    let toy = Toy { ignores: script.spans(), retry: Some(retry), deadline: Some(deadline), ..Toy::default() };
    let plan = script.plan(&toy, 8);
    assert_outages(script, &plan, retry.as_secs_f64());
    let failing = |margin: Duration| {
        let spans: Vec<_> = script.spans().into_iter().map(|(from, until)| (from, until - margin)).collect();
        share_in(&plan, &spans)
    };
    let truth = failing(deadline);
    assert_measure(
        &plan,
        Measure::Errors,
        truth,
        truth - failing(deadline * 2) + 0.002 * script.outages.len() as f64,
    );
}

/// Nothing fails, so only the time from when requests were due shows the outages in the latency.
fn a_service_that_is_paused(script: &Script) {
    let mut plan = script.plan(&Toy::default(), 8);
    for (id, (from, until)) in (0..).zip(script.spans()) {
        let inject = Fault::Pause(Pause { target: Target::All });
        plan.faults.push(PlannedFault {
            id,
            at: Time::ZERO + from,
            until: Time::ZERO + until,
            after: None,
            ends_after: None,
            operations: 0,
            inject,
        });
    }
    assert_outages(script, &plan, 0.0);
    let wait = |at: f64| {
        let outage = script
            .spans()
            .into_iter()
            .find(|(from, until)| (from.as_secs_f64()..until.as_secs_f64()).contains(&at));
        outage.map_or(0.0, |(_, until)| until.as_secs_f64() - at)
    };
    let mut waits: Vec<f64> = due(&plan, None).into_iter().map(wait).collect();
    waits.sort_by(f64::total_cmp);
    assert_measure(
        &plan,
        Measure::P99,
        waits[(waits.len() * 99).div_ceil(100) - 1],
        one_interval(&plan, None),
    );
}

fn a_service_that_forgets_writes(script: &Script, reports: bool) {
    let (from, until) = script.spans()[0];
    // Off the grid of regular requests, so that no write is on an edge.
    let span = (from + script.interval / 2, until + script.interval / 2);
    let plan = script
        .plan(&Toy { forgets: Some(span), reports, ..Toy::default() }, if reports { 8 } else { u64::MAX });
    let is_lost = |at: &f64| (span.0.as_secs_f64()..span.1.as_secs_f64()).contains(at);
    let lost: Vec<f64> = due(&plan, None).into_iter().filter(is_lost).collect();
    assert_measure(&plan, Measure::LostWrites, lost.len() as f64, if script.regular { 0.0 } else { 1.0 });
    assert_measure(&plan, Measure::Rpo, lost[lost.len() - 1] - lost[0], one_interval(&plan, None));
}

fn a_slow_start_is_no_outage(script: &Script, start_up: u64) {
    let toy = Toy {
        ignores: vec![(Duration::ZERO, script.interval * start_up)],
        retry: Some(script.interval / 4),
        ..Toy::default()
    };
    let bounds = Bounds {
        availability: Some(Ratio::ONE),
        success: Some(Ratio::ONE),
        p99: Some(script.interval),
        ..Bounds::default()
    };
    assert_eq!(run(&Plan { availability: Some(bounds), ..script.plan(&toy, 8) }).verdict, Verdict::Ok);
}

/// One client can send a tenth of the requests.
#[test]
fn requests_that_were_never_sent_have_failed() {
    let script = Script {
        interval: Duration::from_millis(100),
        clients: 1,
        regular: true,
        outages: Vec::new(),
        seed: 0,
    };
    let network = Link { latency: Latency::Constant(script.interval * 5), ..Link::default() }.into();
    let report = run(&Plan { network, ..script.plan(&Toy::default(), 8) });
    let figure = |name: &str| report.common_figures.iter().find(|figure| figure.name == name).unwrap().value;
    assert_eq!((figure("unsent requests"), figure("availability")), (989.0, 1.0));
    assert!(figure("errors") > 0.98, "{}", figure("errors"));
}

/// An outage of 400 intervals, in which a client dies or pauses for a moment again and again.
#[test]
fn brief_faults_of_clients_do_not_shorten_an_outage() {
    let script = Script {
        interval: Duration::from_secs(1),
        clients: 1,
        regular: false,
        outages: vec![(300, 400)],
        seed: 0,
    };
    let toy = Toy { ignores: script.spans(), retry: Some(script.interval / 4), ..Toy::default() };
    for inject in
        [Fault::ClientDeath(ClientDeath { clients: 1 }), Fault::Pause(Pause { target: Target::Clients(1) })]
    {
        let mut plan = script.plan(&toy, 8);
        for id in 0..6 {
            let at = script.at(350 + id * 60);
            plan.faults.push(PlannedFault {
                id,
                at,
                until: at + Duration::from_millis(1),
                after: None,
                ends_after: None,
                operations: 0,
                inject: inject.clone(),
            });
        }
        assert_outages(&script, &plan, 0.3);
    }
}

/// Each client has about five requests, and some of them wait in an outage of a tenth of the time.
#[test]
fn a_client_with_few_requests_is_measured_between_them() {
    let script = Script {
        interval: Duration::from_secs(1),
        clients: 200,
        regular: true,
        outages: vec![(500, 100)],
        seed: 0,
    };
    let report = run(
        &script.plan(&Toy { ignores: script.spans(), retry: Some(script.interval), ..Toy::default() }, 8)
    );
    let share =
        report.common_figures.iter().find(|figure| figure.name == "client availability").unwrap().value;
    assert!((0.895..0.905).contains(&share), "{share}");
}

/// Clients see only the first seconds of the outage, so it may or may not have missed the bound.
#[test]
fn an_outage_that_outlasts_the_requests_is_undecided() {
    let script = Script {
        interval: Duration::from_secs(1),
        clients: 2,
        regular: true,
        outages: vec![(1_095, 100)],
        seed: 0,
    };
    let toy = Toy { refuses: script.spans(), forgets: Some(Default::default()), ..Toy::default() };
    let bounds = Bounds { rto: Some(script.interval * 20), ..Bounds::default() };
    let verdict = run(&Plan { availability: Some(bounds), ..script.plan(&toy, 8) }).verdict;
    assert!(matches!(verdict, Verdict::Unknown(_)), "{verdict}");
}

//! Bounds on the availability of a run, and the verdict on them.
//!
//! A violation needs certain evidence. If the history leaves something open (a gap that did not end, a failover after
//! which no client sent a request) and it might break the bound, the verdict is unknown.

mod of_run;

use serde::{Deserialize, Serialize};
use stormglass_core::history::{History, Operation};
use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;
use stormglass_core::verdict::{Undecided, Verdict, Violation};

use super::CHECK;
use super::cluster_events::ClusterEvents;
use super::demand::GapEnd;
use super::failover::Failover;
use super::latency::Latency;
use super::measure::{Measured, measure};
use super::sample::Label;
use super::service::{Scope, Service, Unavailable};
use super::settings::MeasurementSettings;

/// Bounds on the availability of each run; in files `[availability]`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Bounds {
    /// The minimum share of time in which operations succeed, such as 0.999. Time without operations does not count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub availability: Option<Ratio>,
    /// The minimum share of requests that succeed in time, including those that a blocked client never sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub success: Option<Ratio>,
    /// The maximum time without a successful operation while clients send requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unavailable_at_most: Option<Duration>,
    /// Recovery time objective: the maximum time from a fault until each client that it interrupted is served again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rto: Option<Duration>,
    /// The maximum time from the loss of a leader until another node detects it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detection: Option<Duration>,
    /// Recovery point objective: the maximum age of acknowledged writes that a failover loses; `"0s"`: it loses none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rpo: Option<Duration>,
    /// The maximum number of acknowledged writes that a failover may lose.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lost_writes: Option<u64>,
    /// The maximum 99th percentile of latency of each region's successful operations, over the whole run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub p99: Option<Duration>,
    /// Which operations are measured together for `availability`, `success` and `unavailable-at-most`.
    pub of: BoundScope,
    /// How availability is measured.
    pub measured: MeasurementSettings,
}

/// Which operations are measured together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum BoundScope {
    /// All operations.
    #[default]
    Whole,
    /// The operations of each region's clients.
    EachRegion,
    /// The operations of each kind.
    EachKind,
    /// The operations of each client.
    EachClient,
}

impl BoundScope {
    pub(super) const fn includes(self, scope: &Scope) -> bool {
        matches!(
            (self, scope),
            (BoundScope::Whole, Scope::Whole)
                | (BoundScope::EachRegion, Scope::Region(_))
                | (BoundScope::EachKind, Scope::Kind(_))
                | (BoundScope::EachClient, Scope::Client(_))
        )
    }
}

/// Measures a history and checks it against `bounds`.
pub fn within_bounds<O, R>(
    history: &History<O, R>,
    label: impl Fn(&Operation<O, R>) -> Label,
    events: &ClusterEvents,
    bounds: &Bounds,
) -> Verdict {
    match measure(history, label, events, &bounds.measured) {
        Ok(measured) => bounds.judge(&measured),
        Err(undecided) => Verdict::Unknown(undecided),
    }
}

/// The broken bounds, and the bounds that could not be checked.
#[derive(Default)]
struct Findings {
    violations: Vec<Violation>,
    unknowns: Vec<String>,
}

impl Bounds {
    /// The verdict on a measurement. The summary is about the first broken bound in the order of the fields; the
    /// evidence names all others.
    pub fn judge(&self, measured: &Measured) -> Verdict {
        self.verdict(measured, &|findings| self.judge_failovers(measured, findings))
    }

    fn verdict(&self, measured: &Measured, judge_failovers: &dyn Fn(&mut Findings)) -> Verdict {
        let defaults = Bounds { of: self.of, measured: self.measured, ..Bounds::default() };
        if *self == defaults {
            return Verdict::unknown(CHECK, "no bound is set: there is nothing to check");
        }
        let mut findings = Findings::default();
        for service in measured.services.iter().filter(|service| self.of.includes(&service.scope)) {
            self.judge_service(service, measured, &mut findings);
        }
        judge_failovers(&mut findings);
        self.judge_latencies(measured, &mut findings);
        let mut violations = findings.violations.into_iter();
        if let Some(mut first) = violations.next() {
            first.evidence.extend(violations.map(|other| format!("also: {}", other.summary)));
            return first.into();
        }
        match findings.unknowns.is_empty() {
            true => Verdict::Ok,
            false => {
                Verdict::Unknown(Undecided { check: CHECK.to_owned(), reason: findings.unknowns.join("; ") })
            }
        }
    }

    fn judge_service(&self, service: &Service, measured: &Measured, findings: &mut Findings) {
        let scope = &service.scope;
        let gaps = || service.unavailable.iter().map(|gap| describe_gap(gap, measured)).collect::<Vec<_>>();
        // Timelines lead to this time.
        let in_longest = service.longest.as_ref().map(|gap| gap.from + gap.length() / 2);
        if let Some(least) = self.availability {
            match service.availability() {
                None => findings.unknowns.push(format!("{scope}: no time was measured")),
                Some(share) if share.reaches(least) => {}
                Some(share) => findings.violations.push(Violation {
                    subject: Some(scope.to_string()),
                    at: in_longest,
                    evidence: gaps(),
                    ..Violation::new(
                        CHECK,
                        format!(
                            "{scope} available for {share} of {}, less than {least}",
                            service.measured.rounded()
                        ),
                    )
                }),
            }
        }
        if let Some(least) = self.success.filter(|&least| !service.success().reaches(least)) {
            let (served, invoked) = (service.served, service.invoked);
            findings.violations.push(Violation {
                subject: Some(scope.to_string()),
                at: in_longest,
                evidence: gaps(),
                ..Violation::new(
                    CHECK,
                    format!("{scope}: {served} of {invoked} operations succeeded, less than {least}"),
                )
            });
        }
        if let (Some(bound), Some(longest)) = (self.unavailable_at_most, &service.longest) {
            judge_gap(service, longest, bound, measured, findings);
            let open =
                service.unavailable.last().filter(|gap| gap.ended == GapEnd::Never && gap.length() <= bound);
            findings.unknowns.extend(open.map(|gap| {
                format!(
                    "{scope}: {}; the outage lasted until the end of the history",
                    describe_gap(gap, measured)
                )
            }));
        }
    }

    fn judge_failovers(&self, measured: &Measured, findings: &mut Findings) {
        let asserted = self.rto.or(self.rpo).or(self.detection).is_some() || self.lost_writes.is_some();
        if asserted && measured.events.leadership.is_empty() {
            findings.unknowns.push("no node became leader: there is no failover to check".to_owned());
        }
        for failover in &measured.failovers {
            if let Some(bound) = self.rto {
                judge_rto(failover, bound, measured, findings);
            }
            if let Some(bound) = self.detection {
                judge_detection(failover, bound, measured, findings);
            }
            let lost = failover.lost_writes.len() as u64;
            let late = self.rpo.filter(|&bound| failover.rpo > bound || (bound.is_zero() && lost > 0));
            if let Some(bound) = late {
                let back = failover.rpo.rounded();
                let what = format!(", up to {back} old (limit: {bound})");
                findings.violations.push(loss(failover, &what, measured));
            }
            if let Some(bound) = self.lost_writes.filter(|&bound| lost > bound) {
                findings.violations.push(loss(failover, &format!(" (limit: {bound})"), measured));
            }
        }
        self.judge_unexplained_losses(measured, findings);
    }

    fn judge_unexplained_losses(&self, measured: &Measured, findings: &mut Findings) {
        let unexplained = &measured.lost_without_failover;
        if (self.rpo.is_some() || self.lost_writes.is_some()) && !unexplained.is_empty() {
            findings.violations.push(Violation {
                operations: unexplained.clone(),
                ..Violation::new(
                    CHECK,
                    format!("{} acknowledged writes were lost without a later failover", unexplained.len()),
                )
            });
        }
    }

    fn judge_latencies(&self, measured: &Measured, findings: &mut Findings) {
        let Some(bound) = self.p99 else { return };
        let regions = measured.services.iter().filter_map(|service| match &service.scope {
            Scope::Region(region) => Some(region),
            _ => None,
        });
        for region in regions {
            match measured.percentiles.get(region) {
                None => findings
                    .unknowns
                    .push(format!("no operation succeeded in region {region}: its latency is unknown")),
                Some(percentiles) if percentiles.p99 <= bound => {}
                Some(percentiles) => {
                    let p99 = percentiles.p99.rounded();
                    let by_phase = measured.latencies.iter().filter(|latency| latency.region == *region);
                    findings.violations.push(Violation {
                        subject: Some(format!("region {region}")),
                        evidence: by_phase.map(describe_latency).collect(),
                        ..Violation::new(
                            CHECK,
                            format!("p99 latency in region {region} was {p99}, longer than {bound}"),
                        )
                    });
                }
            }
        }
    }
}

fn judge_gap(
    service: &Service,
    longest: &Unavailable,
    bound: Duration,
    measured: &Measured,
    findings: &mut Findings,
) {
    if longest.length() <= bound {
        return;
    }
    let others = service.unavailable.iter().filter(|gap| gap.length() > bound && *gap != longest);
    let scope = &service.scope;
    findings.violations.push(Violation {
        subject: Some(scope.to_string()),
        at: Some(longest.from + bound),
        evidence: [longest].into_iter().chain(others).map(|gap| describe_gap(gap, measured)).collect(),
        ..Violation::new(
            CHECK,
            format!("{scope} unavailable for {}, longer than {bound}", longest.length().rounded()),
        )
    });
}

fn judge_rto(failover: &Failover, bound: Duration, measured: &Measured, findings: &mut Findings) {
    let details = describe_failover(failover, measured);
    if failover.rto.at_least > bound {
        let took = failover.rto.at_least.rounded();
        findings.violations.push(Violation {
            subject: Some(format!("failover from {}", failover.from)),
            at: Some(failover.lost + bound),
            evidence: vec![details],
            ..Violation::new(
                CHECK,
                format!(
                    "clients not served for {took} after the loss of leader {}, longer than {bound}",
                    failover.from
                ),
            )
        });
    } else if failover.rto.at_most.is_none_or(|most| most > bound) {
        findings
            .unknowns
            .push(format!("it is unknown whether clients were served within {bound}: {details}"));
    }
}

fn judge_detection(failover: &Failover, bound: Duration, measured: &Measured, findings: &mut Findings) {
    let details = || describe_failover(failover, measured);
    match failover.detection {
        Some(took) if took <= bound => {}
        Some(took) => findings.violations.push(Violation {
            subject: Some(format!("failover from {}", failover.from)),
            at: Some(failover.lost + bound),
            evidence: vec![details()],
            ..Violation::new(
                CHECK,
                format!(
                    "the loss of leader {} was detected after {}, later than {bound}",
                    failover.from,
                    took.rounded()
                ),
            )
        }),
        None => findings.unknowns.push(format!("it is unknown when the loss was detected: {}", details())),
    }
}

fn loss(failover: &Failover, what: &str, measured: &Measured) -> Violation {
    let lost = failover.lost_writes.len();
    let writes = if lost == 1 { "write" } else { "writes" };
    Violation {
        subject: Some(format!("failover from {}", failover.from)),
        at: failover.elected,
        operations: failover.lost_writes.clone(),
        evidence: vec![describe_failover(failover, measured)],
        ..Violation::new(
            CHECK,
            format!("the failover from {} lost {lost} acknowledged {writes}{what}", failover.from),
        )
    }
}

/// Describes a gap: its time, the number of operations, and every fault that overlapped it.
fn describe_gap(gap: &Unavailable, measured: &Measured) -> String {
    let invoked = match gap.invoked {
        1 => "1 operation".to_owned(),
        many => format!("{many} operations"),
    };
    let cause = match &measured.events.describe_all(&gap.causes)[..] {
        [] => "no fault was active".to_owned(),
        causes => causes.join("; "),
    };
    let (from, until, length) = (gap.from, gap.until, gap.length().rounded());
    format!("from {from} to {until} ({length}) none of {invoked} succeeded: {cause}")
}

/// Describes a failover.
fn describe_failover(failover: &Failover, measured: &Measured) -> String {
    let mut text = match failover.cause {
        Some(cause) => format!("leader {} lost: {}", failover.from, measured.events.describe(cause)),
        None => format!("leader {} replaced at {} without a fault", failover.from, failover.lost),
    };
    if let Some(detection) = failover.detection {
        text.push_str(&format!("; detected after {}", detection.rounded()));
    }
    if let (Some(to), Some(at), true) = (failover.to, failover.elected, failover.cause.is_some()) {
        text.push_str(&format!("; {to} elected after {}", at.since(failover.lost).rounded()));
    }
    match failover.rto.at_most {
        Some(most) => text.push_str(&format!("; clients served again after {}", most.rounded())),
        None => text.push_str("; clients not served again"),
    }
    text
}

/// Describes the latencies of one fault phase.
fn describe_latency(latency: &Latency) -> String {
    let Latency { region, fault_phase, served, unserved, percentiles } = latency;
    match percentiles {
        Some(p) => format!(
            "region {region}, {fault_phase}: p50 {}, p99 {}, p99.9 {}; {served} operations succeeded, {unserved} did not",
            p.p50.rounded(),
            p.p99.rounded(),
            p.p99_9.rounded()
        ),
        None => format!("region {region}, {fault_phase}: none of {unserved} operations succeeded"),
    }
}

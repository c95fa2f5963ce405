//! The bounds of a scenario on the measures of a run, and the figures that show what they judged.

use stormglass_core::figure::Figure;
use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;
use stormglass_core::verdict::{Verdict, Violation};

use super::{BoundScope, Bounds, Findings, judge_detection, judge_rto};
use crate::measures::{availability_figure, errors_figure};
use crate::{CHECK, Cause, ClusterEvents, Failover, Interruption, LeadershipChange, Loss, Measures, Service};

impl Bounds {
    /// The verdict on a run. Unlike [`Bounds::judge`], it knows each client's recovery time and the losses that the system reports, and needs no
    /// leader.
    pub fn judge_run(&self, measures: &Measures) -> Verdict {
        self.verdict(measures.measured(), &|findings| {
            self.judge_recoveries(measures, findings);
            self.judge_losses(measures, findings);
        })
    }

    /// For each bound, the measure that it judges, with the bound.
    #[must_use]
    pub fn figures(&self, measures: &Measures) -> Vec<Figure> {
        let measured = measures.measured();
        let share = |ratio: Ratio| f64::from(ratio.ppm()) / 1e6;
        let mut figures = Vec::new();
        if let Some(least) = self.availability {
            figures
                .extend(self.worst(measures, -1.0, availability_figure).map(|it| it.at_least(share(least))));
        }
        if let Some(least) = self.success {
            let most = f64::from(Ratio::ONE.ppm() - least.ppm()) / 1e6;
            figures.extend(self.worst(measures, 1.0, errors_figure).map(|it| it.at_most(most)));
        }
        if let Some(most) = self.unavailable_at_most {
            let longest = |service: &Service| {
                Figure::time(
                    "longest outage",
                    service.longest.as_ref().map_or(Duration::ZERO, crate::Unavailable::length),
                )
            };
            figures.extend(self.worst(measures, 1.0, longest).map(|it| it.at_most(most)));
        }
        if let Some(most) = self.rto {
            figures.extend(
                measures.recoveries().into_iter().map(|it| measures.recovery_figure(it).at_most(most)),
            );
        }
        if let Some(most) = self.detection {
            let times = measured.failovers.iter().filter_map(|failover| failover.detection);
            figures.extend(times.map(|time| Figure::time("detection", time).at_most(most)));
        }
        let [rpo, writes] = measures.loss_figures();
        figures.extend(self.rpo.map(|most| rpo.at_most(most)));
        figures.extend(self.lost_writes.map(|most| writes.at_most(most as f64)));
        let slowest = measured.percentiles.iter().max_by_key(|(_, percentiles)| percentiles.p99);
        if let Some((most, (region, percentiles))) = self.p99.zip(slowest) {
            figures.push(match measured.percentiles.len() {
                1 => Figure::time("p99", percentiles.p99).at_most(most),
                _ => Figure::time("p99 of the worst region", percentiles.p99).at_most(most).about(region),
            });
        }
        figures
    }

    /// The figure of the scope for which `sign` times its value is greatest.
    fn worst(&self, measures: &Measures, sign: f64, figure: impl Fn(&Service) -> Figure) -> Option<Figure> {
        let services = measures.measured().services.iter().filter(|service| self.of.includes(&service.scope));
        let figures =
            services.map(|service| (service, figure(service))).filter(|(_, it)| it.value.is_finite());
        let (service, worst) =
            figures.max_by(|(_, one), (_, other)| (sign * one.value).total_cmp(&(sign * other.value)))?;
        let scope = match self.of {
            BoundScope::Whole => return Some(worst),
            BoundScope::EachRegion => "region",
            BoundScope::EachKind => "kind",
            BoundScope::EachClient => "client",
        };
        Some(
            Figure { name: format!("{} of the worst {scope}", worst.name), ..worst }
                .about(service.scope.to_string()),
        )
    }

    fn judge_recoveries(&self, measures: &Measures, findings: &mut Findings) {
        let measured = measures.measured();
        if let Some(bound) = self.detection {
            if measured.events.leadership.is_empty() {
                findings.unknowns.push("no node became leader: there is no failover to check".to_owned());
            }
            // The election of a successor shows that the loss had been detected.
            let is_in_time = |failover: &&Failover| {
                failover.detection.is_none() && failover.elected.is_some_and(|at| at <= failover.lost + bound)
            };
            for failover in measured.failovers.iter().filter(|failover| !is_in_time(failover)) {
                judge_detection(failover, bound, measured, findings);
            }
            findings.unknowns.extend(unnoticed_loss(&measured.events, bound));
        }
        let Some(bound) = self.rto else { return };
        measured.failovers.iter().for_each(|failover| judge_rto(failover, bound, measured, findings));
        let longest_failover =
            measured.failovers.iter().map(|failover| failover.rto.at_least).max().unwrap_or_default();
        let longest = measures.interruptions().iter().max_by_key(|it| it.length());
        if let Some(it) = longest.filter(|it| it.length() > bound.max(longest_failover)) {
            findings.violations.push(Violation {
                subject: Some(format!("client {}", it.client)),
                at: Some(it.span.start + bound),
                operations: it.operation.into_iter().collect(),
                evidence: vec![measures.describe(it)],
                ..Violation::new(
                    CHECK,
                    format!("{} not served for {}, longer than {bound}", it.client, it.length().rounded()),
                )
            });
        }
        if let Some(open) =
            measures.interruptions().iter().find(|it| it.length_at_most().is_none_or(|most| most > bound))
        {
            findings.unknowns.push(format!(
                "requests ended before a client was served again: {}",
                measures.describe(open)
            ));
        }
        let is_shortened = |it: &&Interruption| it.reachable > it.length() + self.measured.shortest;
        if let Some(it) = measures.interruptions().iter().filter(is_shortened).find(|it| it.reachable > bound)
        {
            findings.unknowns.push(format!(
                "{} waited for {} before and after it was cut off, longer than {bound}, but the cut may have undone a recovery",
                it.client,
                it.reachable.rounded()
            ));
        }
    }

    fn judge_losses(&self, measures: &Measures, findings: &mut Findings) {
        let losses = || measures.losses().iter();
        let longest = losses().max_by_key(|loss| (loss.period, loss.count));
        if let Some((bound, loss)) =
            self.rpo.zip(longest).filter(|(bound, loss)| loss.period > *bound || bound.is_zero())
        {
            let summary =
                format!("acknowledged writes of {} were lost (limit: {bound})", loss.period.rounded());
            findings.violations.push(violation(loss, summary));
        }
        let largest = losses().max_by_key(|loss| loss.count);
        if let Some((bound, loss)) = self.lost_writes.zip(largest).filter(|(bound, loss)| loss.count > *bound)
        {
            let writes = if loss.count == 1 { "write was" } else { "writes were" };
            findings
                .violations
                .push(violation(loss, format!("{} acknowledged {writes} lost (limit: {bound})", loss.count)));
        }
        // Only a failover may lose writes. A system without leaders has none, so its bounds are for any fault.
        if !measures.measured().events.leadership.is_empty() {
            self.judge_unexplained_losses(measures.measured(), findings);
        }
    }
}

/// Describes a fault that paused or isolated the leader for longer than `bound`, and to which no other node reacted. It causes no failover.
fn unnoticed_loss(events: &ClusterEvents, bound: Duration) -> Option<String> {
    events.faults.iter().enumerate().find_map(|(index, fault)| {
        let earlier = events.leadership.iter().filter(|lead| lead.at <= fault.begin);
        let leader = earlier.rev().find_map(|lead| match lead.what {
            LeadershipChange::BecameLeader(node) => Some(node),
            LeadershipChange::SuspectedLoss(_) | LeadershipChange::SteppedDown(_) => None,
        })?;
        let is_lost = ["pause", "isolate"].contains(&fault.name.as_str()) && fault.nodes == [leader];
        let is_noticed = events.leadership.iter().any(|lead| {
            let (LeadershipChange::BecameLeader(node) | LeadershipChange::SuspectedLoss(node)) = lead.what
            else {
                return false;
            };
            node != leader && (fault.begin..=fault.end).contains(&lead.at)
        });
        (is_lost && !is_noticed && fault.end.since(fault.begin) > bound).then(|| {
            format!(
                "no node became a candidate while the leader was lost: {}",
                events.describe(Cause::Fault(index))
            )
        })
    })
}

fn violation(loss: &Loss, summary: String) -> Violation {
    let ends = [loss.writes.first(), loss.writes.last().filter(|_| loss.writes.len() > 1)];
    let mut operations: Vec<_> = ends.into_iter().flatten().copied().collect();
    operations.sort_unstable();
    Violation { operations, evidence: vec![loss.describe()], ..Violation::new(CHECK, summary) }
}

//! Availability, latency, recovery time and cost. The monitors of the store measure the recovery point.
//!
//! Availability has a prediction under random `[outages]`, and in a drill: a run whose only fault is the outage of a region.

use std::ops::Range;

use stormglass_core::prelude::*;
use stormglass_plan::fault::Fault;

use super::downtime::{Downtime, downtimes, overlap};
use super::recovery::{Period, periods};
use super::{Run, formulas, intended_layout};
use crate::layout::Layout;

struct Measurements<'a> {
    run: &'a Run<'a>,
    layout: Layout,
    downtimes: Vec<Downtime>,
    periods: Vec<Period<'a>>,
    /// The chaos phase.
    measured: Range<Time>,
}

pub(super) fn all(run: &Run<'_>) -> Vec<Figure> {
    let it = Measurements {
        run,
        layout: intended_layout(run),
        downtimes: downtimes(run.history, &run.system.settings, run.ended),
        periods: periods(run),
        measured: run.plan.timeline.warm_up..run.plan.timeline.chaos,
    };
    let mut figures = vec![Figure::count("machines", run.cluster.nodes().len() as f64)];
    figures.extend([it.availability(), it.enough_regions(), it.latency()].into_iter().flatten());
    figures.extend(it.periods.iter().flat_map(|period| it.recovery_time(period)));
    figures
}

impl Measurements<'_> {
    /// The share of the chaos phase that lies in this span.
    fn share(&self, span: &Range<Time>) -> f64 {
        overlap(span, &self.measured).as_secs_f64()
            / self.measured.end.since(self.measured.start).as_secs_f64()
    }

    /// Service has ended at some time between a client's last success and its next operation, on average in the middle.
    fn availability(&self) -> Option<Figure> {
        let down =
            |it: &Downtime| self.share(&(it.previous + it.span.start.since(it.previous) / 2..it.span.end));
        let served = |client| {
            Some(1.0 - self.downtimes.iter().filter(|it| it.client == client).map(down).sum::<f64>())
        };
        let drill = self.periods.iter().find(|period| !period.faults.is_empty());
        let expected = |client| match self.expected_shares(self.layout.region_of(client)) {
            Some((_, served)) => Some(served),
            None => Some(
                1.0 - self
                    .share(&(drill?.span.start..drill?.span.start + self.expected_wait(drill?, client)?)),
            ),
        };
        let clients = || self.run.cluster.clients();
        let figure = Figure::share("availability", mean(&mut clients().map(served))?);
        Some(Figure {
            predicted: mean(&mut clients().map(expected)),
            ..figure.about("the share of time in which a client was served")
        })
    }

    fn enough_regions(&self) -> Option<Figure> {
        let (predicted, _) = self.expected_shares(0)?;
        let enough = self.periods.iter().filter(|period| period.has_objective(&self.layout));
        let figure = Figure::share("enough regions up", enough.map(|period| self.share(&period.span)).sum());
        Some(figure.predicted(predicted).about("availability without detection time and TTL"))
    }

    /// The operations between the warm-up and the first fault.
    fn latency(&self) -> Option<Figure> {
        let calm =
            self.measured.start..self.periods.first().filter(|first| first.faults.is_empty())?.span.end;
        let (mut measured, mut predicted) = (Vec::new(), Vec::new());
        for operation in self.run.history.operations().iter().filter(|it| calm.contains(&it.invoked.at)) {
            if let Some(end) =
                operation.outcome.ok().and(operation.completed).filter(|end| calm.contains(&end.at))
            {
                let expected =
                    formulas::latency(&self.layout, self.run.plan, self.layout.region_of(operation.client));
                measured.push(Some(end.at.since(operation.invoked.at).as_secs_f64()));
                predicted.push(expected.filter(|_| self.is_single_fault()).map(Duration::as_secs_f64));
            }
        }
        let figure = Figure::time("latency", Duration::ZERO).about("the mean before the first fault");
        Some(Figure {
            value: mean(&mut measured.into_iter())?,
            predicted: mean(&mut predicted.into_iter()),
            ..figure
        })
    }

    /// For a period that begins with the loss of a region: the time until its clients were served again. In a run with several faults,
    /// only periods count that are long enough to test the objective.
    fn recovery_time(&self, period: &Period<'_>) -> Option<Figure> {
        let (Range { start, end }, settings) = (period.span.clone(), self.layout.settings());
        let promised = period.has_objective(&self.layout);
        period.faults.iter().find(|(injected, fault)| {
            injected.at == start && matches!(fault, Fault::RegionOutage(_) | Fault::WanCut(_))
        })?;
        let tests_objective = promised && end.min(self.measured.end).since(start) > settings.rto;
        if !tests_objective && !self.is_single_fault() {
            return None;
        }
        let onset = start..start + settings.detection;
        let is_hit =
            |it: &&Downtime| !overlap(&it.span, &onset).is_zero() && period.covers(it.client, &self.layout);
        let hit: Vec<&Downtime> = self.downtimes.iter().filter(is_hit).collect();
        let longest = hit.iter().map(|it| it.span.end.since(start)).max()?.rounded();
        let about =
            format!("the mean of {} clients {}; the longest was {longest}", hit.len(), period.describe());
        Some(Figure {
            value: mean(&mut hit.iter().map(|it| Some(it.span.end.since(start).as_secs_f64())))?,
            at_most: promised.then(|| settings.rto.as_secs_f64()),
            predicted: mean(
                &mut hit.iter().map(|it| Some(self.expected_wait(period, it.client)?.as_secs_f64())),
            ),
            ..Figure::time("RTO", Duration::ZERO).about(about)
        })
    }

    fn is_single_fault(&self) -> bool {
        self.run.plan.outages.is_none() && self.run.plan.faults.len() <= 1
    }

    /// See [`formulas::availability`]. `None` unless all faults are random outages.
    fn expected_shares(&self, origin: usize) -> Option<(f64, f64)> {
        let plan = self.run.plan;
        let only_outages =
            plan.faults.iter().all(|it| it.timed().is_none() && matches!(it.inject, Fault::RegionOutage(_)));
        formulas::availability(
            &self.layout,
            origin,
            plan.outages.filter(|_| only_outages)?,
            self.measured.end.since(self.measured.start),
        )
    }

    /// How long a client should be without service if this period has the only fault of the run, and that takes a region away.
    fn expected_wait(&self, period: &Period<'_>, client: ClientId) -> Option<Duration> {
        let [(_, Fault::RegionOutage(_) | Fault::WanCut(_))] = period.faults[..] else { return None };
        let (layout, origin) = (&self.layout, self.layout.region_of(client));
        let used = formulas::preferred(layout, origin)[0];
        let repair = period.span.end.since(period.span.start) + formulas::restart_time(layout);
        let wait = match period.hits(layout.stacks[used].replicas[0], layout) {
            _ if !period.has_objective(layout) => repair,
            true => formulas::failover_time(layout, origin, used).min(repair),
            false => Duration::ZERO,
        };
        (self.is_single_fault() && period.covers(client, layout)).then_some(wait)
    }
}

/// `None` if there are no values, or one is missing.
fn mean(values: &mut dyn Iterator<Item = Option<f64>>) -> Option<f64> {
    let values: Vec<f64> = values.collect::<Option<_>>()?;
    (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
}

//! Availability, latency and cost, with what the formulas predict. The monitors of the store report the lost writes.
//!
//! Availability has a prediction under random `[outages]`, and in a drill: a run whose only fault is the loss of a region.

use std::ops::Range;

use stormglass_core::prelude::*;
use stormglass_plan::fault::Fault;
use stormglass_subject::Measures;

use super::{Run, fault_model, formulas, intended_layout};
use crate::layout::Layout;
use crate::settings::Standby;

pub(super) fn all(run: &Run<'_>, measures: &Measures) -> Vec<Figure> {
    let layout = intended_layout(run);
    let running = run.cluster.nodes().iter().filter(|&&node| !layout.starts_off(node));
    let mut figures = vec![Figure::count("machines", running.count() as f64)];
    for figure in measures.service_figures() {
        let together = match &figure.name[..] {
            Measures::AVAILABILITY => true,
            "client availability" => false,
            Measures::UNSENT if figure.value > 0.0 => {
                figures.push(figure);
                continue;
            }
            _ => continue,
        };
        figures.push(Figure { predicted: expected_availability(run, &layout, measures, together), ..figure });
    }
    figures.extend(run.system.settings.store().active_loss_figures(run, measures));
    figures.extend([enough_regions(run, &layout), latency(run, &layout)].into_iter().flatten());
    figures
}

/// How long a client should be without service in a drill. Of several `clients` in its place, this is the one that is served first.
pub(super) fn expected_wait(
    run: &Run<'_>,
    layout: &Layout,
    client: ClientId,
    clients: u64,
) -> Option<Duration> {
    let [fault] = run.injected_faults else { return None };
    let origin = layout.region_of(client);
    let is_hit =
        |node: NodeId| layout.cluster.index_of(node.into()).is_some_and(|index| fault.on.contains(&index));
    let repair = fault.until?.since(fault.at) + formulas::restart_time(layout);
    match run.plan.faults[fault.fault].inject {
        _ if !is_single_fault(run) => return None,
        Fault::WanCut(_) if layout.cluster.nodes_in(origin).iter().all(|&node| is_hit(node)) => return None,
        Fault::WanCut(_) | Fault::RegionOutage(_) => {}
        _ => return None,
    }
    let used = formulas::preferred(layout, origin)[0];
    Some(match is_hit(layout.stacks[used].replicas[0]) {
        _ if !layout.works(&|node| !is_hit(node)) => repair,
        true => formulas::failover_time(layout, origin, used, clients).min(repair),
        false => Duration::ZERO,
    })
}

/// The availability of all clients `together`, which is back with the first of them, or else of the average client.
fn expected_availability(run: &Run<'_>, layout: &Layout, measures: &Measures, together: bool) -> Option<f64> {
    // The formula does not know which keys clients wait for.
    if layout.settings().standby == Standby::Backup && layout.settings().data.classes() > 1 {
        return None;
    }
    let (clients, measured) = (run.cluster.clients(), measures.measured().whole().measured.as_secs_f64());
    let count = if together { run.cluster.clients().count() as u64 } else { 1 };
    let one_place =
        run.cluster.clients().all(|client| layout.region_of(client) == layout.region_of(ClientId(0)));
    let down = |client| match expected_shares(run, layout, layout.region_of(client), count) {
        Some((_, served)) => {
            (one_place || !together).then(|| (1.0 - served) * length(&chaos(run)) / measured)
        }
        None => Some(expected_wait(run, layout, client, count)?.as_secs_f64() / measured),
    };
    let down: Vec<f64> = clients.map(down).collect::<Option<_>>()?;
    let down = if together { down.into_iter().reduce(f64::min) } else { mean(&down) };
    down.map(|down| (1.0 - down).max(0.0))
}

fn enough_regions(run: &Run<'_>, layout: &Layout) -> Option<Figure> {
    let ((predicted, _), chaos) = (expected_shares(run, layout, 0, 1)?, chaos(run));
    let windows = fault_model(layout.clone()).windows(run);
    let enough: f64 =
        windows.iter().map(|it| length(&(it.span.start.max(chaos.start)..it.span.end.min(chaos.end)))).sum();
    let figure = Figure::share("enough regions up", enough / length(&chaos));
    Some(figure.predicted(predicted).about("availability without detection time and TTL"))
}

/// The operations between the warm-up and the first fault. The formula knows no queues, so they count from when they were sent.
fn latency(run: &Run<'_>, layout: &Layout) -> Option<Figure> {
    let calm = run.plan.timeline.warm_up..run.injected_faults.first().map_or(run.ended, |fault| fault.at);
    let (mut measured, mut predicted) = (Vec::new(), Vec::new());
    for operation in run.history.operations().iter().filter(|it| calm.contains(&it.invoked.at)) {
        if let Some(end) =
            operation.outcome.ok().and(operation.completed).filter(|end| calm.contains(&end.at))
        {
            let expected = formulas::latency(layout, run.plan, layout.region_of(operation.client));
            measured.push(end.at.since(operation.invoked.at).as_secs_f64());
            predicted.push(expected.filter(|_| is_single_fault(run)).map(Duration::as_secs_f64));
        }
    }
    let figure = Figure::time("latency", Duration::ZERO)
        .about("the mean from sending to the answer, before the first fault");
    let predicted = predicted.into_iter().collect::<Option<Vec<f64>>>().and_then(|all| mean(&all));
    Some(Figure { value: mean(&measured)?, predicted, ..figure })
}

fn is_single_fault(run: &Run<'_>) -> bool {
    run.plan.outages.is_none()
        && run.plan.faults.len() <= 1
        && run.system.settings.automatic_failover
        && run.plan.changes.steps.is_empty()
}

/// See [`formulas::availability`]. `None` unless all faults are random outages.
fn expected_shares(run: &Run<'_>, layout: &Layout, origin: usize, clients: u64) -> Option<(f64, f64)> {
    let (plan, chaos) = (run.plan, chaos(run));
    // Machines start only once, and operators decide when they like.
    if layout.settings().standby != Standby::Hot || !layout.settings().automatic_failover {
        return None;
    }
    let only_outages =
        plan.faults.iter().all(|it| it.timed().is_none() && matches!(it.inject, Fault::RegionOutage(_)));
    formulas::availability(
        layout,
        (origin, clients),
        plan.outages.filter(|_| only_outages)?,
        chaos.end.since(chaos.start),
    )
}

const fn chaos(run: &Run<'_>) -> Range<Time> {
    run.plan.timeline.warm_up..run.plan.timeline.chaos
}

/// In seconds.
fn length(span: &Range<Time>) -> f64 {
    span.end.since(span.start).as_secs_f64()
}

fn mean(values: &[f64]) -> Option<f64> {
    (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
}

//! Measures a finished run: its plan says when requests were due, and its history how they ended.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;

use stormglass_availability::{ClusterEvents, FaultSpan, Label, Measures, RequestResult, Requests};
use stormglass_core::cluster::Cluster;
use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::figure::Figure;
use stormglass_core::history::{History, Operation, OperationId};
use stormglass_core::id::{Address, ClientId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::tolerance::Impact;
use stormglass_core::verdict::Undecided;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::fault::Fault;
use stormglass_plan::plan::{Plan, PlannedOperation};

use crate::incidents::steps;
use crate::simulation::FinishedRun;

/// A history with the kinds of operations, and without results.
type Outline = History<&'static str, ()>;

/// The operations of a plan that were due before `ended`, each with its operation in the history if it was sent.
///
/// A client sends its operations in order. It skips those of the chaos phase that still wait when that phase ends.
#[must_use]
pub fn due_operations<'p>(
    plan: &'p Plan,
    outline: &Outline,
    ended: Time,
) -> Vec<(&'p PlannedOperation, Option<OperationId>)> {
    let mut sent: SortedMap<ClientId, VecDeque<(OperationId, Time)>> = SortedMap::new();
    for (index, operation) in outline.operations().iter().enumerate() {
        sent.entry(operation.client).or_default().push_back((OperationId(index), operation.invoked.at));
    }
    let chaos = plan.timeline.chaos;
    let count = plan.operations.iter().take_while(|planned| planned.at <= ended).count();
    let due = plan.operations[..count].iter().map(|planned| {
        let own = sent.get_mut(&planned.client);
        let next = own.and_then(|own| own.pop_front_if(|&mut (_, at)| planned.at >= chaos || at < chaos));
        (planned, next.map(|(id, _)| id))
    });
    due.collect()
}

/// When the service answered an operation with `ok`, if it did.
///
/// A client that does not hold a lock refuses to use or release it, at once and by itself. That shows nothing about the service.
#[must_use]
pub fn served_at(operation: &Operation<&'static str, ()>) -> Option<Time> {
    let at = operation.outcome.ok().and(operation.completed)?.at;
    (at > operation.invoked.at || !["use", "release"].contains(&operation.op)).then_some(at)
}

impl FinishedRun {
    /// When the run ended. It may have had no events for some time before.
    #[must_use]
    pub fn end(&self, plan: &Plan) -> Time {
        let is_complete = plan.operations.last().is_none_or(|last| last.at <= self.stats.ended);
        if is_complete { plan.timeline.end.max(self.stats.ended) } else { self.stats.ended }
    }

    /// All measures of the run. `revealed` are the lost writes that reads have revealed.
    ///
    /// # Errors
    /// If there is nothing to measure: no request counts, or none succeeded.
    pub fn measures(
        &self,
        plan: &Plan,
        outline: &Outline,
        revealed: BTreeSet<OperationId>,
    ) -> Result<Measures, Undecided> {
        let requests = self.requests(plan, outline)?;
        let settings = plan.availability.as_ref().map(|bounds| bounds.measured).unwrap_or_default();
        let mut measures =
            requests.measure(&ClusterEvents { lost: revealed, ..self.cluster_events(plan) }, &settings)?;
        if outline.reported_losses().is_none() {
            measures.add_losses_in(&self.figures);
        }
        Ok(measures)
    }

    /// How each request ended that the measures count. If the system never worked, these are all that were due.
    #[must_use]
    pub fn request_results(&self, plan: &Plan) -> Vec<RequestResult> {
        let (outline, end) = (self.history.outline(), self.end(plan));
        let settings = plan.availability.as_ref().map(|bounds| bounds.measured).unwrap_or_default();
        let requests = self.requests(plan, &outline).ok();
        if let Some(results) = requests.and_then(|it| it.results(&self.cluster_events(plan), &settings)) {
            return results;
        }
        let failed = due_operations(plan, &outline, end).into_iter().filter_map(|(planned, sent)| {
            let sent = sent.map(|id| outline.operation(id));
            let label = Label {
                region: plan.region_of(planned.client).to_owned(),
                kind: planned.op.kind().to_owned(),
            };
            let ended = sent.and_then(|sent| sent.completed).map_or(end, |completed| completed.at);
            sent.is_none_or(|sent| sent.outcome.ok().is_none())
                .then(|| RequestResult::failed(label, planned.at, ended))
        });
        failed.collect()
    }

    fn requests(&self, plan: &Plan, outline: &Outline) -> Result<Requests, Undecided> {
        let label =
            |client, kind: &str| Label { region: plan.region_of(client).to_owned(), kind: kind.to_owned() };
        let (timeline, end) = (plan.timeline, self.end(plan));
        let mut requests = Requests::of(outline, |operation| label(operation.client, operation.op), end)?;
        // When each client completed the operation that it sent last.
        let mut free: SortedMap<ClientId, Time> = SortedMap::new();
        for (planned, sent) in due_operations(plan, outline, end) {
            let PlannedOperation { at, client, .. } = *planned;
            if let Some(id) = sent {
                let operation = outline.operation(id);
                requests.was_due(id, at);
                if operation.outcome.ok().is_some() && served_at(operation).is_none() {
                    requests.was_local(id);
                }
                free.insert(client, operation.completed.map_or(end, |completed| completed.at));
            } else {
                let until = if at < timeline.chaos { timeline.chaos.min(end) } else { end };
                let free = free.get(&client).map_or(until, |&free| free.max(until));
                requests.was_not_sent(client, label(client, planned.op.kind()), at..until, free);
            }
        }
        // A plan without a chaos phase has all its requests in the warm-up.
        if timeline.warm_up < timeline.chaos {
            requests.warm_up_until(steps(self).map(|step| step.span.start).fold(timeline.warm_up, Time::min));
        }
        requests.paused(timeline.chaos..timeline.settle);
        let cluster = plan.placed_cluster();
        for injected in &self.injected_faults {
            let (it, span) = (plan.disturbance(injected), span_of(injected, end));
            for client in cut_off(&plan.faults[injected.fault].inject, &it, injected, &cluster) {
                match it.does(Harm::KillsClient) {
                    true => requests.client_was_dead(client, span.clone()),
                    false => requests.client_was_cut_off(client, span.clone()),
                }
            }
        }
        Ok(requests)
    }

    /// The faults, crashes and elections that the engine recorded.
    fn cluster_events(&self, plan: &Plan) -> ClusterEvents {
        let nodes = plan.cluster.nodes();
        let faults = self.injected_faults.iter().filter(|injected| !injected.on.is_empty()).map(|injected| {
            FaultSpan {
                name: plan.faults[injected.fault].inject.name().to_owned(),
                begin: injected.at,
                end: injected.until.unwrap_or(self.stats.ended),
                nodes: injected.on.iter().filter_map(|&index| nodes.get(index).copied()).collect(),
            }
        });
        ClusterEvents {
            faults: faults.collect(),
            downs: self.downs.clone(),
            leadership: self.leadership.clone(),
            ..ClusterEvents::default()
        }
    }
}

/// The cases that a recovery time leaves out.
pub const CUT_OFF: &str = "waits of clients that a fault stopped or cut off";

/// The longest wait of a client behind a `wan-cut`. Such a client still asks, and its own region could serve it.
/// No design can do that while a `region-outage` has hit that region too, so this time is left out.
#[must_use]
pub fn cut_off_figure(plan: &Plan, run: &FinishedRun, measures: &Measures) -> Option<Figure> {
    let cluster = std::cell::LazyCell::new(|| plan.placed_cluster());
    let waits = measures.cut_off_waits().iter().filter_map(|wait| {
        let region = cluster.place_of(wait.client.into()).region;
        let (mut cuts, mut outages) = (Vec::new(), Vec::new());
        for injected in &run.injected_faults {
            let fault = &plan.faults[injected.fault].inject;
            let Some(span) = overlap(&span_of(injected, Time::MAX), &wait.span) else { continue };
            let mut regions =
                injected.on.iter().map(|&index| cluster.place_of(cluster.address_at(index)).region);
            match fault {
                Fault::WanCut(_)
                    if cut_off(fault, &plan.disturbance(injected), injected, &cluster)
                        .contains(&wait.client) =>
                {
                    cuts.push(span);
                }
                Fault::RegionOutage(_) if regions.any(|it| it == region) => outages.push(span),
                _ => {}
            }
        }
        let both = cuts.iter().flat_map(|cut| outages.iter().filter_map(|outage| overlap(cut, outage)));
        (!cuts.is_empty()).then(|| (wait, covered(both.collect())))
    });
    let (wait, hopeless) = waits.max_by_key(|&(wait, hopeless)| wait.length() - hopeless)?;
    let mut about = measures.recovery_figure(wait).about;
    if hopeless > Duration::ZERO {
        about = format!("{about}; without {} in which its region was also down", hopeless.rounded());
    }
    Some(
        Figure::time(&format!("{}clients behind a cut", Measures::RTO_OF), wait.length() - hopeless)
            .about(about),
    )
}

fn overlap(one: &Range<Time>, other: &Range<Time>) -> Option<Range<Time>> {
    Some(one.start.max(other.start)..one.end.min(other.end)).filter(|both| !both.is_empty())
}

/// The time that lies in any of the spans.
fn covered(mut spans: Vec<Range<Time>>) -> Duration {
    stormglass_core::numbered::sort_by_number(&mut spans, |it| it.start.as_nanos());
    let add = |(sum, reached): (Duration, Time), it: &Range<Time>| {
        (sum + it.end.max(reached).since(it.start.max(reached)), it.end.max(reached))
    };
    spans.iter().fold((Duration::ZERO, Time::ZERO), add).0
}

/// The time in which a fault was active.
pub(crate) fn span_of(injected: &InjectedFault, ended: Time) -> Range<Time> {
    injected.at..injected.until.unwrap_or(ended)
}

/// The clients that a fault keeps from every service: it stops them, or cuts them off.
fn cut_off(fault: &Fault, it: &Disturbance, injected: &InjectedFault, cluster: &Cluster) -> Vec<ClientId> {
    let hit = injected.on.iter().map(|&index| cluster.address_at(index));
    let region_of = |address: Address| cluster.place_of(address).region;
    let is_hit = |client: ClientId| hit.clone().any(|address| address == client.into());
    let is_cut_off = |&client: &ClientId| match fault {
        Fault::WanCut(cut) => {
            let region = region_of(client.into());
            cut.region.as_deref() == Some(cluster.region_name(region))
                || hit.clone().any(|address| region_of(address) == region)
        }
        _ => (it.does(Harm::StopsClient) || it.impact == Impact::Unreachable) && is_hit(client),
    };
    cluster.clients().filter(is_cut_off).collect()
}

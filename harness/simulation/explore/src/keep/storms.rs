//! The first narrow storms around a failure: its faults again and again, under the workload of its scenario.

use stormglass_core::numbered::sort_by_number;
use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::Target;
use stormglass_plan::points::Point;

use stormglass_plan::plan::{PlannedFault, Timeline};
use stormglass_plan::trigger::{NodeEvent, Stage, Trigger};

use super::form::{Form, Repeated, is_bounded};
use super::ground::{Freedom, Ground, STRETCH};
use super::rewriting::named_event;
use super::runner::Outcome;

/// How often a first storm repeats the faults of the failure, at least and at most.
pub(super) const ROUNDS: (u64, u64) = (3, 8);

/// The faults of the first storm of a costly system last at least this long, if drawn faults of their kind often do.
const OUTAGE: Duration = Duration::from_secs(1);

/// The storms, the most promising one first. Written faults are never repeated, so their storm is their scenario.
pub(super) fn forms(ground: &Ground, run: &Outcome) -> Vec<Form> {
    let mut forms = Vec::new();
    if ground.freedom() == Freedom::Steps && !ground.has_written_faults() {
        // Minimizing leaves outages that one more retry outlasts. Other systems run seeds of their scenario for that.
        forms.extend(ground.is_costly().then(|| storm(ground, run, false, OUTAGE)));
        forms.extend([false, true].map(|random| storm(ground, run, random, Duration::ZERO)));
        forms.retain(|form| ground.unvaried(form).is_ok());
    }
    if let Some(scenario) =
        ground.scenario().filter(|_| forms.is_empty() || ground.is_costly() && ground.has_premise())
    {
        forms.extend(ground.seeds());
        let all = scenario
            .nemesis
            .as_ref()
            .map(|it| it.faults.clone().unwrap_or_else(|| it.profile.kinds().collect()));
        forms.extend(all.map(|kinds| Form { seeds_with: Some(kinds), ..Form::default() }));
    }
    if ground.is_costly() && ground.has_premise() {
        // The user has aimed the written faults, and there are too few runs to find better ones.
        sort_by_number(&mut forms, |it| it.seeds_with.is_none().into());
    }
    forms.dedup();
    forms
}

fn storm(ground: &Ground, run: &Outcome, random: bool, shortest: Duration) -> Form {
    let (plan, phases) = (ground.plan(), ground.scenario().map(|it| it.phases));
    let first = run.faults.first().map_or(ground.start(), |it| it.at);
    let last = run.faults.iter().map(|it| it.until.unwrap_or(run.ended)).fold(first, Time::max);
    let every = (last.since(first)
        + shortest
        + (ground.span() / 3).max(Duration::from_secs(ground.is_costly().into())))
    .rough();
    let heal = (first + every * ROUNDS.0).max(plan.timeline.heal).max(ground.earliest_end());
    let every = every.max((heal.since(first) / ROUNDS.1).rough());
    let mut form = Form { slack: (every / 4).rough(), stretch: Some(STRETCH), ..Form::default() };

    // A failure that showed while the faults lasted needs no later phases.
    let Timeline { chaos, settle, end, .. } = plan.timeline;
    let own = [plan.timeline.heal.since(chaos), settle.since(plan.timeline.heal), end.since(settle)];
    let written = phases.filter(|_| run.ended >= plan.timeline.heal || ground.needs_time());
    let [idle, settle, finish] =
        written.map_or(own, |it| [own[0], it.settle.max(own[1]), it.finish.max(own[2])]);
    let (chaos, heal) = (heal, heal + idle);
    form.timeline = Some(Timeline {
        warm_up: plan.timeline.warm_up.min(first),
        chaos,
        heal,
        settle: heal + settle,
        end: heal + settle + finish,
    });
    form.workload = ground
        .scenario()
        .and_then(|it| it.workload.clone())
        .filter(|_| plan.cluster.clients().next().is_some());
    if form.workload.is_none() {
        form.operations = Form::of(plan).operations;
        for operation in &mut form.operations {
            operation.after = None;
            operation.at += if operation.at < plan.timeline.heal {
                Duration::ZERO
            } else {
                heal.since(plan.timeline.heal)
            };
        }
    }
    for begun in run.faults.iter().filter(|it| plan.faults[it.fault].operations == 0) {
        let mut fault = generalized(ground, run, &plan.faults[begun.fault]);
        if is_bounded(&fault.inject) {
            fault.after.take_if(|it| it.node_event() == Some(NodeEvent::Acknowledged));
            form.faults.push(fault);
            continue;
        }
        let (at, lasts) = (
            if fault.after.is_some() { fault.at } else { begun.at },
            fault.until.since(fault.at).rounded().min(every),
        );
        let lasts = lasts.max(
            fault.inject.kind().lasts().map_or(Duration::ZERO, |(_, longest)| shortest.min(longest / 3)),
        );
        let at = Time::ZERO + at.since(Time::ZERO).rounded();
        form.repeated.push(Repeated { at, every, random, lasts, after: fault.after, inject: fault.inject });
    }
    form
}

/// The fault without the ids of operations and the numbers of nodes, as far as roles can replace them.
fn generalized(ground: &Ground, run: &Outcome, fault: &PlannedFault) -> PlannedFault {
    let (plan, mut fault) = (ground.plan(), fault.clone());
    let find = |point| run.reached.iter().find(|it| it.point == point);
    let operation = fault
        .after
        .as_ref()
        .and_then(Trigger::operation)
        .and_then(|id| plan.operations.iter().find(|it| it.id == id));
    let answerer = operation.and_then(|it| find(Point::Step(Stage::Acknowledged, it.id))?.node);
    fault.after = match fault.after {
        Some(Trigger::Event { by: None, since: None, .. }) => fault.after,
        _ => operation
            .filter(|_| answerer.is_some())
            .map(|it| named_event(NodeEvent::Acknowledged, it.op.kind(), 1)),
    };
    let roles = find(Point::Step(Stage::FaultBegins, fault.id)).map_or(&[][..], |it| &it.roles);
    for target in fault.inject.targets_mut() {
        let single = if let Target::Nodes(nodes) = target
            && let [node] = nodes[..]
        {
            plan.cluster.index_of(node.into())
        } else {
            None
        };
        *target = match (&*target, single.and_then(|index| *roles.get(index)?)) {
            (Target::Listed(named), _) => Target::Random(named.len() as u32),
            _ if single.is_some() && single == answerer => Target::One,
            (_, Some(Role::LEADER)) => Target::Leader,
            (_, Some(Role::FOLLOWER)) => Target::Follower,
            _ => continue,
        };
    }
    fault
}

//! Makes values easy to read: round times, small keys, default settings, consecutive node names.

use stormglass_core::cluster::Cluster;
use stormglass_core::id::NodeId;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::Target;
use stormglass_plan::operation::Op;
use stormglass_plan::plan::{Plan, Timeline};

use super::changed;
use crate::explain::shrink::search::Search;

/// Simplifies values without removing anything.
pub(super) fn simplify(search: &mut Search<'_>) {
    settings(search);
    operations(search);
    names(search);
    times(search);
    if search.best.availability.is_some() {
        search.first([changed(&*search.best, |it| it.availability = None)]);
    }
}

/// Replaces settings by their defaults.
fn settings(search: &mut Search<'_>) {
    if search.best.params.is_empty() {
        return;
    }
    let best = search.best.clone();
    if search.first([changed(&*best, |it| it.params = toml::Table::new())]).is_some() {
        return;
    }
    for name in best.params.keys() {
        let mut plan = (*search.best).clone();
        plan.params.remove(name);
        search.first([plan]);
    }
}

/// Simplifies the arguments of operations, all together.
pub(in crate::explain::shrink) fn operations(search: &mut Search<'_>) {
    let best = search.best.clone();
    let operations: Vec<Op> = best.operations.iter().map(|planned| planned.op.clone()).collect();
    let mut plan = (*best).clone();
    for (planned, op) in plan.operations.iter_mut().zip(Op::simplified(&operations)) {
        planned.op = op;
    }
    search.first([plan]);
}

/// Renames the nodes to `n1`, `n2`, … without gaps.
fn names(search: &mut Search<'_>) {
    let old = search.best.cluster.nodes().to_vec();
    let new = |node: NodeId| {
        let index = old.binary_search(&node).expect("a valid plan names only its nodes");
        NodeId(index as u32 + 1)
    };
    let mut plan = (*search.best).clone();
    if !plan.network.links.is_empty() {
        return;
    }
    plan.cluster = Cluster::dense(old.len() as u32, plan.cluster.clients().count() as u32);
    for fault in &mut plan.faults {
        for target in fault.inject.targets_mut() {
            if let Target::Nodes(nodes) = target {
                nodes.iter_mut().for_each(|node| *node = new(*node));
            }
        }
    }
    for step in &mut plan.changes.steps {
        if let Some(&node) = old.iter().find(|node| node.to_string() == step.on) {
            step.on = new(node).to_string();
        }
    }
    search.first([plan]);
}

/// Rounds times to tenths, hundredths or thousandths of a second: first all at once, then one after the other.
fn times(search: &mut Search<'_>) {
    let steps = [100, 50, 10, 5, 1].map(Duration::from_millis);
    let best = search.best.clone();
    search.first(steps.map(|step| rounded(&best, step)));
    for index in 0..search.best.operations.len() {
        let best = search.best.clone();
        let before = index.checked_sub(1).map_or(Time::ZERO, |index| best.operations[index].at);
        search.first(steps.into_iter().filter_map(|step| {
            let mut plan = (*best).clone();
            let at = floor(plan.operations[index].at, step);
            plan.operations[index].at = at;
            (at >= before).then_some(plan)
        }));
    }
    for index in 0..search.best.faults.len() {
        let best = search.best.clone();
        let before = index.checked_sub(1).map_or(Time::ZERO, |index| best.faults[index].at);
        search.first(steps.into_iter().filter_map(|step| {
            let mut plan = (*best).clone();
            let fault = &mut plan.faults[index];
            (fault.at, fault.until) = (floor(fault.at, step), floor(fault.until, step));
            (fault.at >= before && fault.until > fault.at).then_some(plan)
        }));
    }
}

pub(in crate::explain::shrink) fn rounded(plan: &Plan, step: Duration) -> Plan {
    let mut plan = plan.clone();
    for operation in &mut plan.operations {
        operation.at = floor(operation.at, step);
    }
    for fault in &mut plan.faults {
        let short = floor(fault.until, step) <= floor(fault.at, step);
        fault.until = if short {
            floor(fault.at, step) + fault.until.since(fault.at)
        } else {
            floor(fault.until, step)
        };
        fault.at = floor(fault.at, step);
    }
    let Timeline { warm_up, chaos, heal, settle, end } = plan.timeline;
    // Round up, so that nothing is planned after the end.
    let [warm_up, chaos, heal, settle, end] = [warm_up, chaos, heal, settle, end].map(|phase| {
        let down = floor(phase, step);
        if down < phase { down + step } else { down }
    });
    plan.timeline = Timeline { warm_up, chaos, heal, settle, end };
    plan
}

fn floor(at: Time, step: Duration) -> Time {
    Time::from_nanos(at.as_nanos() / step.as_nanos() * step.as_nanos())
}

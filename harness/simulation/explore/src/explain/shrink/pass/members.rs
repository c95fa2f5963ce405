//! Removes nodes, clients and the topology if the violation does not need them.

use stormglass_core::cluster::Cluster;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::sorted::SortedSet;
use stormglass_plan::fault::{Fault, Target};
use stormglass_plan::plan::Plan;

use super::changed;
use crate::explain::shrink::search::Search;

/// Removes the topology, then clients, then nodes.
pub(super) fn remove(search: &mut Search<'_>) {
    if search.best.topology.is_some() {
        search.first([changed(&*search.best, |it| it.topology = None)]);
    }
    clients(search);
    nodes(search);
}

/// First removes clients without operations. Then moves the operations of one client to another.
fn clients(search: &mut Search<'_>) {
    search.first([without_idle_clients(&packed(&search.best))]);
    search.first([without_idle_clients(&search.best)]);
    // Try a single client first, then one client fewer at a time.
    if search.best.cluster.clients().count() > 1 {
        search.first([with_clients(renamed(&search.best, |_| 0), 1)]);
    }
    loop {
        let count = search.best.cluster.clients().count() as u32;
        if count < 2 {
            return;
        }
        let best = search.best.clone();
        let candidates = (0..count - 1).map(|other| {
            let last = count - 1;
            with_clients(renamed(&best, |client| if client == last { other } else { client }), last)
        });
        if search.first(candidates).is_none() {
            return;
        }
    }
}

/// The same plan, but the clients with operations are the first ones.
pub(in crate::explain::shrink) fn packed(plan: &Plan) -> Plan {
    let used: SortedSet<u32> = plan.operations.iter().map(|operation| operation.client.0).collect();
    let active: Vec<u32> = used.iter().copied().collect();
    renamed(plan, |client| {
        active.binary_search(&client).expect("the list contains every client with operations") as u32
    })
}

/// Removes the clients after the last one with an operation.
pub(in crate::explain::shrink) fn without_idle_clients(plan: &Plan) -> Plan {
    let count = plan.operations.iter().map(|operation| operation.client.0 + 1).max().unwrap_or(0);
    with_clients(plan.clone(), count)
}

pub(in crate::explain::shrink) fn renamed(plan: &Plan, name: impl Fn(u32) -> u32) -> Plan {
    let mut plan = plan.clone();
    for operation in &mut plan.operations {
        operation.client = ClientId(name(operation.client.0));
    }
    plan
}

fn with_clients(mut plan: Plan, count: u32) -> Plan {
    let before = plan.cluster.clients().count();
    for index in (count as usize..before).rev() {
        let member = plan.cluster.nodes().len() + index;
        leave_region(&mut plan, member);
    }
    plan.cluster = Cluster::new(plan.cluster.nodes().to_vec(), count);
    for network in plan.boot.iter_mut().map(|boot| &mut boot.network).chain([&mut plan.network]) {
        network.links.retain(|link| {
            [link.from, link.to].iter().all(|end| end.client().is_none_or(|client| client.0 < count))
        });
    }
    plan
}

/// Removing two nodes keeps the cluster size odd, so pairs are tried first.
fn nodes(search: &mut Search<'_>) {
    loop {
        let best = search.best.clone();
        let nodes = best.cluster.nodes();
        if nodes.len() < 2 {
            return;
        }
        let pairs = (0..nodes.len()).rev().flat_map(|two| (0..two).rev().map(move |one| vec![one, two]));
        let pairs = pairs.filter(|_| nodes.len() > 3);
        let ones = (0..nodes.len()).rev().map(|one| vec![one]);
        let candidates = pairs.chain(ones).map(|removed| {
            let removed: Vec<NodeId> = removed.into_iter().map(|index| nodes[index]).collect();
            without(&best, &removed)
        });
        if search.first(candidates).is_none() {
            return;
        }
    }
}

fn without(plan: &Plan, removed: &[NodeId]) -> Plan {
    let mut plan = plan.clone();
    for &node in removed {
        if let Some(member) = plan.cluster.index_of(node.into()) {
            leave_region(&mut plan, member);
        }
        let left = plan.cluster.nodes().iter().copied().filter(|&other| other != node).collect::<Vec<_>>();
        plan.cluster = Cluster::new(left, plan.cluster.clients().count() as u32);
    }
    let there = |address: Address| address.node().is_none_or(|node| !removed.contains(&node));
    plan.network.links.retain(|link| there(link.from) && there(link.to));
    for fault in &mut plan.faults {
        remove_nodes(&mut fault.inject, removed);
    }
    // A fault that targeted only removed nodes has no target any more.
    plan.faults.retain(|fault| !fault.inject.targets().contains(&Target::Nodes(Vec::new())));
    plan
}

/// Removes these nodes from the targets of the fault.
fn remove_nodes(fault: &mut Fault, removed: &[NodeId]) {
    for target in fault.targets_mut() {
        if let Target::Nodes(nodes) = target {
            nodes.retain(|node| !removed.contains(node));
        }
    }
}

/// Removes the member with this index from its region.
fn leave_region(plan: &mut Plan, member: usize) {
    let nodes = plan.cluster.nodes().len();
    let Some(topology) = &mut plan.topology else { return };
    let Some(place) = topology.places().get(member).copied() else { return };
    let region = &mut topology.regions[place.region];
    match member < nodes {
        true => region.nodes -= 1,
        false => region.clients -= 1,
    }
    topology.regions.retain(|region| region.nodes > 0 || region.clients > 0);
    let named: SortedSet<String> = topology.regions.iter().map(|region| region.name.clone()).collect();
    topology.latency.retain(|from, row| {
        row.retain(|to, _| named.contains(to));
        named.contains(from)
    });
}

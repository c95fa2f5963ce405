//! Total latency = copy + consensus + balance, predicted from the plan and measured by the clients.
//!
//! | stage | one step | steps of an operation |
//! |---|---|---|
//! | copy | a round trip to the nearest regions that complete a majority | 1 if synchronous, else 0 |
//! | consensus | a round trip to the followers, and their sync | 1, and 1 more in the other region if synchronous |
//! | balance | a round trip to a random node, and from there to the leader unless it is the leader | 1 |
//!
//! The formula adds fixed times. It knows no queues, so it is too low if operations overlap.

use stormglass_availability::model::{Stage, total_latency};
use stormglass_core::prelude::*;
use stormglass_plan::latency::Latency;

use super::judges::Run;
use crate::Mode;

/// The mean latency of the operations after the warm-up, in a run without faults.
pub(super) fn figure(run: &Run<'_>) -> Option<Figure> {
    let measured = run.plan.timeline.warm_up..run.plan.timeline.chaos;
    let (mut total, mut count) = (Duration::ZERO, 0);
    for operation in run.history.operations() {
        if let Some(end) = operation.outcome.ok().and(operation.completed)
            && measured.contains(&operation.invoked.at)
        {
            total += end.at.since(operation.invoked.at);
            count += 1;
        }
    }
    if count == 0 || !run.plan.faults.is_empty() {
        return None;
    }
    let figure = Figure::time("total latency", total / count);
    let Some([copy, consensus, balance]) = stages(run) else { return Some(figure) };
    let term = |stage: Stage| format!("{} × {}", stage.times, stage.each.rounded());
    let about = format!("copy {} + consensus {} + balance {}", term(copy), term(consensus), term(balance));
    Some(figure.predicted(total_latency(copy, consensus, balance)).about(about))
}

/// `None` unless all times are fixed, every node has a zone of its own, and the only client is in the first region.
fn stages(run: &Run<'_>) -> Option<[Stage; 3]> {
    let topology = run.plan.topology.as_ref()?;
    let Latency::Constant(sync) = run.plan.disk.sync else { return None };
    let (regions, home) = (topology.regions.len(), topology.regions.first()?);
    let spread = topology.regions.iter().all(|region| region.nodes > 1 && region.zones >= region.nodes);
    if !spread || !topology.jitter.is_zero() || (home.clients, topology.members().1) != (1, 1) {
        return None;
    }
    let mut round_trips = vec![Duration::ZERO];
    for region in 1..regions {
        let round_trip = topology.between(0, region)? + topology.between(region, 0)?;
        round_trips.insert(round_trips.partition_point(|&other| other < round_trip), round_trip);
    }
    let copies = u64::from(run.system.settings.store.mode == Mode::Synchronous && regions > 1);
    // One of the nodes is in the zone of the client, and one is the leader.
    let (nodes, across) = (u64::from(home.nodes), topology.between_zones * 2);
    let to_node = (topology.within_zone * 2 + across * (nodes - 1)) / nodes;
    let to_leader = across * (nodes - 1) / nodes;
    Some([
        Stage { times: copies, each: round_trips[regions / 2] },
        Stage { times: 1 + copies, each: across + sync },
        Stage { times: 1, each: to_node + to_leader },
    ])
}

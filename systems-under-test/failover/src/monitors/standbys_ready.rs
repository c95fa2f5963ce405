//! After faults the group can fail over again. Clients need only the primary and a majority of the copies.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::monitors::{Degradation, intact_since, violation};

use crate::event::Event;
use crate::members::{CONTROLLERS, Members};
use crate::message::Version;
use crate::{Failover, Settings};

/// Only a store repairs a copy, and the network also loses some without a fault. One of this many arrives.
const STORES: usize = 16;

/// Samples the state of all members.
#[derive(Clone, Debug)]
pub(super) struct StandbysReady {
    acknowledged: Vec<(Time, Version)>,
    /// The time for two round trips to a copy.
    repair: Duration,
    degradation: Degradation,
}

impl StandbysReady {
    pub(super) fn new(settings: &Settings) -> StandbysReady {
        StandbysReady {
            acknowledged: Vec::new(),
            repair: settings.attempt_timeout * 2,
            degradation: Degradation::at_most(settings.recovery()),
        }
    }

    /// A copy that lacks the first store after the faults, although enough stores have followed.
    fn stale_copy(&self, at: Time, world: &dyn View<Failover>) -> Option<Verdict> {
        let calm = world.calm_since()?;
        let stores = &self.acknowledged[self.acknowledged.partition_point(|&(at, _)| at < calm)..];
        let [(since, due), .., (last, _)] = *stores.first_chunk::<STORES>()?;
        let version = |id| Some(world.node(id)?.resource()?.version);
        let copy = Members::of(world.cluster()).copies.into_iter().find(|&id| version(id) < Some(due))?;
        let summary =
            format!("all faults are over, but {copy} lacks the store that was acknowledged at {since}");
        (at.since(last) >= self.repair).then(|| violation(self.name(), at, copy, summary))
    }
}

impl Monitor<Failover> for StandbysReady {
    fn name(&self) -> &'static str {
        "standbys-ready"
    }

    fn about(&self) -> &'static str {
        "after faults have ended, the appointed primary serves, fenced ones have given up, all controllers know and trust every replica, and all copies catch up"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, world: &dyn View<Failover>) -> Verdict {
        if let Event::Acknowledged(version) = *event {
            self.acknowledged.push((at, version));
        }
        if self.degradation.is_due(at) {
            self.degradation.sample(at, degraded(world).is_some());
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Failover>) -> Verdict {
        let verdict = self.degradation.end(self.name(), at, intact_since(world), degraded(world));
        verdict.and(self.stale_copy(at, world).unwrap_or(Verdict::Ok))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.degradation.coverage())
    }
}

fn degraded(world: &dyn View<Failover>) -> Option<String> {
    CONTROLLERS.nodes(world.cluster()).iter().find_map(|&id| misjudged_replica(id, world))
}

/// What a controller gets wrong about a running replica.
fn misjudged_replica(id: NodeId, world: &dyn View<Failover>) -> Option<String> {
    let controller = world.node(id)?.controller()?;
    let view = controller.view();
    controller.observer.opinions().iter().find_map(|opinion| {
        let replica = opinion.replica;
        let state = world.node(replica)?.replica()?;
        let status = state.status();
        if !opinion.alive {
            Some(format!("{id} still suspects {replica}"))
        } else if controller.registered(replica) != Some(status.boot.0) {
            Some(format!("the directory of {id} lacks the running incarnation of {replica}"))
        } else if view.primary.is_none_or(|primary| primary == replica && status.serves != Some(view.epoch)) {
            Some(format!("the directory of {id} names no primary that serves"))
        } else {
            let old = state.awaits().filter(|&epoch| epoch < view.epoch)?;
            Some(format!("{replica} still asks the resource in epoch {old}, which is over"))
        }
    })
}

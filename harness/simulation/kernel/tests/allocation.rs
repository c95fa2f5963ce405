//! The kernel allocates no memory for messages and timers after its buffers have grown.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_kernel::World;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;

/// Every node sends a number to three random nodes every ten milliseconds.
#[derive(Clone, Debug)]
struct Chatter;

#[derive(Clone, Debug)]
struct Chatterer {
    nodes: u32,
    received: u64,
}

#[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
struct Never;

impl fmt::Display for Never {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("never")
    }
}

impl Node<Chatter> for Chatterer {
    fn on_start(&mut self, cx: &mut Context<'_, Chatter>) {
        cx.set_timer((), Duration::from_millis(10));
    }
    fn on_message(&mut self, _from: Address, received: u64, _cx: &mut Context<'_, Chatter>) {
        self.received = self.received.max(received) + 1;
    }
    fn on_timer(&mut self, (): (), cx: &mut Context<'_, Chatter>) {
        for _ in 0..3 {
            let peer = NodeId(1 + cx.rng().below(u64::from(self.nodes)) as u32);
            cx.send(peer, self.received);
        }
        cx.set_timer((), Duration::from_millis(10));
    }
}

impl Client<Chatter> for Chatterer {
    fn on_invoke(&mut self, _op: Never, cx: &mut Context<'_, Chatter>) {
        cx.complete(Outcome::Ok(Never));
    }
    fn on_message(&mut self, _from: Address, _heard: u64, _cx: &mut Context<'_, Chatter>) {}
}

impl System for Chatter {
    const NAME: &'static str = "chatter";
    type Node = Chatterer;
    type Client = Chatterer;
    type Message = u64;
    type Timer = ();
    type Event = ();
    type Op = Never;
    type Ret = Never;
    fn node(&self, _id: NodeId, cluster: &Cluster) -> Chatterer {
        Chatterer { nodes: cluster.nodes().len() as u32, received: 0 }
    }
    fn client(&self, _id: ClientId, _cluster: &Cluster) -> Chatterer {
        Chatterer { nodes: 0, received: 0 }
    }
}

fn world(nodes: u32) -> World<Chatter> {
    let plan = Plan::quiet("chatter", Cluster::dense(nodes, 0), Duration::from_secs(3_600), Seed(1));
    World::new(Chatter, Arc::new(plan), Tracing::Off)
}

/// After its buffers have grown, a world of any size processes a hundred thousand events without an allocation.
#[test]
fn a_hundred_thousand_events_allocate_nothing() {
    for nodes in [5, 100, 1_000] {
        let mut world = world(nodes);
        while world.stats().events < 400_000 {
            assert!(world.step(Time::MAX));
        }
        let allocations = allocation_counter::measure(|| {
            while world.stats().events < 500_000 {
                assert!(world.step(Time::MAX));
            }
        });
        assert_eq!(allocations.count_total, 0, "{nodes} nodes");
    }
}

/// The measurement works: it finds the allocations of a new world.
#[test]
fn the_allocations_of_a_new_world_are_counted() {
    assert!(allocation_counter::measure(|| drop(world(5))).count_total > 0);
}

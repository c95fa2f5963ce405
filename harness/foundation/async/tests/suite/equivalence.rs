//! An async function and a state machine for the same protocol give the same run.

use std::fmt;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use stormglass_async::{AsyncContext, AsyncProcess, Either, Elapsed, race, select};
use stormglass_core::prelude::*;
use stormglass_kernel::World;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{Clock, ClockDrift, Fault, Pause, Target};
use stormglass_plan::plan::{Plan, PlannedFault, Timeline};

#[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
struct Nothing;
impl fmt::Display for Nothing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("nothing")
    }
}

const PERIOD: Duration = Duration::from_millis(10);

/// Implements a system of `$node`s whose messages are numbers.
macro_rules! system {
    ($name:ident, $node:ty, $copies:literal, |$me:ident, $self:ident| $make:expr) => {
        impl System for $name {
            const NAME: &'static str = stringify!($name);
            const COPIES: bool = $copies;
            type Node = $node;
            type Client = IdleClient;
            type Message = u64;
            type Timer = ();
            type Event = u64;
            type Op = Nothing;
            type Ret = Nothing;
            fn node(&$self, $me: NodeId, _cluster: &Cluster) -> $node {
                $make
            }
            fn client(&self, _id: ClientId, _cluster: &Cluster) -> IdleClient {
                IdleClient
            }
        }
        impl Client<$name> for IdleClient {
            fn on_invoke(&mut self, _op: Nothing, _cx: &mut Context<'_, $name>) {}
            fn on_message(&mut self, _from: Address, _message: u64, _cx: &mut Context<'_, $name>) {}
        }
    };
}

#[derive(Clone, Debug)]
struct IdleClient;

#[derive(Clone)]
struct Machine;
#[derive(Clone, Debug)]
struct Gossiper {
    me: NodeId,
    count: u64,
}

impl Node<Machine> for Gossiper {
    fn on_start(&mut self, cx: &mut Context<'_, Machine>) {
        let first = cx.rng().below(PERIOD.as_nanos());
        cx.set_timer((), Duration::from_nanos(first));
    }
    fn on_message(&mut self, _from: Address, value: u64, _cx: &mut Context<'_, Machine>) {
        self.count = self.count.max(value) + 1;
    }
    fn on_timer(&mut self, (): (), cx: &mut Context<'_, Machine>) {
        cx.send(NodeId(self.me.0 % 3 + 1), self.count);
        cx.emit(self.count);
        cx.set_timer((), PERIOD);
    }
}
system!(Machine, Gossiper, true, |me, self| Gossiper { me, count: 0 });

#[derive(Clone)]
struct Function;
system!(Function, AsyncProcess<Function>, false, |me, self| AsyncProcess::new((), move |cx| gossip(cx, me)));

async fn gossip(cx: AsyncContext<Function>, me: NodeId) {
    let mut count = 0;
    let mut pause = cx.sleep(Duration::from_nanos(cx.rng(|rng| rng.below(PERIOD.as_nanos()))));
    loop {
        select! {
            () = &mut pause => {
                cx.send(NodeId(me.0 % 3 + 1), count);
                cx.emit(count);
                pause = cx.sleep(PERIOD);
            },
            (_from, value) = cx.recv() => count = count.max(value) + 1,
        }
    }
}

fn second(n: u64) -> Time {
    Time::ZERO + Duration::from_secs(n)
}

fn world<S: System<Op = Nothing>>(system: S, seed: u64, faults: Vec<Fault>) -> World<S> {
    let planned = |(id, inject)| PlannedFault {
        id,
        at: second(1),
        until: second(2),
        after: None,
        ends_after: None,
        operations: 0,
        inject,
    };
    let plan = Plan {
        timeline: Timeline {
            warm_up: second(1),
            chaos: second(2),
            heal: second(2),
            settle: second(3),
            end: second(3),
        },
        faults: (0..).zip(faults).map(planned).collect(),
        ..Plan::quiet("twins", Cluster::dense(3, 0), Duration::from_secs(3), Seed(seed))
    };
    World::new(system, Arc::new(plan), Tracing::Off)
}

fn node(id: u32) -> Target {
    Target::Nodes(vec![NodeId(id)])
}

fn storm() -> Vec<Fault> {
    vec![
        Fault::crash(node(1)),
        Fault::Pause(Pause { target: node(2) }),
        Fault::ClockDrift(ClockDrift { target: node(3), ppm: 300_000, clock: Clock::Both }),
    ]
}

/// The runs contain a crash, a pause and a drifting clock.
#[test]
fn an_async_function_and_its_state_machine_have_the_same_digest() {
    for seed in 0..100 {
        let (mut machine, mut function) = (world(Machine, seed, storm()), world(Function, seed, storm()));
        machine.run_until(second(3));
        function.run_until(second(3));
        assert_eq!((machine.digest(), machine.stats()), (function.digest(), function.stats()), "seed {seed}");
        assert!(machine.stats().events > 1_000 && machine.stats().crashes == 1);
    }
}

#[test]
#[should_panic(expected = "a node or client of Function is an async function, which cannot be copied")]
fn cloning_an_async_node_panics_with_an_explanation() {
    drop(world(Function, 1, Vec::new()).clone());
}

/// A node that sleeps, sends messages to itself, and records what happens first.
#[derive(Clone)]
struct Sleeper {
    events: Arc<Mutex<Vec<u64>>>,
}
system!(Sleeper, AsyncProcess<Sleeper>, false, |me, self| {
    let events = self.events.clone();
    AsyncProcess::new((), move |cx| async move {
        if me == NodeId(1) {
            sleeper(cx, events).await;
        }
    })
});

async fn sleeper(cx: AsyncContext<Sleeper>, events: Arc<Mutex<Vec<u64>>>) {
    let ms = Duration::from_millis;
    let record = |number| events.lock().unwrap().push(number);
    // No message arrives, so the timeout ends on time and drops the receive.
    assert_eq!(cx.timeout(ms(5), cx.recv()).await, Err(Elapsed));
    record(cx.elapsed().as_nanos() / 1_000_000);
    // Messages that arrive meanwhile are received later, in order.
    cx.send(NodeId(1), 70);
    cx.sleep(ms(1)).await;
    cx.send(NodeId(1), 71);
    cx.sleep(ms(1)).await;
    // Both futures are ready: the first one wins, and the dropped receive loses no message.
    let now = cx.elapsed();
    let first = race(cx.sleep_until(now), cx.recv()).await;
    assert_eq!(first, Either::Left(()));
    record(cx.recv().await.1);
    record(cx.try_recv().unwrap().1);
    assert_eq!(cx.try_recv(), None);
    // Each sleep ends at its own deadline, regardless of the order in which they began.
    let (long, short) = (cx.sleep(ms(30)), cx.sleep(ms(10)));
    match race(long, short).await {
        Either::Left(()) => record(0),
        Either::Right(()) => record(cx.elapsed().as_nanos() / 1_000_000),
    }
    cx.set_awaited(Some("a reply".to_owned()));
    cx.set_role(Role::LEADER);
    cx.recv().await;
}

#[test]
fn futures_that_lose_a_race_lose_no_messages() {
    let events = Arc::default();
    let mut world = world(Sleeper { events: Arc::clone(&events) }, 1, Vec::new());
    world.run_until(second(1));
    assert_eq!(*events.lock().unwrap(), [5, 70, 71, 17]);
    let node = stormglass_core::monitor::View::node(&world, NodeId(1)).unwrap();
    assert_eq!(node.role(), Role::LEADER);
    assert_eq!(node.awaits().map(|awaited| awaited.what), Some("a reply".to_owned()));
    let shown = format!("{node:?}");
    assert!(shown.contains("a reply"), "{shown}");
}

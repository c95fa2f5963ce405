//! Events, log lines and conditions do not change a run.

use std::sync::Arc;

use stormglass_async::{AsyncContext, AsyncProcess};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::random::mix;
use stormglass_core::trace::Kind;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine as _, Run, Tracing};
use stormglass_plan::nemesis::Nemesis;
use stormglass_plan::plan::{Limits, Plan};
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_plan::workload::Kv;

const NODES: u32 = 3;

/// Its nodes act at random, so every draw and every delay shows in the digest.
#[derive(Clone, Debug)]
struct Erratic {
    /// Decides where nodes and clients report something. With `None`, they never do.
    reports: Option<u64>,
}

impl Erratic {
    fn reports_here(&mut self) -> bool {
        self.reports = self.reports.map(|state| mix(state, 1));
        self.reports.is_some_and(|state| state % 3 == 0)
    }

    async fn ask(mut self, cx: AsyncContext<Erratic>) {
        let mut report = || {
            while self.reports_here() {
                cx.emit(());
                drop(cx.shown("time", cx.elapsed()));
            }
        };
        loop {
            cx.next_operation().await;
            report();
            cx.send(cx.rng(any_node), 0);
            report();
            let answer = cx.timeout(Duration::from_millis(50), cx.recv()).await;
            report();
            cx.complete(Outcome::Info(format!("{:?}", answer.ok()).into()));
        }
    }
}

fn any_node(draws: &mut Draws) -> NodeId {
    NodeId(1 + draws.below(NODES.into()) as u32)
}

#[derive(Clone, Debug)]
struct ErraticNode {
    system: Erratic,
    role: Role,
}

impl ErraticNode {
    /// Does up to three things. Many steps have no effect, and no event tells of a new role.
    fn act(&mut self, cx: &mut Context<'_, Erratic>) {
        self.report(cx);
        for _ in 0..cx.rng().below(4) {
            let (peer, number) = (any_node(cx.rng()), cx.rng().next());
            match cx.rng().below(10) {
                0..3 => cx.send(peer, number),
                3 => _ = cx.disk().open("log").and_then(|file| cx.disk().append(file, &[1; 300])),
                4 => _ = cx.disk().open("log").map(|file| cx.disk().sync(file)),
                5 => _ = cx.disk().sync_directory(),
                6 => cx.point("acts"),
                7 => cx.work(Duration::from_millis(number % 4)),
                8 => self.role = if number % 4 == 0 { Role::LEADER } else { Role::FOLLOWER },
                _ => {}
            }
            self.report(cx);
        }
    }

    fn report(&mut self, cx: &mut Context<'_, Erratic>) {
        while self.system.reports_here() {
            cx.emit(());
            cx.sometimes("a node reports", true);
            tracing::info!("it is {}", cx.elapsed());
        }
    }
}

impl Node<Erratic> for ErraticNode {
    fn on_start(&mut self, cx: &mut Context<'_, Erratic>) {
        self.on_timer((), cx);
    }

    fn on_message(&mut self, from: Address, _: u64, cx: &mut Context<'_, Erratic>) {
        self.act(cx);
        if from.node().is_none() {
            let stored = cx.disk().open("log").map_or(0, |file| cx.disk().len(file));
            cx.send(from, stored);
        }
    }

    fn on_timer(&mut self, (): (), cx: &mut Context<'_, Erratic>) {
        self.act(cx);
        cx.set_timer((), Duration::from_millis(50));
    }

    fn on_synced(&mut self, _: SyncId, _: Result<(), DiskError>, cx: &mut Context<'_, Erratic>) {
        self.act(cx);
    }

    fn role(&self) -> Role {
        self.role
    }
}

impl System for Erratic {
    const NAME: &'static str = "erratic";
    const COPIES: bool = false;
    type Node = ErraticNode;
    type Client = AsyncProcess<Erratic>;
    type Message = u64;
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _: NodeId, _: &Cluster) -> ErraticNode {
        ErraticNode { system: self.clone(), role: Role::FOLLOWER }
    }

    fn client(&self, _: ClientId, _: &Cluster) -> AsyncProcess<Erratic> {
        AsyncProcess::new((), |cx| self.clone().ask(cx))
    }
}

fn storm(seed: u64) -> Plan {
    let (short, chaos) = (Duration::from_millis(100), Duration::from_secs(3));
    let scenario = Scenario::named("erratic/storm")
        .about("Nodes act at random.")
        .system("erratic")
        .nodes(NODES)
        .clients(2)
        .workload(Kv { rate: 20, ..Kv::default() })
        .nemesis(Nemesis::default())
        .phases(Phases { warm_up: short, chaos, idle: short, settle: short, finish: short });
    stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap()
}

fn run(reports: Option<u64>, plan: &Plan, tracing: Tracing) -> Run<KvOp, KvRet> {
    let plan = Plan { limits: Limits { events: 10_000 }, ..plan.clone() };
    Kernel.run(&Erratic { reports }, &Arc::new(plan), tracing)
}

#[test]
fn a_storm_is_the_same_with_and_without_reports() {
    for seed in 0..300 {
        let plan = storm(seed);
        let silent = run(None, &plan, Tracing::Off);
        let reported = run(Some(seed), &plan, if seed % 4 == 0 { Tracing::On } else { Tracing::Off });
        assert_eq!((silent.digest, silent.stats), (reported.digest, reported.stats), "seed {seed}");
        assert_eq!(silent.history, reported.history, "seed {seed}");
        assert_eq!(silent.injected_faults, reported.injected_faults, "seed {seed}");
        assert_eq!(silent.leadership, reported.leadership, "seed {seed}");
    }
}

#[test]
fn a_new_leader_is_noticed_without_an_event() {
    assert_ne!(run(None, &storm(0), Tracing::Off).leadership, []);
}

#[test]
fn each_event_has_its_own_id_in_the_trace() {
    let records = run(Some(1), &storm(0), Tracing::On).trace.unwrap().records;
    let events = Vec::from_iter(records.iter().filter(|record| record.kind == Kind::Event).take(200));
    assert_eq!(events.len(), 200);
    for event in events {
        assert_eq!(records.iter().filter(|record| record.id == event.id).count(), 1, "{event}");
    }
}

//! A register on one node, written as async functions. It has a correct version, and one with a typical bug.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stormglass_async::{AsyncContext, AsyncProcess};
use stormglass_check::linearizability::{KvModel, linearizable};
use stormglass_core::clock::LocalClock;
use stormglass_core::context::Effect;
use stormglass_core::disk::Disk;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine as _, Run, Tracing};
use stormglass_plan::nemesis::{Nemesis, Profile};
use stormglass_plan::plan::Link;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;

#[derive(Clone)]
struct Register {
    /// Planted bug: replies before the write is synced.
    acks_early: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Ask(u64, KvOp),
    Answer(u64, KvRet),
}

/// Every write is a record of key and value. The log of all records is the state.
const RECORD: usize = 16;

fn replay(log: &[u8]) -> BTreeMap<u64, u64> {
    let number = |bytes: &[u8]| u64::from_le_bytes(bytes.try_into().unwrap());
    log.as_chunks::<RECORD>().0.iter().map(|record| (number(&record[..8]), number(&record[8..]))).collect()
}

async fn server(cx: AsyncContext<Register>, acks_early: bool) {
    cx.set_role(Role::LEADER);
    let Ok(file) = cx.disk(|disk| disk.open("log")) else { return };
    // Unsynced writes from before a crash can still be lost, so they must be durable before any read.
    if cx.sync_directory().await.is_err() || cx.sync(file).await.is_err() {
        return;
    }
    let Ok(mut values) = cx.disk(|disk| disk.read(file).map(replay)) else { return };
    loop {
        let (from, Message::Ask(request, op)) = cx.recv().await else { continue };
        let (write, ret) = match op {
            KvOp::Read { key } => (None, KvRet::Value(values.get(&key).copied())),
            KvOp::Write { key, value } => (Some((key, value)), KvRet::Written),
            KvOp::Cas { key, expect, value } => {
                let swap = values.get(&key) == Some(&expect);
                (swap.then_some((key, value)), KvRet::Swapped(swap))
            }
        };
        if let Some((key, value)) = write {
            let record = [key.to_le_bytes(), value.to_le_bytes()].concat();
            let written = cx.disk(|disk| disk.append(file, &record));
            if acks_early {
                cx.send(from, Message::Answer(request, ret));
            }
            if written.is_err() || cx.sync(file).await.is_err() {
                return;
            }
            values.insert(key, value);
            if acks_early {
                continue;
            }
        }
        cx.send(from, Message::Answer(request, ret));
    }
}

async fn client(cx: AsyncContext<Register>, server: NodeId) {
    let mut request = cx.elapsed().as_nanos();
    loop {
        let op = cx.next_operation().await;
        request += 1;
        cx.send(server, Message::Ask(request, op));
        let reply = async {
            loop {
                if let (_, Message::Answer(id, ret)) = cx.recv().await
                    && id == request
                {
                    return ret;
                }
            }
        };
        match cx.timeout(Duration::from_millis(300), reply).await {
            Ok(ret) => cx.complete(Outcome::Ok(ret)),
            Err(_) => cx.complete(Outcome::Info("no reply in time".into())),
        }
    }
}

impl System for Register {
    const NAME: &'static str = "register";
    const COPIES: bool = false;
    type Node = AsyncProcess<Register>;
    type Client = AsyncProcess<Register>;
    type Message = Message;
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> AsyncProcess<Register> {
        let acks_early = self.acks_early;
        AsyncProcess::new((), move |cx| server(cx, acks_early))
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> AsyncProcess<Register> {
        let first = cluster.nodes()[0];
        AsyncProcess::new((), move |cx| client(cx, first))
    }
}

/// Runs the register with random crashes and pauses.
fn run(acks_early: bool, seed: u64) -> Run<KvOp, KvRet> {
    let scenario = Scenario::named("register/storm")
        .about("A register keeps all acknowledged writes in a crash.")
        .system("register")
        .nodes(1)
        .clients(3)
        // The server does not detect duplicate requests, so the network must not create them.
        .network(Link::default())
        .workload(Kv { keys: 2.into(), ..Kv::default() })
        .chaos(Duration::from_secs(4))
        .nemesis(Nemesis { profile: Profile::Process, ..Nemesis::default() });
    let mut plan = stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap();
    // There is only one node, so a wipe would lose acknowledged writes.
    plan.faults.retain(|fault| !fault.inject.kind().destroys());
    // A record must not be torn, so the disk writes whole sectors.
    plan.disk.atomic_write = 512;
    Kernel.run(&Register { acks_early }, &Arc::new(plan), Tracing::Off)
}

#[test]
fn an_async_node_keeps_synced_writes_in_a_crash() {
    let (mut crashes, mut successes) = (0, 0);
    for seed in 0..100 {
        let run = run(false, seed);
        let verdict = linearizable(&KvModel, &run.history);
        assert!(verdict.is_ok(), "seed {seed}: {verdict}");
        crashes += run.stats.crashes;
        successes +=
            run.history.operations().iter().filter(|operation| operation.outcome.ok().is_some()).count();
    }
    assert!(crashes > 50 && successes > 10_000, "{crashes} crashes, {successes} successes");
}

/// An acknowledged write is lost in a crash, and the checker finds it.
#[test]
fn an_async_node_that_replies_before_its_sync_is_found() {
    let found = (0..100).find(|&seed| linearizable(&KvModel, &run(true, seed).history).violation().is_some());
    assert!(found.is_some(), "the bug was not found in 100 seeds");
}

#[test]
fn an_async_node_is_deterministic() {
    for seed in 0..20 {
        assert_eq!(run(false, seed).digest, run(false, seed).digest);
    }
    assert_ne!(run(false, 0).digest, run(false, 1).digest);
}

#[test]
#[should_panic(expected = "used inside the closure of its own `disk` or `rng`")]
fn nested_use_of_a_context_panics_with_an_explanation() {
    let mut node = AsyncProcess::<Register>::new((), |cx| async move { cx.rng(|_| cx.point("inside")) });
    let (clock, mut disk, mut effects) = (LocalClock::new(), Disk::new(), Vec::new());
    let draws = Draws::new(CausalId::root(Seed(0), Purpose::Node), Purpose::Node);
    Node::on_start(&mut node, &mut Context::new(Time::ZERO, &clock, draws, &mut disk, &mut effects));
}

#[test]
fn the_engine_gets_the_effects_before_a_panic() {
    let mut node = AsyncProcess::<Register>::new((), |cx| async move {
        cx.point("before");
        panic!("the node fails");
    });
    let (clock, mut disk, mut effects) = (LocalClock::new(), Disk::new(), Vec::new());
    let draws = Draws::new(CausalId::root(Seed(0), Purpose::Node), Purpose::Node);
    let mut cx = Context::new(Time::ZERO, &clock, draws, &mut disk, &mut effects);
    assert!(catch_unwind(AssertUnwindSafe(|| Node::on_start(&mut node, &mut cx))).is_err());
    assert!(matches!(effects[..], [Effect::Point("before")]));
}

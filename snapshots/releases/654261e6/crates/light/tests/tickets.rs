//! Plain tests that use `Sim`, its context and the typed journal through the crate `stormglass-sim`.

use std::collections::{BTreeMap, BTreeSet};

use stormglass::check::KvModel;
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::outside::Real;
use stormglass::plan::nemesis::Profile;
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;
use stormglass::sim::{Context, Sender};
use stormglass::{Journal, Sim};

#[derive(Debug)]
struct Issued(u64);

/// A server that hands out growing numbers.
fn tickets(is_durable: bool) -> Sim<u64> {
    let mut sim = Sim::new();
    let server = sim.node(async move |cx| {
        let (mut journal, records) = Journal::<(String, u64)>::open(&cx, "tickets").await.unwrap();
        for ticket in records.len() as u64 + 1.. {
            let (from, _) = cx.recv().await;
            if is_durable {
                journal.append(&("issued".to_owned(), ticket)).await;
            }
            cx.emit(Issued(ticket));
            cx.reply(from, ticket);
        }
    });
    sim.client(async move |cx, _| _ = cx.call(server, 0).await);
    let mut issued = BTreeSet::new();
    sim.monitor("issued-once", move |node, &Issued(ticket)| assert!(issued.insert(ticket), "{node} issued {ticket} again"));
    sim
}

/// It has a kept plan, which failed before the server was durable.
#[test]
fn durable() {
    let mut sim = tickets(true);
    sim.scenario(|it| it.seeds(5));
    sim.run();
}

#[test]
#[should_panic(expected = "VIOLATED")]
fn a_storm_finds_the_bug() {
    tickets(false).run();
}

/// Its seeds have no faults.
#[test]
#[should_panic(expected = "VIOLATED")]
fn only_the_kept_plan_finds_the_bug() {
    let mut sim = tickets(false);
    sim.faults(Profile::Calm);
    sim.scenario(|it| it.seeds(1));
    sim.run();
}

#[test]
fn an_expected_violation_passes() {
    let mut sim = tickets(false);
    sim.expect_violation("issued-once");
    sim.run();
}

async fn add_one(cx: Context<u64>) {
    assert!(cx.peers().all(|peer| cx.me() != peer.into()) && cx.nodes().len() == 2);
    loop {
        let (from, number): (Sender, u64) = match cx.try_recv() {
            Some(message) => message,
            None => cx.recv().await,
        };
        if cx.buggify("slow") {
            cx.sleep(Duration::from_millis(5)).await;
        }
        if from.call().is_some() {
            cx.reply(from, number + 1);
        }
    }
}

#[test]
fn ping() {
    let mut sim = Sim::default();
    let servers: Vec<NodeId> = sim.nodes(2, add_one);
    sim.client(async move |cx, round| {
        cx.send(servers[1], round);
        if let Ok(answer) = cx.timeout(Duration::from_millis(500), cx.call(servers[0], round)).await {
            assert_eq!(answer, round + 1);
        }
    });
    sim.require_answers();
    sim.buggify_points(&["slow"]);
    sim.recovers_within(Duration::from_secs(6));
    sim.allow(Real::Files);
    sim.scenario(|it| it.seeds(5));
    sim.run();
}

#[derive(Clone, Debug)]
enum Message {
    Request(KvOp),
    Response(KvRet),
}

#[test]
fn workload() {
    let mut sim = Sim::<Message, KvOp, KvRet>::with_workload(Kv { rate: 20, ..Kv::default() });
    let server = sim.node(async |cx| {
        let (mut values, mut answered) = (BTreeMap::new(), BTreeMap::new());
        while let (from, Message::Request(op)) = cx.recv().await {
            let result = *answered.entry(from).or_insert_with(|| op.apply(&mut values));
            cx.reply(from, Message::Response(result));
        }
    });
    sim.workload_clients(3, async move |cx, op| match cx.call(server, Message::Request(op)).await {
        Message::Response(result) => Outcome::Ok(result),
        other => panic!("the server sent {other:?}"),
    });
    sim.linearizable(KvModel);
    sim.judge("not-empty", |history| if history.len() > 0 { Verdict::Ok } else { Violation::new("not-empty", "no operation").into() });
    sim.faults(Profile::Network);
    sim.scenario(|it| it.seeds(3));
    sim.run();
}

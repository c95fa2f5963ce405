//! A timeout in a client hides no dead server, and blames no living one.

use stormglass::async_nodes::Journal;
use stormglass::plan::scenario::Scenario;
use stormglass::prelude::*;

use crate::{Context, Sim, add_one, assert_contains, failure};

async fn dead_after_a_restart(cx: Context) {
    let (mut journal, records) = Journal::open(&cx, "boots").await.unwrap();
    if records.is_empty() {
        journal.append([1]).await;
        add_one(cx).await;
    }
}

fn add_impatient_client(sim: &mut Sim, server: NodeId, millis: u64) {
    sim.client(async move |cx, round| {
        _ = cx.timeout(Duration::from_millis(millis), cx.call(server, round)).await;
    });
}

fn with_a_dying_server(millis: u64) -> Sim {
    let mut sim = Sim::new();
    let server = sim.node(dead_after_a_restart);
    add_impatient_client(&mut sim, server, millis);
    sim
}

#[test]
fn a_server_that_dies_fails_whatever_the_timeout() {
    for millis in [20, 1_000] {
        let parts = ["keeps-answering", "c0 gives up its calls", "has received nothing", "faults → 1,"];
        assert_contains(&failure(with_a_dying_server(millis)), &parts);
    }
}

#[test]
fn the_check_can_be_turned_off() {
    let mut sim = with_a_dying_server(300);
    sim.scenario(|it| it.checks(["-keeps-answering"]).seeds(20));
    sim.run();
}

#[test]
fn replies_that_come_too_late_for_their_calls_show_a_living_server() {
    let mut sim = Sim::new();
    let server = sim.node(add_one);
    for millis in [1, 3, 300] {
        add_impatient_client(&mut sim, server, millis);
    }
    sim.run();
}

#[test]
fn a_server_that_is_slower_than_the_timeout_is_alive() {
    let mut sim = Sim::new();
    let server = sim.node(async |cx| {
        loop {
            let (from, number) = cx.recv().await;
            cx.sleep(Duration::from_millis(1_100)).await;
            cx.reply(from, number);
            while cx.try_recv().is_some() {}
        }
    });
    sim.client(async move |cx, round| {
        let patience = Duration::from_millis(if round == 0 { 1_200 } else { 50 });
        _ = cx.timeout(patience, cx.call(server, round)).await;
    });
    // Seed 251 loses the only reply after the faults.
    sim.scenario(|it| Scenario { first_seed: 230, ..it.seeds(40) });
    sim.run();
}

/// The test below runs this one with a bug, and then with a longer promise.
#[test]
fn boots() {
    let mut sim = Sim::new();
    let is_dying = std::env::var_os("DYING").is_some();
    let server = if is_dying { sim.node(dead_after_a_restart) } else { sim.node(add_one) };
    sim.client(async move |cx, round| _ = cx.call(server, round).await);
    if std::env::var_os("PATIENT").is_some() {
        sim.recovers_within(Duration::from_secs(20));
    }
    sim.scenario(|it| it.seeds(5));
    sim.run();
}

#[test]
fn a_kept_plan_that_ends_before_a_longer_promise_says_so() {
    let folder = tempfile::tempdir().unwrap();
    let run = |variables: &[(&str, &str)]| {
        let mut test = std::process::Command::new(std::env::current_exe().unwrap());
        test.args(["--exact", "answers::boots"]).envs(variables.iter().copied()).current_dir(&folder);
        let output = test.output().unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    let failure = run(&[("DYING", "1")]);
    let keep = failure.lines().find(|line| line.starts_with(" keep ")).expect(&failure);
    run(&[("DYING", "1"), ("STORMGLASS_ARGS", keep.split('\'').nth(1).unwrap())]);
    assert_contains(&run(&[("DYING", "1")]), &["It must pass now"]);
    assert_contains(&run(&[("DYING", "1"), ("PATIENT", "1")]), &["recovers was NOT CHECKED"]);
    let mended = run(&[]);
    assert!(mended.contains("1 passed") && !mended.contains("warning"), "{mended}");
}

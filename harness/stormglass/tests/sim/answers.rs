//! A timeout in a client hides no dead server, and blames no living one.

use std::path::Path;
use std::process::Command;

use stormglass::async_nodes::Journal;
use stormglass::plan::fault::{SlowDisk, Target};
use stormglass::plan::latency::Latency;
use stormglass::plan::nemesis::Profile;
use stormglass::plan::scenario::{Phases, Scenario, TimedFault};
use stormglass::prelude::*;

use crate::{Context, Sim, add_one, assert_contains, failure};

async fn dead_after_a_restart(cx: Context) {
    let (mut journal, records) = Journal::open(&cx, "boots").await.unwrap();
    if records.is_empty() {
        journal.append([1]).await;
        add_one(cx).await;
    }
    std::future::pending::<()>().await;
}

fn add_server(sim: &mut Sim) -> NodeId {
    if std::env::var_os("DYING").is_some() { sim.node(dead_after_a_restart) } else { sim.node(add_one) }
}

/// The output of another test of this file.
fn printed(test: &str, folder: &Path, variables: &[(&str, &str)]) -> String {
    let mut command = Command::new(std::env::current_exe().unwrap());
    let output =
        command.args(["--exact", test]).envs(variables.iter().copied()).current_dir(folder).output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

fn add_impatient_client(sim: &mut Sim, server: NodeId, millis: u64) {
    sim.client(async move |cx, round| {
        _ = cx.timeout(Duration::from_millis(millis), cx.call(server, round)).await;
    });
}

#[test]
fn a_server_that_dies_fails_with_a_story() {
    let mut sim = Sim::new();
    let server = sim.node(dead_after_a_restart);
    add_impatient_client(&mut sim, server, 1_000);
    sim.require_answers();
    let parts = ["keeps-answering", "c0 gives up its calls", "has received nothing", "faults → 1,"];
    assert_contains(&failure(sim), &parts);
}

#[test]
fn a_client_that_is_never_answered_fails() {
    let mut sim = Sim::new();
    let server = sim.node(async |_| std::future::pending().await);
    add_impatient_client(&mut sim, server, 100);
    sim.require_answers();
    assert_contains(&failure(sim), &["keeps-answering"]);
}

#[test]
fn plain_messages_need_answers_only_if_their_client_waits_for_one() {
    let test = |dies: bool, waits: bool| {
        let mut sim = Sim::new();
        let server = if dies { sim.node(dead_after_a_restart) } else { sim.node(add_one) };
        sim.client(async move |cx, round| {
            cx.send(server, round);
            if waits {
                _ = cx.timeout(Duration::from_millis(100), cx.recv()).await;
            }
        });
        sim.require_answers();
        sim
    };
    test(false, true).run();
    assert_contains(&failure(test(true, false)), &["UNDECIDED", "a client waits for an answer"]);
    assert_contains(&failure(test(true, true)), &["keeps-answering"]);
}

/// The test below runs this one with a bug.
#[test]
fn timeouts() {
    let first = std::env::var("FIRST").map_or(0, |it| it.parse().unwrap());
    for &(timeout, sleep, within) in
        &[(20, 0, 5_000), (200, 800, 5_000), (50, 0, 300), (3_000, 0, 20_000)][first..]
    {
        let mut sim = Sim::new();
        let server = add_server(&mut sim);
        sim.client(async move |cx, round| {
            _ = cx.timeout(Duration::from_millis(timeout), cx.call(server, round)).await;
            cx.sleep(Duration::from_millis(sleep)).await;
        });
        sim.recovers_within(Duration::from_millis(within));
        sim.scenario(|it| it.seeds(20));
        if std::env::var_os("INTENDED").is_some() {
            sim.scenario(|it| it.checks(["-keeps-answering"]));
        }
        sim.run();
    }
}

#[test]
fn a_server_that_dies_fails_whatever_the_timeout() {
    let folder = tempfile::tempdir().unwrap();
    let run = |variables: &[(&str, &str)]| printed("answers::timeouts", folder.path(), variables);
    for case in ["0", "1", "2", "3"] {
        assert_contains(&run(&[("DYING", "1"), ("FIRST", case)]), &["VIOLATED", "c0 gives up its calls"]);
    }
    assert_contains(&run(&[("DYING", "1"), ("INTENDED", "1")]), &["1 passed"]);
}

#[test]
fn replies_that_come_too_late_for_their_calls_show_a_living_server() {
    let mut sim = Sim::new();
    let server = sim.node(add_one);
    for millis in [1, 3, 300] {
        add_impatient_client(&mut sim, server, millis);
    }
    sim.require_answers();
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
    sim.require_answers();
    // Seed 251 loses the only reply after the faults.
    sim.scenario(|it| Scenario { first_seed: 230, ..it.seeds(40) });
    sim.run();
}

/// The test below runs this one with a bug, and then with a longer promise.
#[test]
fn boots() {
    let mut sim = Sim::new();
    let server = add_server(&mut sim);
    sim.client(async move |cx, round| _ = cx.call(server, round).await);
    if std::env::var_os("PATIENT").is_some() {
        sim.recovers_within(Duration::from_secs(20));
    }
    sim.scenario(|it| it.seeds(5));
    sim.run();
}

#[test]
fn a_kept_failure_whose_plan_ends_before_a_longer_promise_still_fails() {
    let folder = tempfile::tempdir().unwrap();
    let run = |variables: &[(&str, &str)]| printed("answers::boots", folder.path(), variables);
    let failure = run(&[("DYING", "1")]);
    let keep = failure.lines().find(|line| line.starts_with(" keep ")).expect(&failure);
    run(&[("DYING", "1"), ("STORMGLASS_ARGS", keep.split('\'').nth(1).unwrap())]);
    assert_contains(&run(&[("DYING", "1")]), &["It must pass now"]);
    assert_contains(&run(&[("DYING", "1"), ("PATIENT", "1")]), &["VIOLATED", "Its bug is not fixed"]);
    let mended = run(&[]);
    assert!(mended.contains("1 passed") && !mended.contains("warning"), "{mended}");
}

/// The disk is slow for `lasts` seconds. The server syncs once for each request. After a slow sync it needs this many seconds, and it has promised one.
fn after_a_slow_sync(lasts: u64, needs: u64) -> Sim {
    let mut sim = Sim::new();
    let server = sim.node(async move |cx| {
        let (mut journal, _) = Journal::open(&cx, "requests").await.unwrap();
        loop {
            let ((sender, round), began) = (cx.recv().await, cx.elapsed());
            journal.append([1]).await;
            if cx.elapsed() - began > Duration::from_secs(1) {
                cx.sleep(Duration::from_secs(needs)).await;
            }
            cx.reply(sender, round);
        }
    });
    add_impatient_client(&mut sim, server, 200);
    sim.require_answers();
    sim.recovers_within(Duration::from_secs(1));
    sim.faults(Profile::Calm);
    let slow = SlowDisk { target: Target::All, sync: Latency::Constant(Duration::from_secs(4)) };
    let fault = TimedFault::at(Duration::from_secs(2)).lasts(Duration::from_secs(lasts)).inject(slow);
    sim.scenario(move |it| {
        let phases = Phases { finish: Duration::from_secs(12), ..it.phases };
        Scenario { nemesis: None, phases, ..it }.seeds(4).fault(fault)
    });
    sim
}

#[test]
fn the_time_to_recover_begins_when_the_last_slow_sync_has_ended() {
    // The longer fault ends with the chaos phase.
    after_a_slow_sync(1, 0).run();
    after_a_slow_sync(19, 0).run();
    assert_contains(&failure(after_a_slow_sync(19, 60)), &["VIOLATED"]);
}

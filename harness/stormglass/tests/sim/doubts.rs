//! A test that has not checked its system does not pass.

use std::process::Command;

use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;

use crate::{Sim, add_one, assert_contains};

/// The last test runs the others with their mistakes.
fn is_careful() -> bool {
    std::env::var_os("CARELESS").is_none()
}

#[test]
fn example_with_a_client_that_gives_up() {
    let mut sim = Sim::new();
    let server =
        if is_careful() { sim.node(add_one) } else { sim.node(async |_| std::future::pending().await) };
    sim.client(async move |cx, round| {
        _ = cx.timeout(Duration::from_millis(50), cx.call(server, round)).await;
    });
    sim.run();
}

#[test]
fn example_with_a_node_that_waits() {
    let mut sim = Sim::new();
    let server = sim.node(add_one);
    if is_careful() {
        sim.client(async move |cx, _| assert_eq!(cx.call(server, 1).await, 2));
    }
    sim.scenario(|it| it.seeds(10));
    sim.run();
}

#[test]
fn example_with_a_request_that_is_never_sent() {
    let mut sim = Sim::new();
    let servers = sim.nodes(2, add_one);
    sim.client(async move |cx, round| {
        cx.call(servers[0], round).await;
        let call = cx.call(servers[1], round);
        if is_careful() {
            call.await;
        }
    });
    sim.scenario(|it| it.seeds(10));
    sim.run();
}

#[test]
fn example_with_a_client_that_is_ignored() {
    let mut sim = Sim::new();
    let server = sim.node(async |cx| {
        loop {
            let (from, kind) = cx.recv().await;
            if kind == 0 || is_careful() {
                cx.reply(from, kind);
            }
        }
    });
    for kind in 0..2 {
        sim.client(async move |cx, _| _ = cx.timeout(Duration::from_millis(50), cx.call(server, kind)).await);
    }
    sim.scenario(|it| it.seeds(10));
    sim.run();
}

#[test]
fn example_with_one_message_that_is_never_read() {
    let mut sim = Sim::new();
    let servers = sim.nodes(3, async |cx| {
        if is_careful() {
            add_one(cx).await;
        }
        std::future::pending::<()>().await;
    });
    sim.client(async move |cx, round| {
        if is_careful() {
            cx.call(servers[round as usize % 3], round).await;
        } else if round < 6 {
            cx.send(servers[2], round);
        }
    });
    sim.require_answers();
    sim.run();
}

#[test]
fn example_with_a_workload() {
    let mut sim = stormglass::Sim::<u64, KvOp, KvRet>::with_workload(Kv::default());
    sim.node(async |_| std::future::pending().await);
    sim.workload_clients(1, async |_, _| Outcome::Ok(KvRet::Written));
    if is_careful() {
        sim.judge("anything", |_| Verdict::Ok);
    }
    sim.scenario(|it| it.seeds(10));
    sim.run();
}

#[test]
fn example_with_a_backup_that_returns() {
    let mut sim = Sim::new();
    let server = sim.node(add_one);
    sim.nodes(2, async |_| std::future::pending().await);
    let backup = sim.node(async |cx| {
        cx.recv().await;
        if is_careful() {
            std::future::pending::<()>().await;
        }
    });
    sim.client(async move |cx, round| {
        cx.send(backup, round);
        cx.call(server, round).await;
    });
    sim.scenario(|it| it.seeds(5));
    sim.run();
}

#[test]
fn example_with_a_server_that_stops_beside_one_that_answers() {
    let mut sim = Sim::new();
    let living = sim.node(add_one);
    let stopping = sim.node(async |cx| {
        let end = if is_careful() { Duration::from_secs(1_000) } else { Duration::from_secs(1) };
        _ = cx.timeout(end, add_one(cx.clone())).await;
        std::future::pending::<()>().await;
    });
    sim.client(async move |cx, round| {
        for server in [living, stopping] {
            _ = cx.timeout(Duration::from_millis(150), cx.call(server, round)).await;
        }
    });
    sim.scenario(|it| it.seeds(10));
    sim.run();
}

#[test]
fn example_with_a_ring_that_loses_its_token() {
    let mut sim = Sim::new();
    sim.nodes(2, async |cx| {
        let next = cx.peers().next().unwrap();
        if next == NodeId(2) {
            cx.send(next, 0);
        }
        loop {
            _ = cx.timeout(Duration::from_secs(if is_careful() { 1 } else { 1_000 }), cx.recv()).await;
            cx.emit(());
            cx.sleep(Duration::from_millis(100)).await;
            cx.send(next, 0);
        }
    });
    sim.monitor("turns", |_, (): &()| {});
    sim.scenario(|it| it.seeds(30));
    sim.run();
}

#[test]
fn example_with_a_script_that_leaves_a_task() {
    crate::script::scripted(1, add_one, async |t| {
        t.call(NodeId(1), 1).await;
        let (finite, endless) =
            (t.spawn(t.sleep(Duration::from_secs(1))), t.spawn(std::future::pending::<()>()));
        endless.abort();
        if is_careful() {
            finite.await;
        }
    })
    .run();
}

#[test]
fn each_careless_test_fails_or_gets_advice() {
    for (example, passes, words) in [
        ("a_client_that_gives_up", false, "c0 gives up its calls"),
        ("a_node_that_waits", false, "n1 receives a message"),
        ("a_request_that_is_never_sent", false, "n2 receives a message"),
        ("a_client_that_is_ignored", false, "c1 gives up its calls"),
        ("one_message_that_is_never_read", false, "n3 receives a message"),
        ("one_message_that_is_never_read", false, "done before the faults begin"),
        ("one_message_that_is_never_read", false, "a client waits for an answer"),
        ("a_workload", true, "nothing judges the results of the workload"),
        ("a_backup_that_returns", false, "the function of n4 returns"),
        ("a_server_that_stops_beside_one_that_answers", false, "n2 no longer answered c0 in time"),
        ("a_ring_that_loses_its_token", false, "the monitor `turns` got events until the faults"),
        ("a_script_that_leaves_a_task", false, "a task of it was still running"),
    ] {
        let (mut test, folder) =
            (Command::new(std::env::current_exe().unwrap()), tempfile::tempdir().unwrap());
        test.args(["--exact", &format!("doubts::example_with_{example}")]).current_dir(&folder);
        let output = test.env("CARELESS", "1").output().unwrap();
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.success(), passes, "{printed}");
        assert_contains(&printed, &[words]);
    }
}

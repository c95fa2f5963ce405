//! Nothing that goes wrong lets a test pass.

use stormglass::Hosts;
use tokio::time::sleep;

use crate::support::{SECOND, fails, stormglass, ticket, with_server};

#[test]
fn a_panic_in_a_task_fails_with_its_line() {
    let mut sim = with_server(false);
    let line = line!() + 2;
    sim.host("worker", async || {
        tokio::spawn(async { assert_eq!(1 + 1, 3, "the sum") });
        std::future::pending().await
    });
    fails(sim, &["VIOLATED", "no-panics", "worker panics", "the sum", &format!("mistakes.rs:{line}")]);
}

#[test]
fn a_host_that_returns_an_error_fails() {
    let mut sim = with_server(false);
    sim.host("worker", async || {
        sleep(SECOND * 11).await;
        Ok(tokio::fs::remove_file("absent").await?)
    });
    sim.script(async |_| Ok(sleep(SECOND * 11).await));
    fails(sim, &["keeps-running", "NotFound", "mistakes.rs:"]);
}

#[test]
fn an_error_of_a_script_has_its_line() {
    let mut sim = with_server(false);
    let line = line!() + 1;
    sim.script(async |_| Ok(drop(tokio::net::TcpStream::connect("server:1").await?)));
    fails(sim, &["ConnectionRefused", &format!("mistakes.rs:{line}")]);
}

#[test]
fn a_wait_that_never_ends_shows_what_it_saw() {
    let mut sim = with_server(false);
    let line = line!() + 4;
    sim.script(async |t| {
        t.set_patience(SECOND);
        t.kill("server");
        t.until(async || Ok(ticket("server").await? > 0)).await;
        Ok(())
    });
    fails(sim, &["has waited 1s", &format!("mistakes.rs:{line}"), "ConnectionRefused", "server is down"]);
}

#[test]
fn an_unknown_host_is_named_with_the_known_ones() {
    let mut sim = with_server(false);
    sim.script(async |t| Ok(t.kill("srever").end()));
    fails(sim, &["no host has the name `srever`; there are `server` and `script`"]);
}

#[test]
fn a_monitor_without_events_fails() {
    let mut sim = with_server(false);
    sim.monitor("idle", |_, _: &u8| ());
    sim.script(async |_| ticket("server").await.map(drop));
    fails(sim, &["the monitor `idle` checked nothing"]);
}

#[test]
fn a_client_that_never_succeeds_fails() {
    let mut sim = with_server(false);
    sim.client(async |_| Err("no way")?);
    sim.script(async |_| Ok(()));
    sim.recovers_within(SECOND);
    fails(sim, &["no way"]);
}

#[test]
fn a_test_that_differs_inside_fails() {
    let mut sim = with_server(false);
    if std::env::current_dir().unwrap() != std::path::Path::new("/data") {
        sim.host("outside", std::future::pending);
    }
    fails(sim, &["the test has no host outside inside the simulation"]);
}

#[test]
fn a_runtime_around_the_test_is_refused() {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(async { fails(with_server(false), &["`#[test]` instead of `#[tokio::test]`"]) });
}

#[test]
#[should_panic(expected = "never run")]
fn a_test_that_is_not_run_fails() {
    drop(Hosts::new());
}

//! A test that passes without having run all of its script, or without having reached a host, says so.

use std::process::Command;

use tokio::task::{spawn, spawn_local};
use tokio::time::sleep;

use crate::support::{Issued, SECOND, ticket, with_server};

fn printed_by(test: &str, mistake: &str) -> String {
    let mut command = Command::new(std::env::current_exe().unwrap());
    let output = command.args(["--exact", test]).env("MISTAKE", mistake).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stderr).unwrap()
}

/// The next test runs this one with each of its mistakes.
#[test]
fn example() {
    let (mut sim, mistake) = (with_server(false), std::env::var("MISTAKE").unwrap_or_default());
    sim.script(async move |t| {
        spawn(std::future::pending::<()>()).abort();
        match &mistake[..] {
            "task" => drop(spawn(sleep(SECOND))),
            "local" => drop(spawn_local(sleep(SECOND))),
            "wait" => drop(spawn(t.event::<Issued>())),
            _ => spawn_local(sleep(SECOND)).await?,
        }
        Ok(())
    });
    sim.run();
}

#[test]
fn only_a_script_that_leaves_something_undone_warns() {
    let printed = |mistake| printed_by("warnings::example", mistake);
    for (mistake, warning) in
        [("task", "still running"), ("local", "still running"), ("wait", "has ended before its wait")]
    {
        let printed = printed(mistake);
        assert!(printed.contains(warning), "{mistake}: {printed}");
    }
    let careful = printed("");
    assert!(!careful.contains("warning"), "{careful}");
}

/// The next test runs this one with a wrong name and a wrong port.
#[test]
fn ignores_errors() {
    let (mut sim, mistake) = (with_server(true), std::env::var("MISTAKE").unwrap_or_default());
    sim.client(async move |_| {
        match &mistake[..] {
            "name" => drop(ticket("sever").await),
            "port" => drop(tokio::time::timeout(SECOND, tokio::net::TcpStream::connect("server:7001")).await),
            _ => drop(ticket("server").await),
        }
        Ok(())
    });
    sim.run();
}

#[test]
fn only_a_client_that_reaches_no_host_warns() {
    for (mistake, warns) in [("name", true), ("port", true), ("", false)] {
        let printed = printed_by("warnings::ignores_errors", mistake);
        assert_eq!(printed.contains("no host has answered a client"), warns, "{mistake}: {printed}");
    }
}

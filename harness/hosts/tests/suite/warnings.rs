//! A test that passes without having run all of its script says so.

use std::process::Command;

use tokio::task::{spawn, spawn_local};
use tokio::time::sleep;

use crate::support::{Issued, SECOND, with_server};

/// The last test runs this one with each of its mistakes.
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
    let printed = |mistake: &str| {
        let mut test = Command::new(std::env::current_exe().unwrap());
        let output = test.args(["--exact", "warnings::example"]).env("MISTAKE", mistake).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stderr).unwrap()
    };
    for (mistake, warning) in
        [("task", "still running"), ("local", "still running"), ("wait", "has ended before its wait")]
    {
        let printed = printed(mistake);
        assert!(printed.contains(warning), "{mistake}: {printed}");
    }
    let careful = printed("");
    assert!(!careful.contains("warning"), "{careful}");
}

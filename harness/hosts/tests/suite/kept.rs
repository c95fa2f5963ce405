//! A kept failure does not count as fixed if its client no longer reaches the server after the crash.

use std::process::Command;
use std::time::Duration;
use std::{env, fs};

use crate::support::{stormglass, ticket, tickets};

/// With `BUG`, the server does not sync. With `SLOW`, it takes a minute to restart.
#[test]
#[ignore = "the next test runs it"]
fn example() {
    let (has_bug, is_slow) = (env::var("BUG").is_ok(), env::var("SLOW").is_ok());
    let mut sim = stormglass::Hosts::new();
    sim.host("server", async move || {
        if is_slow && fs::exists("tickets")? {
            tokio::time::sleep(Duration::from_secs(60)).await;
        }
        tickets(!has_bug).await
    });
    let mut last = 0;
    sim.client(async move |_| {
        let next = ticket("server").await?;
        assert!(std::mem::replace(&mut last, next) < next);
        Ok(())
    });
    sim.run();
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_slow_restart_is_not_taken_for_a_fix() {
    let folder = concat!(env!("CARGO_TARGET_TMPDIR"), "/slower-start");
    _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder).unwrap();
    let run = |switches: &[&str], arguments: &str| {
        let mut test = Command::new(env::current_exe().unwrap());
        test.args(["--exact", "kept::example", "--ignored"]).current_dir(folder);
        test.envs(switches.iter().map(|name| (name, "1")));
        let output = test.env("STORMGLASS_ARGS", arguments).output().unwrap();
        (output.status.success(), String::from_utf8([output.stderr, output.stdout].concat()).unwrap())
    };
    let (_, report) = run(&["BUG"], "run");
    let plan = report.lines().rev().find_map(|line| line.strip_prefix(" plan     ")).expect(&report);
    let (is_kept, report) = run(&["BUG"], &format!("keep {plan}"));
    assert!(is_kept, "{report}");
    for (switches, expected) in [(&["BUG"][..], false), (&["BUG", "SLOW"], false), (&[], true)] {
        let (passes, report) = run(switches, "run --kept");
        assert_eq!(passes, expected, "{switches:?}\n{report}");
    }
}

#[test]
fn a_limit_of_time_ends_a_test() {
    let mut test = Command::new(env::current_exe().unwrap());
    test.args(["--exact", "kept::example", "--ignored"]);
    let output = test.env("STORMGLASS_TIME", "1ms").env("STORMGLASS_SEEDS", "1000").output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(text.contains("the limit of time has left out 999 seeds"), "{text}");
}

//! A kept failure survives edits that are far larger than its minimized plan, and follows the faults that its test writes.

use std::process::Command;

use stormglass::Journal;
use stormglass::plan::fault::{Fault, Target};
use stormglass::plan::scenario::TimedFault;
use stormglass::prelude::Duration;
use tempfile::TempDir;

use crate::{Sim, add_one, assert_contains};

fn millis(variable: &str) -> Duration {
    Duration::from_millis(std::env::var(variable).map_or(0, |value| value.parse().unwrap()))
}

/// With `BUG`, the counter answers before it saves. `START` and `BATCH` slow it down. `SPARE` adds an idle node.
#[test]
fn counter() {
    let (has_bug, start, batch) = (!millis("BUG").is_zero(), millis("START"), millis("BATCH"));
    let mut sim = Sim::new();
    let server = sim.node(async move |cx| {
        cx.sleep(start).await;
        let (mut journal, mut ids) = Journal::<u64>::open(&cx, "ids").await.unwrap();
        loop {
            let (from, id) = cx.recv().await;
            if !ids.contains(&id) {
                cx.sleep(batch).await;
                ids.push(id);
                if has_bug {
                    cx.reply(from, ids.len() as u64);
                }
                journal.append(&id).await;
            }
            cx.reply(from, ids.len() as u64);
        }
    });
    if !millis("SPARE").is_zero() {
        sim.node(add_one);
    }
    sim.client(async move |cx, round| assert_eq!(cx.call(server, round).await, round + 1));
    sim.scenario(|it| it.seeds(20));
    sim.run();
}

/// A request takes little longer than the written outage, which is `SHORTER` by some time. With `BUG`, the client backs off for too long.
#[test]
fn outage() {
    let (ms, backoff) = (Duration::from_millis, millis("BUG"));
    let (mut sim, lasts) = (Sim::new(), ms(900) - millis("SHORTER"));
    let server = sim.node(add_one);
    sim.client(async move |cx, round| {
        let began = cx.elapsed();
        while cx.timeout(ms(50), cx.call(server, round)).await.is_err() {
            cx.sleep(backoff).await;
        }
        assert!(cx.elapsed() - began < lasts + ms(200));
    });
    let fault = TimedFault::at(ms(3000)).lasts(lasts).inject(Fault::crash(Target::All));
    sim.scenario(move |it| stormglass::Scenario { nemesis: None, ..it }.seeds(1).fault(fault));
    sim.run();
}

fn run(folder: &TempDir, test: &str, variables: &[(&str, &str)], passes: bool) -> String {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["--exact", &format!("kept::{test}")]).current_dir(folder).env_remove("STORMGLASS_CAPTURE");
    let output = command.envs(variables.iter().copied()).output().unwrap();
    let text = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
    assert_eq!(output.status.success(), passes, "{variables:?}\n{text}");
    text
}

const BUG: (&str, &str) = ("BUG", "2000");
const ONLY_KEPT: (&str, &str) = ("STORMGLASS_ARGS", "run --kept");

/// `is_stale` says whether the first edit takes the situation of the failure away.
fn survives(test: &str, edits: &[(&str, &str)], is_stale: bool) {
    let folder = tempfile::tempdir().unwrap();
    let report = run(&folder, test, &[BUG], false);
    let plan = report.lines().rev().find_map(|line| line.strip_prefix(" plan     ")).expect(&report);
    run(&folder, test, &[BUG, ("STORMGLASS_ARGS", &format!("keep {plan}"))], true);
    for &edit in edits {
        assert_contains(
            &run(&folder, test, &[ONLY_KEPT, edit, BUG], false),
            &["VIOLATED", "The plan kept in"],
        );
    }
    assert_eq!(run(&folder, test, &[ONLY_KEPT, edits[0]], !is_stale).contains("STALE"), is_stale);
    // A renewal with the fix must leave it armed.
    run(&folder, test, &[("STORMGLASS_ARGS", "keep --renew"), edits[0]], true);
    assert_contains(&run(&folder, test, &[ONLY_KEPT, edits[0]], true), &["now 0 of"]);
    run(&folder, test, &[ONLY_KEPT, edits[0], BUG], false);
}

#[test]
fn a_much_slower_server_hides_nothing() {
    survives("counter", &[("START", "700"), ("BATCH", "15"), ("SPARE", "1")], true);
}

#[test]
fn an_assertion_is_not_judged_under_a_former_fault() {
    survives("outage", &[("SHORTER", "500")], false);
}

//! A pass needs evidence, and every report lists it.

use std::fs;

use serde_json::Value;
use tempfile::tempdir;

use crate::verdicts::INPUTS;

#[track_caller]
fn run(line: &str, code: i32) -> String {
    let text = crate::installed::run(&tempdir().unwrap(), &format!("run {line} --no-shrink"), code);
    text.lines().filter(|line| !line.starts_with("note: ")).map(|line| format!("{line}\n")).collect()
}

/// The entries of the list in JSON with these names.
#[track_caller]
fn claims<const N: usize>(line: &str, code: i32, names: [&str; N]) -> [Value; N] {
    let text = run(&format!("{line} --format json"), code);
    let result: Value = serde_json::from_str(text.lines().next().unwrap()).unwrap();
    names.map(|name| {
        result["claims"].as_array().unwrap().iter().find(|it| it["name"] == name).expect(&text).clone()
    })
}

#[test]
fn a_pass_opens_with_its_objectives_in_25_lines() {
    let report = run("deployment/region-loss --seeds 1 --set availability.rto=6s", 0);
    let first = report.lines().skip_while(|line| !line.starts_with("claims of")).nth(1).unwrap();
    assert!(report.lines().count() <= 25 && first.contains("rto ≤ 6s"), "{report}");
    assert!(run("deployment/storm --seeds 2", 0).lines().count() <= 25);
    assert!(run("deployment/region-loss --seeds 1 --details", 0).contains("votes-on-disk"));
    let junit = run("raft/storm --seeds 1 --format junit", 0);
    assert!(junit.split_once("<system-out>").unwrap().1.contains("write after the faults"), "{junit}");
}

#[test]
fn an_objective_that_nothing_has_tested_is_undecided() {
    let calm = "raft/storm --seeds 1 --set nemesis.profile=calm --set cluster.nodes=3";
    run(calm, 0);
    for (key, value) in [("rto", "1s"), ("rpo", "1s"), ("detection", "1s"), ("lost-writes", "0")] {
        let [claim] = claims(&format!("{calm} --set availability.{key}={value}"), 3, [key]);
        assert_eq!(claim["status"], "undecided");
    }
    assert_eq!(claims(&format!("{calm} --set availability.p99=1s"), 0, ["p99"])[0]["status"], "held");
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn a_single_node_is_not_asked_for_a_failover() {
    // The sweep is undecided, because it has no workload.
    let report = run(&format!("{INPUTS}/claims/one-leader.toml --seeds 1"), 3);
    assert!(report.contains("no operation was ever invoked") && !report.contains("no failover"), "{report}");
}

#[test]
fn a_few_runs_that_serve_every_client_do_not_hide_the_others() {
    let early = format!("{INPUTS}/claims/early.toml --seeds 8");
    let report = run(&early, 3);
    assert!(report.contains("6 of 8 runs ended before each client was served again"), "{report}");
    run(&format!("{early} --set phases.finish=1s"), 0);
}

#[test]
fn clients_behind_a_cut_have_a_recovery_time() {
    for clients in [2, 0] {
        let report = run(&format!("{INPUTS}/claims/cut.toml --set topology.regions[1].clients={clients}"), 3);
        assert!(
            report.contains("behind a cut")
                && report.contains("at worst 9min")
                && !report.contains("while others"),
            "{report}"
        );
    }
}

#[test]
fn a_client_is_owed_nothing_while_its_region_is_both_cut_off_and_down() {
    let drill = |lasts: &str| {
        format!(
            "{INPUTS}/claims/cut.toml --set fault=[{{at='5min',lasts='10min',inject.wan-cut.region='east'}},{{at='6min',lasts='{lasts}',inject.region-outage.region='east'}}]"
        )
    };
    run(&drill("9min"), 0);
    assert!(run(&drill("2min"), 3).contains("at worst 7min"));
}

#[test]
fn the_end_of_a_phase_is_no_recovery() {
    let line = format!("{INPUTS}/claims/no-failover.toml");
    assert!(run(&line, 3).contains("the service did not return while fault[0] lasted"));
    run(&format!("{line} --set params.automatic-failover=true"), 0);
}

#[test]
fn a_setting_that_bounds_nothing_does_not_pass_beyond_its_value() {
    let [rpo] = claims(&format!("{INPUTS}/claims/rare-backups.toml --seeds 1"), 3, ["params.rpo"]);
    assert_eq!(rpo["status"], "undecided");
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs Python: just long-test"]
fn long_an_eventual_store_must_accept_writes_again() {
    let line = format!("{INPUTS}/exits/eventual-never-writes.toml");
    assert_eq!(claims(&line, 1, ["every-kind-recovers"])[0]["status"], "violated");
    run(&format!("{line} --set program.store.env.MODE=healthy --set program.store.assertions=true"), 0);
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn one_false_assertion_hides_no_other() {
    let folder = tempdir().unwrap();
    let file = folder.path().join("two.toml");
    let script = "stormglass-assert always fine true; sleep 12; stormglass-assert unreachable harmless; sleep 1; \
                  stormglass-assert unreachable 'money is lost'; exec sleep 999";
    let head = "name = 'two'\nabout = 'Two.'\nsystem = 'programs'\nseeds = 2\n[program.app]\nnodes = 1\nassertions = true";
    fs::write(&file, format!("{head}\ncommand = ['sh', '-c', \"{script}\"]")).unwrap();
    let names = ["always \"fine\"", "unreachable \"harmless\"", "unreachable \"money is lost\""];
    let all = claims(file.to_str().unwrap(), 1, names);
    assert_eq!(all.each_ref().map(|it| it["failed-runs"].as_u64().unwrap()), [0, 2, 2]);
    let report = run(file.to_str().unwrap(), 1);
    assert!(report.lines().any(|it| it.starts_with(" also") && it.contains("money is lost")), "{report}");
}

#[test]
fn an_outage_whose_end_no_request_has_seen_is_undecided() {
    let drill = |at: &str| {
        format!(
            "{INPUTS}/passes.toml --seeds 1 --set workload.kv.rate=50 --set phases.chaos=5s --set phases.idle=5s --set availability.unavailable-at-most=4s --set fault=[{{at='{at}',lasts='2s',inject.crash.target='all'}}]"
        )
    };
    run(&drill("1500ms"), 0);
    assert!(run(&drill("5s"), 3).contains("requests ended during the outage"));
    assert!(run(&drill("7s"), 3).contains("no fault met a request"));
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs Python: just long-test"]
fn long_a_service_that_only_refuses_does_not_pass() {
    let (bank, locks) = ("bank={rate=20,amount-max=60}", "lock={rate=30,locks=2}");
    let promised = &format!("{locks} --set params.recovers-within=1s")[..];
    for (workload, refuses, code, words) in [
        (bank, "nothing", 0, "refusal"),
        (bank, "transfer", 1, "the account had the money"),
        (promised, "nothing", 0, "as expected"),
        (locks, "use", 1, "the newest token"),
        (locks, "release", 3, "only refused"),
        (locks, ".*1", 3, "if its lease is only long"),
        (promised, ".*1", 1, "refused until the end"),
    ] {
        let options = format!("--set workload.{workload} --set client.env.REFUSES={refuses}");
        let report = run(&format!("{INPUTS}/claims/refusals.toml {options}"), code);
        assert!(report.contains(words), "{report}");
    }
}

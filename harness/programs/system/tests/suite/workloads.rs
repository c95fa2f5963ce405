//! Each workload passes with a correct store, and names the check that a mistake violates.

use stormglass_core::random::Seed;
use stormglass_explore::Report;
use stormglass_files::Source;

use crate::support::{case, run, violated};

fn scenario(workload: &str, mistake: &str, more: &str) -> String {
    format!(
        "cluster.clients = 1\nprogram.server = {{ nodes = 2, command = ['sleep', '99'] }}\nworkload.{workload}.rate = 40\n{more}\n[client]\n\
         wait = '0s'\ncommand = ['/usr/bin/python3', '-BS', '/project/tests/suite/toy_client.py', '{mistake}', '{workload}']"
    )
}

fn toy(workload: &str, mistake: &str, more: &str) -> Report {
    run(&scenario(workload, mistake, more))
}

#[test]
fn a_correct_store_passes_every_workload() {
    for (workload, more) in [
        ("lock", "params.lease = '1s'"),
        ("list-append", ""),
        ("set", ""),
        ("set", "params.eventual = true"),
        ("counter", ""),
        ("counter", "params.eventual = true"),
        ("echo", ""),
        ("unique-ids", ""),
        ("rw-register", ""),
        ("bank", ""),
        ("queue", "params = { ordered = true, exactly-once = true }"),
        ("log", "workload.log.commits = true"),
    ] {
        assert_eq!(toy(workload, "none", more).verdict.to_string(), "ok", "{workload} {more}");
    }
}

#[test]
fn each_mistake_violates_its_own_check() {
    for (workload, mistake, more, check) in [
        ("lock", "repeats", "", "fencing-tokens"),
        ("lock", "lags", "", "fenced-resource"),
        ("lock", "refuses", "", "every-kind-recovers"),
        ("list-append", "forgets", "", "isolation"),
        ("set", "forgets", "", "adds-are-kept"),
        ("set", "lags", "workload.set.reads = '50%'", "adds-are-kept"),
        ("set", "repeats", "", "adds-happen-once"),
        ("set", "denies", "checks = ['-recovers']", "adds-happen-once"),
        ("set", "forgets", "params.eventual = true", "converges"),
        ("counter", "repeats", "", "counter"),
        ("counter", "forgets", "params.eventual = true", "converges"),
        ("echo", "repeats", "", "echo"),
        ("unique-ids", "repeats", "", "unique-ids"),
        ("rw-register", "forgets", "", "isolation"),
        ("bank", "repeats", "checks = ['bank']", "bank"),
        ("bank", "forgets", "", "transfers-are-kept"),
        ("queue", "forgets", "", "messages-are-kept"),
        ("queue", "drops", "workload.queue.abandoned = '50%'", "redelivery"),
        ("queue", "denies", "", "deliveries"),
        ("queue", "repeats", "params.exactly-once = true", "deliveries"),
        ("queue", "reorders", "params.ordered = true", "order"),
        ("log", "forgets", "checks = ['logs']", "logs"),
        ("log", "drops", "", "sends-are-kept"),
    ] {
        assert_eq!(violated(&toy(workload, mistake, more)), [check], "{workload} {mistake}");
    }
}

#[test]
fn a_queue_may_repeat_and_reorder_unless_it_promises_otherwise() {
    assert!(["repeats", "reorders"].iter().all(|mistake| toy("queue", mistake, "").verdict.is_ok()));
}

#[test]
fn an_eventual_set_may_be_stale_before_the_last_phase() {
    assert!(toy("set", "lags", "workload.set.reads = '50%'\nparams.eventual = true").verdict.is_ok());
}

#[test]
fn lost_adds_and_appends_violate_a_bound() {
    for (workload, check) in [("set", "adds-are-kept"), ("list-append", "isolation")] {
        let bound = format!("checks = ['-{check}']\navailability.lost-writes = 0");
        assert_eq!(violated(&toy(workload, "forgets", &bound)), ["availability"], "{workload}");
        assert!(toy(workload, "none", &bound).verdict.is_ok(), "{workload}");
    }
}

#[test]
fn a_bound_on_losses_does_not_pass_without_a_final_read() {
    let more = "workload.set.reads = '30%'\nchecks = ['-every-kind-recovers', '-recovers']\navailability.lost-writes = 0";
    let verdict = toy("set", "hides", more).verdict.to_string();
    assert!(verdict.starts_with("unknown: final-reads: no read succeeded after 0."), "{verdict}");
}

#[test]
fn one_failed_read_at_the_end_matters_only_for_a_bound_on_losses() {
    let verdict = |more| toy("set", "hides-last", &format!("workload.set.reads = '30%'\n{more}")).verdict;
    assert!(verdict("").is_ok());
    assert_eq!(verdict("availability.lost-writes = 0").check(), "final-reads");
}

#[test]
fn shares_must_follow_the_weights() {
    let weighted = |mistake, weights| {
        run(&scenario("echo", mistake, &format!("params.weights = {{ {weights} }}"))
            .replace("rate = 40", "rate = 200"))
    };
    assert!(weighted("none", "n1 = 1, n2 = 3").verdict.is_ok());
    assert_eq!(violated(&weighted("even", "n1 = 1, n2 = 3")), ["weights"]);
    assert_eq!(violated(&weighted("none", "n1 = 3, n2 = 1")), ["weights"]);
}

#[test]
fn a_saved_plan_keeps_its_workload_and_promises() {
    for (workload, mistake, more, check) in [
        ("list-append", "forgets", "", "isolation"),
        ("set", "forgets", "params.eventual = true", "converges"),
    ] {
        let text = case(&scenario(workload, mistake, more)).file(Seed(0)).unwrap();
        let saved = |text: &str| stormglass_programs::subject().saved(&Source::new("plan.toml", text));
        let report = saved(&text).unwrap().case.run(Seed(0), stormglass_plan::engine::Tracing::Off).unwrap();
        assert_eq!(violated(&report), [check]);
        let other = text.replace(&format!("workload = \"{workload}\""), "workload = \"counter\"");
        assert!(saved(&other).err().unwrap().to_string().contains("is no operation of the workload"));
    }
}

#[test]
fn reads_that_are_on_their_way_at_the_end_have_not_failed() {
    let report = run(r#"
cluster.clients = 4
program.server = { nodes = 1, command = ['sleep', '99'] }
workload.kv = { rate = 200, keys = 1, mix = { read = 1, write = 0, cas = 0 } }
client.wait = '0s'
client.command = ['/usr/bin/python3', '-uBSc', '''
import sys, time
for line in sys.stdin: time.sleep(0.05); print(line.replace("invoke", "ok"), end="")''']
"#);
    assert_eq!(report.verdict.to_string(), "ok");
}

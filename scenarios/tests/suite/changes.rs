//! Changes during a run, and recovery from backups. Losses are counted again from the history of the clients.

use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass_explore::{Case, Report};
use stormglass_files::Source;
use stormglass_scenarios::registry;
use stormglass_subject::system_under_test::is_linearizable;

use crate::support::stormglass;

const DRILL: &str = r#"
name = "drill"
about = "A drill."
system = "deployment"
workload.kv.rate = 10
phases = { warm-up = "3s", chaos = "37s" }
topology.preset = "aws"
topology.regions = [
  { name = "us-east-1", zones = 3, nodes = 9, clients = 2 },
  { name = "us-west-2", zones = 3, nodes = 9, clients = 0 },
  { name = "eu-west-1", zones = 1, nodes = 1, clients = 0 },
]
params.witnesses = 1
params.rto = "20s"
params.backup-interval = "10s"
params.snapshot-after = 128
params.restore-rate = "1GB/s"
params.data = [{ priority = 7, size = "5GB" }, { priority = 2, keys = "0..6", size = "3GB" }]
"#;

fn case(lines: &str) -> Result<Case, String> {
    let keys = if lines.contains("workload.kv.keys") { "" } else { "workload.kv.keys = 8\n" };
    let source = Source::new("drill.toml", format!("{DRILL}{keys}{lines}"));
    let scenario = source.scenario(&["deployment"]).map_err(|error| error.to_string())?;
    registry()
        .get("deployment")
        .unwrap()
        .case(&scenario)
        .map_err(|problem| source.diagnose(&problem).to_string())
}

struct Drill {
    report: Report,
    history: History<KvOp, KvRet>,
}

impl Drill {
    fn run(lines: &str, seed: u64) -> Drill {
        let case = case(lines).unwrap();
        let report = case.run(Seed(seed), Tracing::On).unwrap();
        assert!(report.verdict.is_ok(), "{lines}\n{}", report.verdict);
        let (plan, mut simulation) = case.start(Seed(seed)).unwrap();
        simulation.run_until(plan.timeline.end);
        Drill { report, history: simulation.history().as_any().downcast_ref().cloned().unwrap() }
    }

    fn figure(&self, name: &str) -> f64 {
        self.report.figures.iter().find(|figure| figure.name == name).unwrap().value
    }

    fn times_of(&self, text: &str) -> impl Iterator<Item = f64> {
        let records = self.report.trace.iter().flat_map(|trace| &trace.records);
        records.filter(move |record| record.text.starts_with(text)).map(|record| seconds(record.at))
    }

    /// When a wiped active east adds the first record that the west copies again.
    fn west_copies_again(&self) -> f64 {
        let mut records =
            self.report.trace.iter().flat_map(|trace| &trace.records).filter(|it| seconds(it.at) > 19.0);
        let copied =
            records.find(|it| it.text.starts_with("region 1 has record") && it.text.ends_with("of region 0"));
        self.times_of(&copied.unwrap().text.replace("region 1", "region 0")).last().unwrap()
    }

    /// The successful operations: key, result, and the seconds of their beginning and end.
    fn successes(&self) -> impl Iterator<Item = (u64, KvRet, f64, f64)> {
        self.history.operations().iter().filter_map(|one| {
            Some((one.op.key(), *one.outcome.ok()?, seconds(one.invoked.at), seconds(one.completed?.at)))
        })
    }

    /// Only a write that is open at one of the two times may or may not be lost.
    #[track_caller]
    fn assert_lost(&self, keys: u64, from: f64, until: f64) {
        let writes = || {
            self.successes()
                .filter(|&(key, ret, ..)| key < keys && matches!(ret, KvRet::Written | KvRet::Swapped(true)))
        };
        let least = writes().filter(|&(.., began, ended)| from < began && ended < until).count() as f64;
        let most = writes().filter(|&(.., began, ended)| from < ended && began < until).count() as f64;
        let lost = self.figure("lost writes");
        assert!(
            (least..=most).contains(&lost) && most - least <= 2.0,
            "{lost} is not from {least} to {most}"
        );
    }
}

fn seconds(time: Time) -> f64 {
    time.since(Time::ZERO).as_secs_f64()
}

fn command(at: &str, on: &str, words: &str) -> String {
    format!("[[change]]\nat = '{at}'\non = '{on}'\nrun = {:?}\n", words.split(' ').collect::<Vec<_>>())
}

#[test]
fn a_restore_loses_exactly_the_writes_since_its_target() {
    // Each active region has a leader, and a second restore would also undo the writes after the first one.
    for (seed, (mode, on)) in
        (0..).zip([("asynchronous", "leader"), ("synchronous", "leader"), ("active-active", "n2")])
    {
        let changes = command("16s", "leader", "delete all") + &command("20s", on, "restore all 14s");
        let drill = Drill::run(&format!("params.replication = '{mode}'\n{changes}"), seed);
        drill.assert_lost(8, 14.0, drill.times_of("Backup(restore from n10").next().unwrap());
    }
}

#[test]
fn a_delete_that_is_not_undone_loses_all_earlier_writes_of_its_keys() {
    let delete = command("16s", "leader", "delete 0..3");
    Drill::run(&delete, 0).assert_lost(3, 0.0, 16.0);
    let too_late = Drill::run(&(delete + &command("20s", "leader", "restore 0..3 16.05s")), 0);
    too_late.assert_lost(3, 0.0, too_late.times_of("Backup(restore from n10").next().unwrap());
}

#[test]
fn a_cold_region_loses_the_writes_since_the_last_backup_and_serves_by_priority() {
    let lines = "params.serve-alone = true\nparams.standby = 'backup'\nparams.start-time = '4s'\n\
        fault = [{ at = '15s', lasts = '22s', inject.region-outage.region = 'us-east-1' }]";
    for seed in 0..2 {
        let drill = Drill::run(lines, seed);
        let backups = drill.times_of("Backup(Backup(n10))");
        drill.assert_lost(8, backups.take_while(|&at| at < 14.8).last().unwrap(), 15.1);
        let back = |keys: std::ops::Range<u64>| {
            drill
                .successes()
                .filter(|it| keys.contains(&it.0) && it.3 > 16.0)
                .map(|it| it.3)
                .fold(f64::MAX, f64::min)
        };
        // The outage, the detection without one probe interval, the start, and 3 GB. Then 5 GB.
        let first = 15.0 + 1.25 + 4.0 + 3.0;
        assert!(
            (first..first + 5.0).contains(&back(0..6)) && (first + 5.0..first + 8.0).contains(&back(6..8))
        );
    }
}

#[test]
fn clients_are_served_while_a_restore_waits_for_its_object_store() {
    let lines = "fault = [{ at = '9s', lasts = '25s', inject.crash.target = 'n10' }]\n";
    let drill = Drill::run(&(lines.to_owned() + &command("10s", "leader", "restore 0..6")), 0);
    assert!(
        drill.figure("change[0]") > 24.0
            && drill.successes().any(|(key, _, began, _)| key < 6 && (20.0..30.0).contains(&began))
    );
}

/// The replicas of the store in each region, and in both.
const EAST: &str = "'n2', 'n3', 'n4'";
const WEST: &str = "'n11', 'n12', 'n13'";
const BOTH: &str = "'n2', 'n3', 'n4', 'n11', 'n12', 'n13'";
const ALONE: &str = "params.serve-alone = true\n";
const ACTIVE: &str = "params.replication = 'active-active'\n";

fn wipe(nodes: &str, lasts: &str) -> String {
    format!(
        "budget = 'unlimited'\n[[fault]]\nat = '18s'\nlasts = '{lasts}'\ninject.wipe.target = [{nodes}]\n"
    )
}

#[test]
fn a_wipe_and_its_restore_are_one_loss() {
    for (mode, nodes, lasts, seed) in [
        (ALONE, EAST, "100ms", 0),
        (ALONE, EAST, "1s", 0),
        (ALONE, EAST, "1200ms", 0),
        (ALONE, BOTH, "900ms", 3),
        (ACTIVE, EAST, "1s", 0),
        (ACTIVE, BOTH, "1s", 0),
    ] {
        // Each active region has a leader, and a second restore would also undo the writes after the first one.
        let restore = command("30s", if mode == ACTIVE { "n2" } else { "leader" }, "restore all 7s");
        let drill =
            Drill::run(&format!("{mode}params.backups-kept = 9\n{}{restore}", wipe(nodes, lasts)), seed);
        let restored = drill.times_of("Backup(restore from").last().unwrap();
        drill.assert_lost(
            8,
            7.0,
            if mode == ACTIVE { restored.max(drill.west_copies_again()) } else { restored },
        );
    }
}

#[test]
fn a_wipe_loses_all_writes_that_no_region_brings_back() {
    Drill::run(&format!("checks = ['-within-bounds']\n{ALONE}{}", wipe(BOTH, "100ms")), 0)
        .assert_lost(8, 0.0, 18.0);
    let active = Drill::run(&(ACTIVE.to_owned() + &wipe(EAST, "100ms")), 0);
    assert_eq!(active.figure("lost writes"), 0.0);
}

#[test]
fn two_wipes_are_two_losses() {
    let again = format!("[[fault]]\nat = '28s'\nlasts = '100ms'\ninject.wipe.target = [{BOTH}]");
    Drill::run(&format!("checks = ['-within-bounds']\n{}{again}", wipe(BOTH, "100ms")), 0)
        .assert_lost(8, 0.0, 18.0);
}

/// The east begins another epoch in order to serve alone.
#[test]
fn one_failover_is_one_loss_although_its_writes_are_of_two_epochs() {
    let lines = "params.rpo = '10s'\nparams.detection = '5s'\nfault = [\
            { at = '6s', lasts = '16s', inject.region-outage.region = 'us-west-2' },\
            { at = '18s', lasts = '15s', inject.region-outage.region = 'us-east-1' }]";
    Drill::run(&(ALONE.to_owned() + lines), 0).assert_lost(8, 5.95, 18.0);
}

#[test]
fn a_region_whose_backups_ended_with_a_wipe_restores_those_of_another() {
    let drill = Drill::run(&(wipe(EAST, "100ms") + &command("38s", "leader", "restore 0..6 26s")), 0);
    drill.assert_lost(6, 25.95, drill.times_of("Backup(restore from").last().unwrap());
}

/// Synchronous writes succeed only if both regions have them. The verdict excuses a wipe, so the history is judged here.
/// With few keys, later writes would hide missing data.
#[test]
fn a_wiped_region_gets_all_data_from_another_one_and_serves_it() {
    for (seed, (nodes, region)) in (0..).zip([(EAST, 0), (WEST, 1)]) {
        let switch = command("30s", "controller", ["fail-over us-east-1", "fail-over us-west-2"][region]);
        let drill = Drill::run(
            &format!(
                "workload.kv.keys = 100\nparams.replication = 'synchronous'\n{}{switch}",
                wipe(nodes, "100ms")
            ),
            seed,
        );
        assert!(drill.times_of(&format!("region {region} serves")).any(|at| at > 19.0));
        assert!(drill.successes().any(|(.., began, _)| (25.0..29.0).contains(&began)));
        assert!(drill.figure("lost writes") < 1.0 && is_linearizable(&drill.history).is_ok());
    }
}

#[test]
fn a_page_about_an_outage_that_a_version_causes_is_right() {
    let lines = "versions.typo.params.attempt-timeout = '500us'\n\
        change = [{ at = '10s', on = 'balancers', restart = 'typo' }, { at = '22s', on = 'balancers', restart = 'default' }]";
    let drill = Drill::run(lines, 0);
    assert!(drill.times_of("sends page").count() > 0);
    assert!(
        drill
            .report
            .figures
            .iter()
            .any(|figure| figure.name == "RTO" && figure.about.contains("down from 10.000s"))
    );
}

#[test]
fn without_automatic_failover_clients_wait_for_the_operator() {
    let lines = "params.serve-alone = true\nparams.automatic-failover = false\n\
        fault = [{ at = '10s', lasts = '25s', inject.region-outage.region = 'us-east-1' }]\n";
    let drill = Drill::run(&(lines.to_owned() + &command("22s", "controller", "fail-over us-west-2")), 0);
    assert!((12.0..15.0).contains(&drill.figure("RTO")), "{}", drill.figure("RTO"));
}

#[test]
fn drained_regions_and_balancers_answer_no_client() {
    for (on, region, drained) in [("controller", " us-east-1", 5..=6), ("n5", "", 5..=5)] {
        let changes =
            command("10s", on, &format!("drain{region}")) + &command("25s", on, &format!("undrain{region}"));
        let drill = Drill::run(&format!("params.replication = 'active-active'\n{changes}"), 0);
        let answered = |from, until| {
            let within = drill
                .history
                .operations()
                .iter()
                .filter(|one| (from..until).contains(&seconds(one.invoked.at)));
            within.filter_map(|one| one.server).any(|node| drained.contains(&node.0))
        };
        assert!(
            answered(3.0, 10.0) && !answered(15.0, 25.0) && (region.is_empty() || answered(30.0, 40.0)),
            "{on}"
        );
    }
}

#[test]
fn only_a_bad_version_is_rolled_back() {
    for (timeout, expected) in [("400ms", [0.0, 10.0]), ("500us", [1.0, 5.0])] {
        let lines = format!(
            "versions.new.params.attempt-timeout = '{timeout}'\n[[change]]\nat = '10s'\non = 'balancers'\nrestart = 'new'\n\
             stages = [1]\nevery = '5s'\nrollback.metrics.'requests_total{{outcome=\"error\"}}' = 0"
        );
        let drill = Drill::run(&lines, 0);
        assert_eq!(vec![drill.figure("rollbacks"), drill.figure("change[0]")], expected);
    }
}

#[test]
fn a_change_that_does_not_happen_is_not_ok() {
    for (lines, expected) in [
        (command("20s", "leader", "restore all 0s"), "no backup is old enough"),
        (command("20s", "n9", "delete all"), "needs `on = \"leader\"`"),
        (command("20s", "stopped", "drain"), "waits for a node with this role"),
        ("change = [{ at = '9s', on = 'n5', restart = 'default', every = '1s', rollback.metrics.store_leader = 0 }]".to_owned(), "no node of this change has the series"),
    ] {
        let verdict = case(&lines).unwrap().run(Seed(0), Tracing::Off).unwrap().verdict;
        assert!(matches!(verdict, Verdict::Unknown(_)) && verdict.to_string().contains(expected), "{verdict}");
    }
}

#[test]
fn a_mistake_in_a_change_is_shown_at_its_line() {
    let restart = |keys: &str| format!("[[change]]\nat = '9s'\non = 'balancers'\n{keys}");
    for (lines, message, line) in [
        (command("9s", "laeder", "drain"), "did you mean `leader`", "on = "),
        (command("41s", "all", "drain"), "does not fit into the chaos phase", "at = "),
        (command("9s", "leader", "restore all 10s"), "not a time of the run", "run = "),
        (command("9s", "controller", "fail-over eu-west-1"), "us-east-1, us-west-2", "run = "),
        (restart("restart = 'new'"), "`new`", "restart = "),
        (restart("restart = 'default'\nevery = '1s'\nstages = [1, 4]"), "at most 4", "stages = "),
        (
            restart("restart = 'new'\n[versions.new.params]\nworker = 1"),
            "did you mean `workers`",
            "worker = ",
        ),
        (restart("restart = 'new'\n[versions.new.params]\nreplicas = 1"), "cannot change", "[versions.new"),
    ] {
        let error = case(&lines).err().unwrap();
        assert!(error.contains(message) && error.contains(line), "{error}");
    }
}

#[test]
fn a_saved_plan_keeps_its_changes_and_versions() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("saved.plan");
    let digest = |arguments: &[&str]| {
        stormglass(arguments).unwrap().0.lines().find(|line| line.contains("digest")).unwrap().to_owned()
    };
    stormglass(&["explain", "changes/canary", "--seed", "0", "--save", file.to_str().unwrap()]).unwrap();
    let drawn = digest(&["replay", "changes/canary", "--seed", "0"]);
    assert_eq!(digest(&["replay", file.to_str().unwrap()]), drawn);
}

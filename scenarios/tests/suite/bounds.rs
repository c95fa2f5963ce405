//! A figure beyond its bound does not pass, and an excuse covers only what its fault explains. The files are in `snapshots/inputs`.

use serde_json::Value;
use stormglass_cli::exit::ExitStatus::{self, Ok, Undecided, Violated};

use crate::support::stormglass;
use crate::verdicts::{INPUTS, assert_has, json, output};

fn most(result: &Value, figure: &str) -> f64 {
    result["figures"][figure]["max"].as_f64().unwrap_or_else(|| panic!("no `{figure}` in {result}"))
}

/// Runs a command on a scenario, which is an input or a shipped one, with other lines before and after it.
#[track_caller]
fn changed(line: &str, before: &str, after: &str, expected: ExitStatus) -> String {
    let name = line.split(' ').nth(1).unwrap();
    let path = match name.contains('/') {
        true => format!("{}/{name}.toml", env!("CARGO_MANIFEST_DIR")),
        false => format!("{INPUTS}/{name}.toml"),
    };
    let text = std::fs::read_to_string(path).unwrap();
    let text = text.split("[alerts]").next().unwrap();
    written(&line.replacen(name, "FILE", 1), &format!("{before}\n{text}\n{after}"), expected)
}

#[track_caller]
pub(crate) fn written(line: &str, scenario: &str, expected: ExitStatus) -> String {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("drill.toml");
    std::fs::write(&file, scenario).unwrap();
    output(&line.replace("FILE", file.to_str().unwrap()), expected)
}

/// The isolated leader of this seed answers a read with an old value. All three nodes get the newer one.
#[test]
fn the_stale_read_of_a_replaced_leader_is_no_lost_write() {
    let page = output("replay raft/bug-read-local-leader --seed 135 --availability", Violated);
    assert_has(&page, &["read 0 → 140, but 140 had been overwritten"]);
    assert!(page.matches(", RPO 0\n").count() == 4 && !page.contains("write lost"), "{page}");
}

/// A controller fails this system over, and no node becomes a candidate.
#[test]
fn a_failover_without_a_candidate_is_not_called_undetected() {
    let page = output("replay deployment/region-loss --seed 1 --availability", Ok);
    assert_has(&page, &["from 5.000s; RTO "]);
}

/// Replication is broken for ten minutes before the region goes down.
#[test]
fn an_active_region_that_goes_down_loses_what_the_others_lack() {
    let result = json("active-active-rpo", Violated);
    assert!((590.0..610.0).contains(&most(&result, "RPO")), "{result}");
    assert!(most(&result, "lost writes") > 200.0, "{result}");
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_neither_lost_disks_nor_a_harmless_fault_nor_idle_clients_excuse_a_missed_rto() {
    for drill in ["burned-region", "harmless-fault", "idle-clients"] {
        let result = json(drill, Violated);
        assert_eq!(result["failures"][0]["check"], "served-within-rto", "{result}");
    }
}

/// No client is served for 150 s.
#[test]
fn downtime_does_not_shrink_when_many_clients_wait() {
    let drill = format!("{INPUTS}/many-clients.toml=25/y");
    let (text, status) =
        stormglass(&["model", "downtime", &drill, "--objective", "99.99%", "--seeds", "3"]).unwrap();
    assert!(status != Ok && text.contains("2min 3"), "{text}");
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_longer_restore_has_no_shorter_rto_and_late_data_has_its_own() {
    let [small, large] =
        ["1MB", "60GB"].map(|size| json(&format!("restore-rto --set params.data[1].size={size}"), Ok));
    for result in [&small, &large] {
        let rto = &result["figures"]["RTO"];
        assert!(rto["samples"] == 4 && rto["min"].as_f64().unwrap() > 50.0, "{rto}");
    }
    // Two minutes from the deletion to the restore, and 66 GB at 100 MB/s.
    assert!((780.0..790.0).contains(&most(&large, "RTO of priority 2")), "{large}");
    let bounded = json("restore-rto --set params.data[1].rto=10min", Violated);
    assert_eq!(bounded["failures"][0]["check"], "data-within-rto", "{bounded}");
}

#[test]
fn a_restore_after_a_failback_returns_to_its_target() {
    let result = json(&format!("{}/claims/stale-restore.toml", crate::verdicts::INPUTS), Ok);
    assert!((415.0..425.0).contains(&most(&result, "RPO")), "{result}");
}

#[test]
fn deleted_data_is_away_from_its_deletion() {
    let result = json(&format!("{}/claims/truncated.toml", crate::verdicts::INPUTS), Violated);
    assert!((600.0..605.0).contains(&most(&result, "RTO of priority 1")), "{result}");
}

#[test]
fn a_dead_backup_is_undecided_until_the_scenario_bounds_or_accepts_it() {
    assert!(most(&json("dead-backup", Undecided), "copy age") > 28.0 * 60.0);
    assert_has(&output("run dead-backup", Undecided), &["copy age was", "no failover", "\"-within-bounds\""]);
    let bounded = json("dead-backup --set params.copy-age=5min", Violated);
    assert_eq!(bounded["failures"][0]["check"], "recent-copy", "{bounded}");
    let accepted = changed("run dead-backup", "checks = ['-within-bounds']", "", Ok);
    assert_has(&accepted, &["a bound exceeded under an excuse in 1 of 1", "EXCEEDED"]);
}

#[test]
fn a_list_of_checks_does_not_turn_the_bounds_off() {
    changed("run dead-backup", "checks = ['linearizable']", "", Undecided);
}

#[test]
fn a_storm_counts_the_runs_beyond_a_bound() {
    assert_has(
        &output("run cross-region/storm --seeds 12", Undecided),
        &["the bound on `RTO` is EXCEEDED by"],
    );
}

#[test]
fn a_canary_that_cannot_be_read_is_rolled_back() {
    let trace = output("replay silent-canary --seed 0 --trace", Ok);
    let line = trace.lines().find(|line| line.contains("its metrics cannot be read")).unwrap();
    assert!(line.trim_start().starts_with("360.000s"), "{line}");
}

#[test]
fn an_alert_with_a_label_that_no_rule_produces_is_an_error() {
    let error = stormglass(&["alerts", &format!("{INPUTS}/quiet-label.toml")]).unwrap_err();
    assert_has(&error, &["severity=\"pgae\""]);
}

#[test]
fn a_drill_whose_fault_never_happens_is_undecided() {
    let drill = "name = 'drill'\nabout = 'A drill.'\nsystem = 'raft'\nseeds = 1\nworkload.kv.rate = 5\n\
                 phases.warm-up = '0s'\nfault = [{ at = '0s', lasts = '1ms', inject.crash.target = 'leader' }]";
    assert_has(&written("run FILE", drill, Undecided), &["crash"]);
}

#[test]
fn a_harmless_fault_does_not_hide_a_crash_that_never_came() {
    let fault = |inject| format!("[[fault]]\nat = '3s'\nlasts = '1s'\ninject.{inject}\n");
    let faults =
        fault("crash-at-point = { target = 'all', point = 'none' }") + &fault("duplicate.rate = 0.1");
    let text = changed("run deployment/zone-loss", "", &faults, Undecided);
    assert_has(&text, &["the crash-at-point of this drill never had an effect"]);
}

#[test]
fn one_run_says_that_its_crash_never_came() {
    let drill = |fault| {
        format!(
            "name = 'drill'\nabout = 'A drill.'\nsystem = 'raft'\nworkload.kv.rate = 5\nfault = [{{ at = '2s', lasts = '1s', inject.{fault} }}]"
        )
    };
    for line in ["replay FILE --seed 0", "replay FILE --seed 0 --format html"] {
        let text = written(line, &drill("crash-at-point = { target = 'all', point = 'none' }"), Ok);
        assert_has(&text, &["the crash of fault[0] never had an effect"]);
        assert!(!written(line, &drill("crash.target = 'one'"), Ok).contains("never had an effect"));
    }
}

#[test]
fn an_outage_that_no_request_meets_reaches_no_objective() {
    let drill = "name = 'drill'\nabout = 'A drill.'\nsystem = 'raft'\nseeds = 1\nworkload.kv.rate = 5\n\
                 phases = { chaos = '2s', idle = '10s' }\nfault = [{ at = '5s', lasts = '3s', inject.crash.target = 'all' }]";
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("drill.toml");
    std::fs::write(&file, drill).unwrap();
    let rate = format!("{}=12/y", file.display());
    let (text, status) =
        stormglass(&["model", "downtime", &rate, "--objective", "99%", "--seeds", "2"]).unwrap();
    assert!(status == Undecided && text.contains("met a request"), "{text}");
}

#[test]
fn a_backup_service_that_loses_every_copy_loses_every_write() {
    let wipe = "fault=[{at='4s',lasts='1s',inject.wipe.target='all'}]";
    let line = format!(
        "backup/region-loss --seeds 1 --set budget=unlimited --set {wipe} --set availability.lost-writes=0"
    );
    assert!(most(&json(&line, Violated), "lost writes") > 30.0);
}

/// Raft reports no losses, and all of its 5 s of writes are gone.
#[test]
fn a_bound_on_losses_does_not_pass_on_writes_that_no_read_can_show() {
    let drill = |keys, reads, most| {
        format!(
            "name = 'drill'\nabout = 'A drill.'\nsystem = 'raft'\nseeds = 1\nbudget = 'unlimited'\n\
             workload.kv = {{ keys = {keys}, rate = 50, mix = {{ read = {reads}, write = 50, cas = 0 }} }}\n\
             fault = [{{ at = '5s', lasts = '1s', inject.wipe.target = 'all' }}]\navailability.{most}"
        )
    };
    assert_has(
        &written("run FILE", &drill(1, 1, "lost-writes = 0"), Undecided),
        &["more than 0 may be lost"],
    );
    assert_has(
        &written("run FILE", &drill(40, 50, "lost-writes = 100"), Undecided),
        &["more than 100 may be lost"],
    );
    // All writes are lost, and reads reveal only those of 3.635 s.
    assert_has(
        &written("run FILE --seeds 2..3", &drill(40, 3, "rpo = '4650ms'"), Undecided),
        &["more than 4.65s of writes"],
    );
    written("run FILE --seeds 2..3", &drill(40, 3, "rpo = '5s'"), Ok);
}

/// About 290 writes are acknowledged before the wipe, and half of the keys are written again before they are read.
#[test]
fn reads_reveal_the_losses_that_a_system_does_not_report() {
    assert!(most(&json("wiped-replicas", Violated), "lost writes") > 50.0);
    output("run wiped-replicas --set availability.lost-writes=280", Undecided);
}

/// Clients write once a second.
#[test]
#[ignore = "takes many runs: just long-test"]
fn long_destroyed_writes_are_one_loss_whatever_has_destroyed_them() {
    for (drill, writes, seconds) in [("lying-disks", 400.0, 415.0), ("two-wiped-regions", 700.0, 830.0)] {
        let result = json(drill, Violated);
        for (figure, least) in [("lost writes", writes), ("RPO", seconds)] {
            assert!((least..least * 1.1).contains(&most(&result, figure)), "{result}");
        }
    }
}

#[test]
fn a_bound_on_lost_writes_does_not_lift_that_on_the_rpo() {
    assert_has(&output("run active-active-lost-writes", Undecided), &["RPO was 294"]);
}

/// The data is restored after 2min 48s, and the first client is served 20 s later.
#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_class_of_data_is_away_until_the_standby_serves() {
    assert!((185.0..190.0).contains(&most(&json("first-class-rto", Violated), "RTO of priority 1")));
}

#[test]
fn a_cut_does_not_turn_a_missed_rto_into_a_pass() {
    assert_has(&output("run cut-during-outage", Undecided), &["waited for 423", "cut off"]);
}

#[test]
fn a_region_that_may_serve_alone_but_did_not_keeps_its_rpo() {
    let line =
        "run deployment/two-regions --seeds 1 --set fault=[{at='6s',lasts='1s',inject.wipe.target='all'}]";
    let text = changed(line, "budget = 'unlimited'", "", Undecided);
    assert_has(&text, &["RPO was", "beyond its bound"]);
}

#[test]
fn a_storm_in_which_no_role_changes_is_undecided() {
    let storm = |fault, status| {
        let storm = format!(
            "name = 'storm'\nabout = 'A storm.'\nsystem = 'raft'\nseeds = 5\nworkload.kv.rate = 5\n\
             network = {{}}\nnemesis.faults = ['{fault}']"
        );
        written("run FILE", &storm, status).contains("no failover was tested")
    };
    assert_eq!([storm("duplicate", Undecided), storm("crash", Ok)], [true, false]);
}

const WIPE: &str = "[[fault]]\nat = '16s'\nlasts = '1s'\ninject.wipe.target.region = 'europe'";

#[test]
fn a_wipe_excuses_no_violation_that_happens_without_it() {
    let wipe = WIPE.replace("16s", "2.5s");
    let line = "run deployment/bug-failback-as-failover --no-shrink";
    assert_has(&changed(line, "budget = 'unlimited'", &wipe, Ok), &["loss-within-rpo"]);
}

#[test]
fn a_wiped_region_converges_and_resumes_its_backups() {
    for mode in ["asynchronous", "synchronous", "active-active"] {
        let line = format!("run deployment/zone-loss --format json --set params.replication={mode}");
        let wipe = WIPE.replace("16s", "10s").replace("europe", "east");
        let result: Value = serde_json::from_str(&changed(&line, "budget = 'unlimited'", &wipe, Ok)).unwrap();
        for check in ["regions-converge", "backed-up-elsewhere"] {
            let cases = result["checks"][check].as_object().unwrap_or_else(|| panic!("{result}"));
            let is_kept = |counts: &Value| counts["judged"] != 0;
            assert!(cases.values().all(is_kept), "{mode}, {check}: {cases:?}");
        }
    }
}

#[test]
fn a_zone_that_is_down_can_be_drained_and_stays_so_when_it_returns() {
    let drain = "[[change]]\nat = '5s'\non = 'east/b'\nrun = ['drain']";
    let line = "replay deployment/zone-loss --seed 0 --trace --set fault[0].inject.zone-outage.zone=east/b";
    let [plain, drained] = ["", drain].map(|change| {
        let trace = changed(line, "", change, Ok);
        let is_later = |line: &&str| ["11.", "12.", "13."].iter().any(|at| line.trim_start().starts_with(at));
        trace
            .lines()
            .filter(is_later)
            .filter(|line| line.contains("n8 ←") && line.contains("Forward("))
            .count()
    });
    assert!(plain > 0 && drained == 0, "{plain} {drained}");
}

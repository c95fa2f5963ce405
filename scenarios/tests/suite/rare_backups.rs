//! The system `backup` with hourly backups and a failover within minutes.

use serde_json::Value;
use stormglass_cli::exit::ExitStatus;

use crate::support::stormglass;

#[track_caller]
fn hourly(seeds: &str, changes: &[&str], expected: ExitStatus) -> Value {
    let mut line = vec!["run", "backup/hourly", "--no-shrink", "--format", "json", "--seeds", seeds];
    line.extend(changes.iter().flat_map(|&change| ["--set", change]));
    let (text, status) = stormglass(&line).unwrap();
    assert_eq!(status, expected, "{text}");
    serde_json::from_str(&text).unwrap()
}

fn figure(result: &Value, name: &str, statistic: &str) -> f64 {
    result["figures"][name][statistic].as_f64().unwrap()
}

/// The ages of the last backup and of the last renewal are uniform. Each mean may be off by three standard errors.
#[test]
fn a_takeover_follows_the_lease_and_loses_half_an_interval_on_average() {
    let result = hourly("16", &[], ExitStatus::Ok);
    let mean = |name: &str| result["figures"][name]["sum"].as_str().unwrap().parse::<f64>().unwrap() / 16.0;
    let tolerance = |width: f64| 3.0 * width / (12.0_f64 * 16.0).sqrt();
    assert!((mean("RPO") - 1_800.0).abs() < tolerance(3_600.0), "{result}");
    // The last renewal was up to 75 s before the outage. The standby sees it up to 20 s later, and decides at the 16th look after that.
    assert!(
        (mean("takeover time") - (320.0 + 10.0 - 37.5)).abs() < tolerance(75.0_f64.hypot(20.0)),
        "{result}"
    );
    assert!(figure(&result, "takeover time", "min") > 300.0 - 75.0, "{result}");
    assert!(figure(&result, "takeover time", "max") < 300.0 + 2.0 * 20.0 + 5.0, "{result}");
}

#[test]
fn without_faults_the_primary_serves_every_request_between_its_backups() {
    hourly("2", &["fault=[]", "availability.success=1.0"], ExitStatus::Ok);
}

/// The only backup is the first one, so the lost writes span the whole time in which the primary served.
#[test]
fn a_primary_that_is_cut_off_stops_when_its_lease_ends() {
    let cut = r#"fault=[{at="10min",lasts="1h",inject={wan-cut={region="east"}}}]"#;
    let result =
        hourly("3", &[cut, "params.interval=100d", "params.rpo=101d", "params.rto=2h"], ExitStatus::Ok);
    assert!((600.0 + 200.0..600.0 + 300.0).contains(&figure(&result, "RPO", "max")), "{result}");
}

#[test]
fn a_wiped_vault_gets_a_new_backup_long_before_the_next_regular_one() {
    let wipe = r#"fault=[{at="10min",lasts="1s",inject={wipe={target="n4"}}}]"#;
    hourly("3", &[wipe, "params.expendable=vault", "availability.success=0.98"], ExitStatus::Ok);
}

#[test]
fn a_limit_that_makes_writes_fail_between_backups_is_a_violation() {
    // The first limit is written, and the second is the default without a lease.
    for limit in ["params.rpo-writes=200", "params.detection=2h"] {
        let result = hourly("1", &["fault=[]", limit], ExitStatus::Violated);
        assert_eq!(result["failures"][0]["check"], "writes-accepted");
    }
}

#[test]
fn the_default_limit_must_not_hold_writes_back_for_most_of_the_time() {
    let busy = [
        "fault=[]",
        "params.interval=2s",
        "params.rpo=3s",
        "workload.kv.rate=600",
        r#"phases={chaos="15s"}"#,
        "topology.latency.east.west=1ms",
    ];
    assert_eq!(hourly("1", &busy, ExitStatus::Violated)["failures"][0]["check"], "writes-accepted");
}

#[test]
fn a_lease_that_is_too_short_to_renew_and_a_limit_of_zero_are_refused() {
    for (change, expected) in
        [("params.detection=700ms", "renew its lease"), ("params.rpo-writes=0", "at least 1")]
    {
        assert!(stormglass(&["run", "backup/hourly", "--set", change]).unwrap_err().contains(expected));
    }
}

//! A scenario that passes because it asks too little says so.

use tempfile::tempdir;

use crate::installed::run;

#[test]
fn a_bound_stays_if_its_check_is_left_out() {
    let line =
        "run deployment/region-loss --seeds 1 --no-shrink --set params.ttl=60s --set checks=['linearizable']";
    assert!(run(&tempdir().unwrap(), line, 3).contains("beyond its bound of 6s"));
}

#[test]
fn an_outage_that_ends_within_the_rto_and_a_workload_without_writes_get_warnings() {
    let folder = tempdir().unwrap();
    let warns = |set: &str, warning: &str| {
        run(&folder, &format!("explain deployment/region-loss --seed 0 --set {set}"), 0).contains(warning)
    };
    assert!(
        warns("fault[0].lasts=4s", "can be kept without a failover")
            && !warns("fault[0].lasts=7s", "without a failover")
    );
    assert!(
        warns("workload.kv.mix={read=1,write=0,cas=0}", "has no writes")
            && !warns("workload.kv.rate=9", "has no writes")
    );
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "runs many real processes: just servers-test"]
fn a_program_that_keeps_failing_one_key_or_is_never_read_gets_a_warning() {
    let folder = tempdir().unwrap();
    run(&folder, "new programs/mine", 0);
    let line = "run programs/mine --seeds 1 --no-shrink";
    assert!(
        run(&folder, "explain programs/mine --seed 0 --set workload.kv.mix.read=0", 0)
            .contains("has no reads")
    );
    let file = folder.path().join("scenarios/programs/mine.toml");
    let broken = std::fs::read_to_string(&file)
        .unwrap()
        .replace("        with lock, open", "        assert key != '1'\n        with lock, open");
    std::fs::write(file, broken).unwrap();
    assert!(run(&folder, line, 0).contains("operations after the faults failed"));
    run(&folder, &format!("{line} --set params.recovers-within=1s"), 1);
}

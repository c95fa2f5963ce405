//! Bounds whose measures depend on which operations the clients send.

use std::fs;

use tempfile::tempdir;

use crate::installed::run;

/// One failed request of two would miss this bound in any system.
#[test]
#[ignore = "runs many real processes: just servers-test"]
fn a_missed_share_is_minimized_with_its_whole_workload() {
    let folder = tempdir().unwrap();
    let scenario = r#"
        name = "mine"
        about = "Nearly all requests succeed."
        system = "raft"
        cluster = { nodes = 3, clients = 2 }
        workload.kv.rate = 20
        availability.success = 0.999
        fault = [
          { at = "1s", lasts = "10ms", inject.pause.target = "follower" },
          { at = "2s", lasts = "3s", inject.crash.target = "all" },
        ]"#;
    fs::write(folder.path().join("mine.toml"), scenario).unwrap();
    let page = run(&folder, "replay mine.toml --seed 0 --shrink", 1);
    let shrunk = page.lines().find(|line| line.starts_with(" shrunk")).unwrap();
    assert!(shrunk.contains(" operations, 2 faults → 1, 3 nodes, 2 clients,"), "{page}");
}

#[test]
fn reads_do_not_hide_that_writes_were_away_for_longer_than_the_rto() {
    let folder = tempdir().unwrap();
    let scenario = r#"
        name = "mine"
        about = "It refuses writes for a while."
        system = "programs"
        checks = ["-vacuity", "-linearizable"]
        cluster.clients = 1
        phases = { warm-up = "6s", chaos = "6s" }
        workload.kv = { rate = 20, keys = 1 }
        availability.rto = "2s"
        program.mine = { nodes = 1, command = ["sleep", "1000"] }
        known = [{ check = "never-listens", finding = "mine", link = "the client answers by itself" }]
        [client]
        command = ["bash", "-c", """
            while read -r line; do
              [[ $line != *read* ]] && ((SECONDS >= 1 && SECONDS < UNTIL)) && type=fail || type=ok
              printf '{"id":%d,"type":"%s","value":null,"swapped":false}\\n' $((++id)) $type
            done"""]
        env.UNTIL = "5""#;
    fs::write(folder.path().join("mine.toml"), scenario).unwrap();
    let warns = |more: &str| {
        run(&folder, format!("run mine.toml --seeds 1 {more}").trim_end(), 0).contains("longer than `rto`")
    };
    assert!(warns("") && !warns("--set client.env.UNTIL='2'"));
}

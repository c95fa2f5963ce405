//! Busy waits whose state never repeats.

use std::fs;

use tempfile::TempDir;

use super::{built, stormglass};

const SOURCE: &str = include_str!("waits.c");
/// Only a loop without a proof needs to reach the limit.
const SHORT: &str = "--limit computing=200ms";

const SCENARIO: &str = r#"
name = "waits"
about = "It waits."
system = "programs"
workload.kv.rate = 2
params.recovers-within = "500ms"
phases = { warm-up = "1s", chaos = "2s", settle = "1s" }
client = { protocol = "http", wait = "1s", read.request = "GET /{key}", write.request = "PUT /{key}", cas.request = "PUT /{key}" }
[program.waits]
nodes = 1
command = ["./program", "draws", "serve"]
ready = "done"
limits.computing = "1s"
"#;

/// The wait ends, prints everything once, and has the same calls and the same state in a second run.
fn assert_ends(folder: &TempDir, options: &str, arguments: &str) {
    let line = format!("exec --calls {options} -- ./program {arguments}");
    let first = stormglass(folder, &line);
    let (status, out, errors) = &first;
    assert!(
        *status == 0 && out.starts_with("start\ndone ") && out.lines().count() == 2,
        "{line}: {out}{errors}"
    );
    assert_eq!(stormglass(folder, &line), first, "{line}");
}

fn assert_is_reported(folder: &TempDir, arguments: &str) {
    let (status, out, errors) = stormglass(folder, &format!("exec {SHORT} -- ./program {arguments}"));
    assert!(status == 3 && errors.contains("in an endless loop") && out == "start\n", "{out}{errors}");
}

#[test]
fn another_thread_ends_a_busy_wait_in_the_same_state_each_time() {
    assert_ends(&built(SOURCE), "--seed 0", "draws");
}

#[test]
fn a_loop_that_nothing_ends_is_reported() {
    assert_is_reported(&built(SOURCE), "draws never");
}

#[test]
fn a_node_gets_out_of_a_busy_wait() {
    let folder = built(SOURCE);
    fs::write(folder.path().join("waits.toml"), SCENARIO).unwrap();
    let (status, out, errors) = stormglass(&folder, "replay waits.toml --seed 0 --at 1s --stacks");
    assert!(status == 0 && out.contains("waits in pause"), "{out}{errors}");
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_whole_run_repeats() {
    let folder = built(SOURCE);
    fs::write(folder.path().join("waits.toml"), SCENARIO).unwrap();
    assert_eq!(stormglass(&folder, "explain waits.toml --seed 0 --save plan.toml").0, 0);
    // The program answers no request, so its run is violated.
    let (status, out, errors) = stormglass(&folder, "replay plan.toml");
    assert!(status == 1 && out.contains("recovers") && !out.contains("endless"), "{out}{errors}");
    assert_eq!(stormglass(&folder, "replay plan.toml").1, out);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_wait_that_branches_on_its_state_ends_after_the_limit() {
    assert_ends(&built(SOURCE), SHORT, "branches");
}

#[test]
#[ignore = "computes for long: just races-test"]
fn kinds_of_busy_waits_end() {
    let folder = built(SOURCE);
    for arguments in ["draws signal", "draws often", "draws-after-work", "multiplies", "holds-a-lock"] {
        assert_ends(&folder, "--seed 1", arguments);
    }
    for arguments in ["branches signal", "branches often", "works-in-batches"] {
        assert_ends(&folder, SHORT, arguments);
    }
    assert_is_reported(&folder, "branches never");
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_computation_that_ends_by_itself_is_not_interrupted() {
    let state =
        (0..40_000_000).fold(1_u32, |state, _| state.wrapping_mul(1_103_515_245).wrapping_add(12_345));
    assert_eq!(
        stormglass(&built(SOURCE), "exec -- ./program works signal").1,
        format!("start\ndone {state}\n")
    );
}

//! Tests of `compare`.

use serde_json::Value;
use stormglass_cli::exit::ExitStatus;

use crate::support::{snapshots, stormglass};

fn call(line: &str) -> Result<(String, ExitStatus), String> {
    stormglass(&line.split(' ').map(|word| word.trim_matches('\'')).collect::<Vec<_>>())
}

fn variants(arguments: &str) -> (Vec<Value>, ExitStatus) {
    let (text, status) = call(&format!("compare {arguments} --format json")).unwrap();
    (text.lines().map(|line| serde_json::from_str(line).unwrap()).collect(), status)
}

#[test]
fn every_system_has_figures_and_expected_violations_are_shown() {
    let (text, status) =
        call("compare raft/storm raft/bug-no-dedupe --vary cluster.nodes=3,5 --seeds 3").unwrap();
    assert_eq!(status, ExitStatus::Ok);
    snapshots(|| insta::assert_snapshot!("compare", text));
}

#[test]
fn variants_run_the_same_seeds() {
    let (variants, _) = variants("raft/storm --vary about=one,two --seeds 5..8");
    assert_eq!(variants[0]["figures"], variants[1]["figures"]);
    assert_eq!(variants[0]["figures"]["p99"]["samples"], 3);
}

#[test]
fn all_combinations_of_values_run() {
    let (variants, _) = variants(
        "raft/storm --vary cluster.nodes=3,{min=4,max=4} --vary params.pre-vote=true,false --seeds 1",
    );
    let machines = variants.iter().map(|variant| variant["figures"]["machines"]["mean"].as_f64().unwrap());
    assert_eq!(machines.collect::<Vec<_>>(), [3.0, 3.0, 4.0, 4.0]);
    assert_eq!(variants[1]["label"], "3, false");
}

#[test]
fn a_range_gives_a_curve_and_set_changes_all_variants() {
    let folder = tempfile::tempdir().unwrap();
    let page = folder.path().join("page.html");
    let line =
        "raft/election --vary params.election-timeout-max=200ms..400ms:100ms --set cluster.nodes=6 --seeds 2";
    let (variants, _) = variants(&format!("{line} --html {}", page.display()));
    assert_eq!(variants.iter().map(|one| &one["label"]).collect::<Vec<_>>(), ["200ms", "300ms", "400ms"]);
    assert!(variants.iter().all(|one| one["figures"]["machines"]["mean"] == 6.0));
    assert!(std::fs::read_to_string(page).unwrap().contains("mean latency over params.election-timeout-max"));
}

#[test]
fn distributions_pool_the_requests_of_all_runs() {
    let of = |seeds| variants(&format!("raft/storm --vary about=a,b --seeds {seeds}")).0.remove(0);
    let runs = ["0..1", "1..2", "0..2"].map(of);
    let field = |name: &str| {
        runs.each_ref().map(|run| run["distributions"]["request latency"][name].as_f64().unwrap())
    };
    let (samples, max, p99) = (field("samples"), field("max"), field("p99"));
    assert_eq!((samples[2], max[2]), (samples[0] + samples[1], max[0].max(max[1])));
    assert!((0.999_999..1.004).contains(&(p99[0] / runs[0]["figures"]["p99"]["mean"].as_f64().unwrap())));
}

#[test]
fn files_are_labelled_with_the_names_of_their_scenarios() {
    let (variants, _) = variants("raft/storm.toml raft/election.toml --seeds 1");
    assert_eq!([&variants[0]["label"], &variants[1]["label"]], ["storm", "election"]);
}

#[test]
fn a_violation_fails_the_comparison_and_can_be_replayed() {
    let (variants, status) = variants("raft/storm --vary bug=no-dedupe --vary cluster.nodes=3,5 --seeds 3");
    assert_eq!(status, ExitStatus::Violated);
    let replay = variants[0]["failures"][0]["replay"].as_str().unwrap();
    assert_eq!(call(replay.strip_prefix("stormglass ").unwrap()).unwrap().1, ExitStatus::Violated);
}

#[test]
fn the_formulas_of_different_systems_share_one_table() {
    let (text, _) = call("compare formulas/latency formulas/recovery-time --predicted --seeds 2").unwrap();
    let (before, table) = text.split_once("\nPredictions\n").unwrap();
    assert!(
        !before.contains("Means") && table.contains("total latency") && table.contains("recovery time"),
        "{text}"
    );
}

#[test]
fn invalid_comparisons_are_rejected() {
    for (arguments, expected) in [
        ("raft/storm", "nothing to compare"),
        ("raft/storm --vary cluster.nodes", "such as cluster.nodes=5"),
        ("raft/storm --vary cluster.nods=3,5", "did you mean `nodes`?"),
        ("raft/storm --vary cluster.nodes=3,3", "name each once"),
        ("raft/storm --vary cluster.nodes=3,5 --set cluster.nodes=3", "name each once"),
        ("raft/storm --vary cluster.nodes=5..3", "greater than its beginning"),
        ("raft/storm --vary cluster.nodes=3..5:0", "its step is zero"),
        ("raft/storm --vary cluster.nodes=3..x", "`x` is not a number"),
        ("raft/storm --vary phases.chaos=3..5s", "only some of its numbers have a unit"),
        ("raft/storm --vary phases.chaos=1s..1h:1ns", "more than 100 values"),
        ("raft/storm --vary a=1..99:1 --vary b=1..99:1 --vary c=1,2", "more than 10000 combinations"),
        ("raft/storm --vary workload.kv.rate=0.5,1", "with `rate = 1` and 10 clients"),
        ("raft/storm --vary seeds=3,4", "the same seeds"),
        ("raft/bug-read-local-leader --vary fault[9].at=1s,2s", "has no item [9]"),
        ("raft/storm --vary cluster.nodes=3,5 --html .", "is a folder"),
        ("raft/storm --vary cluster.nodes=3,5 --seeds 1 --figures machine", "did you mean `machines`?"),
    ] {
        let error = call(&format!("compare {arguments}")).unwrap_err();
        assert!(error.contains(expected), "{arguments}: {error}");
    }
}

#[test]
fn run_changes_a_value_and_names_it_in_the_command_that_replays() {
    let run = |value| crate::support::stormglass(&["run", "raft/bug-read-local-leader", "--set", value]);
    let (printed, _) = run("cluster.nodes=3").unwrap();
    assert!(
        printed.contains("replay raft/bug-read-local-leader --set 'cluster.nodes=3' --seed "),
        "{printed}"
    );
    assert!(run("cluster.nodes=0").unwrap_err().contains("nodes"));
}

/// The sweep would never end.
#[test]
fn another_spelling_of_a_figure_is_rejected_after_the_first_seeds() {
    let error =
        call("compare raft/storm --vary cluster.nodes=3,5 --seeds 1000000000000 --figures p99,Machines")
            .unwrap_err();
    assert!(error.contains("did you mean `machines`?"), "{error}");
}

#[test]
fn a_figure_that_the_first_seeds_lack_gets_a_warning_before_the_sweep() {
    let folder = tempfile::tempdir().unwrap();
    let text = crate::installed::run(
        &folder,
        "compare raft/storm --vary cluster.nodes=3,5 --seeds 2 --figures p99,machine",
        2,
    );
    assert!(text.contains("the figure `machine` in its first seed (did you mean `machines`?)"), "{text}");
    assert!(!text.contains("the figure `p99`"), "{text}");
}

//! Tests of `model downtime`.

use serde_json::Value;
use stormglass_cli::exit::ExitStatus;

use crate::support::stormglass;

/// Five regions, so that overlapping outages hardly ever take the majority.
const CLUSTER: &str = r#"
about = "Raft in five regions."
system = "raft"
params = { election-timeout-min = "3s", election-timeout-max = "5s", heartbeat-interval = "1s" }
workload.kv = { rate = 4, keys = 50 }
[topology]
regions = [
  { name = "a", nodes = 1, clients = 1 }, { name = "b", nodes = 1 }, { name = "c", nodes = 1 },
  { name = "d", nodes = 1 }, { name = "e", nodes = 1 },
]
latency = { a = { b = "5ms", c = "5ms", d = "5ms", e = "5ms" }, b = { c = "5ms", d = "5ms", e = "5ms" }, c = { d = "5ms", e = "5ms" }, d.e = "5ms" }
[phases]
warm-up = "15s"
settle = "30s"
"#;

/// Runs a command in a folder with the drills `leader` and `all`, and with `random` outages.
fn call(line: &str) -> Result<(String, ExitStatus), String> {
    let folder = tempfile::tempdir().unwrap();
    let drill = |target, lasts| {
        format!("chaos = '130s'\n[[fault]]\nat = '20s'\nlasts = '{lasts}'\ninject.crash.target = '{target}'")
    };
    let random = "chaos = '1h'\n[outages]\nmtbf = '100s'\nmttr = '2s'".to_owned();
    for (name, rest) in [("leader", drill("leader", "2s")), ("all", drill("all", "100s")), ("random", random)]
    {
        std::fs::write(folder.path().join(format!("{name}.toml")), format!("name = '{name}'{CLUSTER}{rest}"))
            .unwrap();
    }
    stormglass(&line.split(' ').chain(["--folder", folder.path().to_str().unwrap()]).collect::<Vec<_>>())
}

fn json(line: &str) -> Value {
    serde_json::from_str(&call(&format!("{line} --format json")).unwrap().0).unwrap()
}

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap()
}

/// A crash of all nodes costs its 100 s and an election of 3 to 5 s.
#[test]
fn each_cause_costs_its_rate_times_its_drill() {
    let result = json("model downtime leader=1/73d all=2/y --objective 99.999%");
    let [all, leader] = [0, 1].map(|index| &result["causes"][index]);
    assert!((206.0..210.0).contains(&number(&all["downtime"])), "{all}");
    assert_eq!(leader["incidents-per-year"], 5.0);
    let total = number(&all["downtime"]) + number(&leader["downtime"]);
    assert_eq!(
        (number(&result["downtime"]), number(&all["share"])),
        (total, number(&all["downtime"]) / total)
    );
    // The objective allows 315 s, which is enough for two such crashes: P(N ≤ 2) = 5 e⁻².
    assert!((number(&result["objective"]["share-of-years"]) - 0.677).abs() < 0.02, "{result}");
}

/// A leader lasts 100 s, and an election 3.5 s. Ten runs lose about 350 leaders, so their downtime has a standard deviation of 5.5 %.
#[test]
fn a_drill_predicts_the_downtime_of_long_runs_with_random_outages() {
    predict_downtime(1..3);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_drill_predicts_the_downtime_of_long_runs_with_random_outages() {
    predict_downtime(0..10);
}

fn predict_downtime(seeds: std::ops::Range<u32>) {
    let predicted = 1.0
        - number(&json("model downtime leader=1/103.5s --seeds 30 --set phases.chaos=20s")["availability"]);
    let measured = 1.0
        - number(
            &json(&format!("run random --availability --seeds {seeds:?}"))["measures"]["client availability"]
                ["mean"],
        );
    let deviation = 0.055 * (10.0 / seeds.len() as f64).sqrt();
    assert!((measured / predicted - 1.0).abs() < 3.0 * deviation, "{measured}, not {predicted}");
}

#[test]
fn the_exit_code_says_whether_the_objective_is_reached() {
    let mean = &json("model downtime all=2/y --seeds 3")["availability"];
    for (options, status, words) in [
        ("99.99%", ExitStatus::Ok, "REACHED: 99.99 % allows 52min 34s"),
        ("99.9999%", ExitStatus::Violated, "MISSED"),
        (&mean.to_string(), ExitStatus::Undecided, "run more seeds"),
        ("99.99% --set phases.chaos=105s", ExitStatus::Undecided, "end during an outage"),
    ] {
        let (text, found) = call(&format!("model downtime all=2/y --seeds 3 --objective {options}")).unwrap();
        assert!(found == status && text.contains(words), "{options}: {text}");
    }
}

#[test]
fn an_outage_of_some_clients_is_no_downtime_of_the_whole_system() {
    let cut = "--set topology.regions[0].clients=4 --set fault[0].inject={isolate={target={clients=1}}}";
    let [clients, whole] = ["clients", "whole"]
        .map(|of| number(&json(&format!("model downtime all=1/y {cut} --seeds 3 --of {of}"))["downtime"]));
    assert!((24.0..26.0).contains(&clients) && whole < 10.0, "{clients}, {whole}");
}

#[test]
fn random_outages_that_never_happen_are_undecided() {
    for line in ["run random --set outages.mtbf=180d", "compare random --vary outages.mtbf=20s,180d"] {
        let (text, status) = call(&format!("{line} --set phases.chaos=1m --seeds 2")).unwrap();
        assert!(status == ExitStatus::Undecided && text.contains("[outages] drew no outage"), "{text}");
    }
}

#[test]
fn invalid_drills_and_rates_are_rejected() {
    for (arguments, expected) in [
        ("all", "how often it happens"),
        ("all=x/y", "`x` is not a number"),
        ("all=1/0s", "at most a billion"),
        ("all=NaN/y", "must be more than 0"),
        ("all=1/month", "no unit `month`"),
        ("all=1/min", "lower the rates"),
        ("all=1/y --seeds 1", "at least two seeds"),
        ("all=1/y --objective 99.9", "such as 99.99%"),
        ("random=1/y", "draws random faults"),
    ] {
        let error = call(&format!("model downtime {arguments}")).unwrap_err();
        assert!(error.contains(expected), "{arguments}: {error}");
    }
}

//! What the models of the object store and of DNS do in whole runs.

use crate::support::stormglass;

fn trace(scenario: &str, seed: u64, settings: &[&str]) -> String {
    let seed = seed.to_string();
    let mut arguments = vec!["replay", scenario, "--seed", &seed, "--trace"];
    arguments.extend(settings.iter().flat_map(|setting| ["--set", setting]));
    let (trace, status) = stormglass(&arguments).unwrap();
    assert_eq!(status, stormglass_cli::exit::ExitStatus::Ok, "{trace}");
    trace
}

/// The clients stay far below the limit of requests, so each `SlowDown` is a conflict.
#[test]
fn concurrent_conditional_writes_conflict_and_their_clients_stay_linearizable() {
    let settings = ["params.requests-per-second=1000000", "workload.kv.keys=1", "workload.kv.rate=60"];
    for seed in 0..3 {
        assert!(trace("object-store/storm", seed, &settings).contains("SlowDown"), "seed {seed}");
    }
}

#[test]
fn rare_health_checks_do_not_delay_the_first_plan() {
    let settings = [
        "params.lifetimes.ttl=60s",
        "params.check-interval=10s",
        "params.check-timeout=30s",
        "phases.warm-up=3s",
        "fault=[]",
    ];
    for seed in 0..5 {
        let trace = trace("dns/endpoints-killed", seed, &settings);
        let served = trace.lines().find(|line| line.contains(" serves c")).unwrap();
        let seconds: f64 = served.trim_start().split('s').next().unwrap().parse().unwrap();
        assert!(seconds < 2.5, "{served}");
    }
}

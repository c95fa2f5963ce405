//! The election experiment of the Raft paper has the paper's set-up, and the results that the module `raft::election` reports.

use serde_json::Value;
use stormglass::core::random::Seed;
use stormglass::plan::engine::Tracing;
use stormglass_scenarios::{library, registry};

use crate::support::stormglass;

/// The median and the shortest time without a leader, in milliseconds.
fn times(arguments: &str) -> [f64; 2] {
    let line = format!("run raft/{arguments} --availability --format json");
    let result: Value =
        serde_json::from_str(&stormglass(&line.split(' ').collect::<Vec<_>>()).unwrap().0).unwrap();
    let [pooled, figure] = ["distributions", "measures"].map(|part| &result[part]["time without a leader"]);
    assert_eq!(pooled["samples"], result["seeds"]);
    [&pooled["median"], &figure["min"]].map(|seconds| 1e3 * seconds.as_f64().unwrap())
}

/// The distance of Kolmogorov and Smirnov from the uniform distribution is below 0.163 for 99 % of all samples of 100.
#[test]
fn two_servers_can_win_and_the_crash_is_uniform_between_heartbeats() {
    let registry = registry();
    let case = library().load("raft/election", &registry).unwrap().case(&registry).unwrap().measuring();
    let (mut phases, mut winners) = (Vec::new(), std::collections::BTreeSet::new());
    for seed in 0..100 {
        let measured = case.run(Seed(seed), Tracing::Off).unwrap().availability.unwrap().unwrap();
        let failover = &measured.failovers[0];
        winners.insert((failover.from.0, failover.to.unwrap().0));
        // The heartbeats of n1 begin with its election, which is the last change before the crash.
        let elected = measured.events.leadership.iter().rfind(|change| change.at < failover.lost).unwrap().at;
        phases.push((failover.lost.since(elected).as_secs_f64() / 0.075).fract());
    }
    assert_eq!(Vec::from_iter(winners), [(1, 2), (1, 3)]);
    phases.sort_by(f64::total_cmp);
    assert!(
        phases.iter().zip(0..).all(|(phase, rank)| (phase - f64::from(rank) / 100.0).abs() < 0.163),
        "{phases:?}"
    );
}

#[test]
fn the_recommended_timeouts_give_about_the_median_of_the_paper() {
    let [median, ..] = times("election --seeds 60");
    assert!((171.0 / 1.5..171.0 * 1.5).contains(&median), "{median}");
}

/// Both scenarios have a broadcast time of 15 ms. The second round begins 225 ms after the crash at the earliest.
#[test]
fn votes_are_split_by_slow_requests_and_not_by_slow_answers() {
    let narrow = |name| times(&format!("{name} --set params.election-timeout-max=155ms"));
    let ([slow, shortest], [quick, ..]) = (narrow("election"), narrow("election-slow-votes"));
    assert!(shortest > 225.0 && slow > 10.0 * quick, "{shortest}, {slow}, {quick}");
}

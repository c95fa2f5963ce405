//! The story of a composed system contains what its verdict names, and what happened in between.

use stormglass::core::random::Seed;
use stormglass::plan::engine::Tracing;
use stormglass_scenarios::{library, registry};

/// The summary of the violation of seed 0, and the lines of its timeline with their times.
fn story(name: &str) -> (String, String) {
    let registry = registry();
    let scenario = library().load(name, &registry).unwrap_or_else(|error| panic!("{error}")).scenario;
    let case = registry.get(&scenario.system).unwrap().case(&scenario).unwrap();
    let report = case.run(Seed(0), Tracing::On).unwrap();
    let lines: Vec<String> =
        report.timeline.iter().map(|line| format!("{} {}", line.at, line.text)).collect();
    (report.verdict.violation().unwrap().summary.clone(), lines.join("\n"))
}

#[test]
fn a_loss_shows_its_fault_its_write_and_the_failover() {
    let (summary, story) = story("cross-region/bug-longest-stream-wins");
    let (_, lost) = summary.split_once(" lost ").unwrap();
    let (write, _) = lost.split_once(" of c").unwrap();
    assert!(summary.contains("region-outage at 4.900s"), "{summary}");
    for line in ["4.900s fault region-outage", &format!("ok {write}"), "begins epoch 3"] {
        assert!(story.contains(line), "no `{line}` in\n{story}");
    }
}

#[test]
fn a_loss_of_many_writes_shows_the_first_and_the_last() {
    let (summary, story) = story("cross-region/bug-cut-off-keeps-serving");
    let (_, times) = summary.split_once("acknowledged from ").unwrap();
    let times: Vec<&str> = times.split(' ').collect();
    for time in [times[0], times[2]] {
        assert!(
            story.lines().any(|line| line.starts_with(time) && line.contains("acknowledged")),
            "{time} in\n{story}"
        );
    }
    assert!(story.contains("2.000s fault wan-cut"), "{story}");
}

#[test]
fn a_missed_objective_begins_with_its_fault_and_not_with_the_start_of_the_run() {
    let (_, story) = story("deployment/bug-takeover-unbounded");
    assert!(story.starts_with("3.000s fault") && story.contains("fails over from eastus"), "{story}");
}

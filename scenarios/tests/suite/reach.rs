//! The conditions and `buggify` points of the shipped systems.

use serde_json::Value;
use stormglass_cli::exit::ExitStatus;

use crate::drawn::storms;
use crate::support::stormglass;
use crate::verdicts::output;

#[test]
fn all_conditions_must_be_reached_in_one_of_the_scenarios_if_a_sweep_asks_for_that() {
    let snapshot = "no run has reached what raft/storm lists: a Raft follower installs a snapshot";
    let text = output(
        "run raft/storm --seeds 2 --set params.snapshot-after=0 --all-conditions",
        ExitStatus::Undecided,
    );
    assert!(text.contains(snapshot) && !text.contains("everything as expected"), "{text}");
    for (format, mark) in [("junit", "<error"), ("github", "::error"), ("json", "reached/")] {
        let line = format!(
            "run raft/storm --seeds 1 --set params.snapshot-after=0 --all-conditions --format {format}"
        );
        let text = output(&line, ExitStatus::Undecided);
        assert!(text.contains(snapshot) && text.contains(mark), "{text}");
    }
    output("run raft/storm --seeds 2 --set params.snapshot-after=0", ExitStatus::Ok);
    assert!(
        !output("run raft/storm failover/storm --seeds 8 --all-conditions", ExitStatus::Undecided)
            .contains(snapshot)
    );
}

/// A point that is listed but never visited would test nothing, and so would one that is visited but not listed.
#[test]
fn a_storm_reaches_conditions_and_fires_all_its_points() {
    reach_in_storms(|system| system == "raft");
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_every_storm_reaches_conditions_and_fires_all_its_points() {
    reach_in_storms(|system| !["raft", "programs"].contains(&system));
}

fn reach_in_storms(is_selected: fn(&str) -> bool) {
    for (system, storm) in storms().into_iter().filter(|(system, _)| is_selected(system.name)) {
        let has_points = !system.configure(storm.configuration()).unwrap().buggify_points().is_empty();
        let seeds = if has_points { "50" } else { "8" };
        let reached_in = |seeds| {
            let (line, _) = stormglass(&["run", &storm.name, "--seeds", seeds, "--format", "json"]).unwrap();
            serde_json::from_str::<Value>(&line).unwrap()["reached"].take()
        };
        let reached = &reached_in(seeds);
        let runs = |of: &str| -> Vec<u64> {
            reached[of].as_object().unwrap().values().filter_map(Value::as_u64).collect()
        };
        assert!(runs("conditions").iter().any(|&runs| runs > 0), "{}: {reached}", storm.name);
        let lacks_snapshots =
            |reached: &Value| reached["conditions"]["a Raft follower installs a snapshot"] == 0;
        assert!(!lacks_snapshots(reached) || !lacks_snapshots(&reached_in("8..40")), "{}", storm.name);
        assert!(!runs("points").contains(&0), "{}: {reached}", storm.name);
        assert_eq!(reached["unlisted-points"], Value::Array(Vec::new()), "{}", storm.name);
    }
}

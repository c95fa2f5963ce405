//! The planted bugs and monitors of a part come with it.

use stormglass::plan::scenario::{Expect, Scenario};
use stormglass::testing;
use stormglass_scenarios::{library, registry};

fn finds(scenario: &str, bug: &str, check: &str) {
    let registry = registry();
    let correct = library().load(scenario, &registry).unwrap_or_else(|error| panic!("{error}")).scenario;
    let (bug, expect) = (Some(bug.to_owned()), Expect::ViolatedBy(vec![check.to_owned()]));
    testing::check(&registry, &Scenario { bug, expect, alerts: None, ..correct });
}

#[test]
fn the_monitors_of_raft_find_its_bugs_in_every_service() {
    for storm in ["lock/storm", "failover/storm", "replicated-commit/storm", "deployment/storm"] {
        finds(storm, "raft/leader-counts-volatile-self", "committed-on-durable-quorum");
    }
}

#[test]
fn the_monitors_of_the_other_parts_find_their_bugs_in_the_deployment() {
    finds("deployment/storm-asynchronous", "balancing/no-hysteresis", "rise-and-fall");
    finds("deployment/region-cut", "dns/fails-closed", "name-resolves");
    finds("deployment/storm-asynchronous", "detection/timeout-of-one-period", "accuracy");
    finds("deployment/storm-asynchronous", "backup/manifest-first", "restorable");
    finds("deployment/storm-asynchronous", "cross-region/cursor-on-send", "regions-converge");
}

#[test]
fn each_check_of_a_part_runs_in_the_deployment_or_its_documentation_says_why_not() {
    let registry = registry();
    let checks = |system| registry.get(system).unwrap().checks().into_iter().map(|check| check.name);
    let page = include_str!("../../../docs/reference/systems/deployment.md");
    let (_, reasons) = page.split_once("| does not run |").unwrap();
    let (reasons, _) = reasons.split_once("\n\n").unwrap();
    for check in
        ["raft", "cross-region", "backup", "balancing", "dns", "detection"].into_iter().flat_map(checks)
    {
        let runs = checks("deployment").any(|name| name == check);
        assert_ne!(runs, reasons.contains(&format!("`{check}`")), "{check}");
    }
}

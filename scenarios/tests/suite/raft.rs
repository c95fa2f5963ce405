//! The optional features of Raft take effect. Storms only show that they do no harm.

use stormglass::Scenario;
use stormglass::core::random::Seed;
use stormglass::plan::kind::Kind;
use stormglass_scenarios::{library, registry};

use crate::support::stormglass;

fn trace(scenario: &str) -> String {
    stormglass(&["replay", scenario, "--seed", "0", "--trace"]).unwrap().0
}

/// A leader that has removed itself does not wait for its successor to catch up. In some other seeds, that one loses the election.
#[test]
fn without_faults_every_action_succeeds_and_the_successor_takes_over() {
    let trace = trace("raft-admin/calm");
    for action in ["add", "promote", "remove", "transfer"] {
        let ok = format!("ok {action}");
        assert!(trace.lines().any(|line| line.contains(&ok) && line.contains("→ n")), "{action}");
    }
    assert!(!trace.contains("aborted") && trace.contains("LeaseRead"));
    let handovers: Vec<&str> = trace.split("HandedOver { to: ").skip(1).collect();
    assert!(handovers.len() > 3);
    for rest in handovers {
        let elected = rest.lines().find(|line| line.contains("BecameLeader")).unwrap();
        assert_eq!(elected.split_whitespace().nth(1), rest.split_whitespace().next());
    }
}

#[test]
fn profiles_corrupt_only_encoded_messages_with_checksums() {
    let raft = stormglass_consensus::systems().remove(0);
    let corrupts = |scenario: &Scenario| {
        let system = raft.configure(scenario.configuration()).unwrap();
        let mut faults = (0..20).flat_map(|seed| system.draw(scenario, Seed(seed)).unwrap().faults);
        faults.any(|fault| fault.inject.kind() == Kind::Corrupt)
    };
    let scenario = library().load("raft/checksums", &registry()).unwrap().scenario;
    assert!(corrupts(&scenario));
    assert!(!corrupts(&scenario.clone().param("checksums", false)));
    assert!(!corrupts(&Scenario { wire: false, ..scenario }));
}

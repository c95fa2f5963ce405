//! Topologies in files, in Rust and in plans, and their error messages.

use stormglass_core::id::ClientId;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::{Ratio, Seed};
use stormglass_core::time::Duration;
use stormglass_files::{Source, to_toml};
use stormglass_plan::nemesis::{Nemesis, Profile};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::{Budget, Scenario};
use stormglass_plan::topology::{Preset, Region, Topology};
use stormglass_plan::workload::Kv;

/// Two regions of a preset, and one with latencies in the file.
const VALID: &str = r#"
name = "raft/regions"
about = "If a region goes down, the others still serve."
system = "raft"
wire = true
budget = "unlimited"

[workload.kv]
rate = 50

[topology]
preset = "azure"
regions = [
  { name = "eastus", zones = 2, nodes = 2, clients = 1 },
  { name = "westus2", nodes = 2 },
  { name = "attic", nodes = 1, clients = 2 },
]
jitter = 0.2
[topology.latency.attic]
eastus = "5ms"
westus2 = "36ms"

[nemesis]
profile = "region"
"#;

fn built() -> Scenario {
    let region = |name: &str, zones, nodes, clients| Region { name: name.to_owned(), zones, nodes, clients };
    let mut topology =
        Topology::of(vec![region("eastus", 2, 2, 1), region("westus2", 1, 2, 0), region("attic", 1, 1, 2)]);
    let ms = Duration::from_millis;
    let row = [("eastus".to_owned(), ms(5)), ("westus2".to_owned(), ms(36))];
    topology.latency.insert("attic".to_owned(), row.into());
    topology.preset = Some(Preset::Azure);
    topology.jitter = Ratio::from_percent(20);
    Scenario::named("raft/regions")
        .about("If a region goes down, the others still serve.")
        .system("raft")
        .wire()
        .budget(Budget::Unlimited)
        .workload(Kv { rate: 50, ..Kv::default() })
        .topology(topology)
        .nemesis(Nemesis { profile: Profile::Region, ..Nemesis::default() })
}

fn drawn() -> Plan {
    stormglass_plan::plan::<KvOp>(&built(), Seed(3)).expect("the scenario is valid")
}

/// The error after `from` is replaced by `to` in the valid file.
fn error(from: &str, to: &str) -> String {
    assert!(VALID.contains(from), "the valid file does not contain {from:?}");
    match Source::new("regions.toml", VALID.replace(from, to)).scenario(&["raft"]) {
        Ok(_) => "valid".to_owned(),
        Err(errors) => errors.to_string(),
    }
}

#[test]
fn a_topology_in_toml_and_in_rust_is_equal() {
    let scenario = Source::new("regions.toml", VALID).scenario(&["raft"]);
    assert_eq!(scenario.as_ref().map_err(ToString::to_string), Ok(&built()));
    let plan = drawn();
    assert_eq!((plan.cluster.nodes().len(), plan.cluster.clients().count()), (5, 3));
    assert_eq!([0, 1, 2].map(|client| plan.region_of(ClientId(client))), ["eastus", "attic", "attic"]);
}

#[test]
fn the_region_profile_draws_region_faults_and_the_page_shows_regions() {
    let kinds = (0..200).flat_map(|seed| {
        let plan = stormglass_plan::plan::<KvOp>(&built(), Seed(seed)).expect("the scenario is valid");
        plan.faults.into_iter().map(|fault| fault.inject.name())
    });
    let mut kinds: Vec<&str> = kinds.collect();
    kinds.sort_unstable();
    kinds.dedup();
    assert_eq!(kinds, ["partition", "region-outage", "wan-brown-out", "wan-cut", "zone-outage"]);
    let page = drawn().page().to_string();
    let expected = "eastus: 2 nodes in 2 zones, 1 clients; 33ms to westus2; 5ms to attic";
    assert!(page.contains(expected), "{page}");
}

#[test]
fn a_saved_plan_keeps_its_topology() {
    let plan = drawn();
    let text = to_toml(&plan).expect("TOML can represent the plan");
    let again = Source::new("plan.toml", text).plan::<KvOp>(&["raft"]);
    assert_eq!(again.map_err(|errors| errors.to_string()), Ok(plan));
}

#[test]
fn errors_in_topologies_are_reported_with_their_place() {
    for (from, to, expected) in [
        ("westus2 = \"36ms\"", "", "the latency between westus2 and attic is missing"),
        ("westus2 = \"36ms\"", "westsu2 = \"36ms\"", "did you mean `westus2`?"),
        ("westus2 = \"36ms\"", "westus2 = \"36000000s\"", "a latency of 36000000s is too long"),
        ("name = \"attic\"", "name = \"eastus\"", "two regions have the name eastus"),
        (
            "{ name = \"westus2\", nodes = 2 }",
            "{ name = \"westus2\", nodes = 0 }",
            "region westus2 has no nodes and no clients",
        ),
        ("zones = 2", "zones = 0", "a region cannot have 0 zones"),
        ("name = \"attic\"", "name = \"attic/a\"", "this is not a valid name for a region"),
        ("preset = \"azure\"", "preset = \"azur\"", "did you mean `azure`?"),
        (
            "[workload.kv]",
            "[cluster]\nnodes = 4\n[workload.kv]",
            "the number is 4, but the regions have 5 in total",
        ),
        // 3 is the default, but the file contains it.
        (
            "[workload.kv]",
            "[cluster]\nnodes = 3\n[workload.kv]",
            "the number is 3, but the regions have 5 in total",
        ),
        (
            "[nemesis]",
            "[[fault]]\nat = \"3s\"\ninject = { wan-cut = { region = \"eastsu\" } }\n[nemesis]",
            "did you mean `eastus`?",
        ),
        (
            "[nemesis]",
            "[[fault]]\nat = \"3s\"\ninject = { pause = { target = { zone = \"eastus/c\" } } }\n[nemesis]",
            "unknown zone `eastus/c`",
        ),
    ] {
        let error = error(from, to);
        assert!(error.contains(expected) && error.contains("--> regions.toml:"), "{to:?}:\n{error}");
    }
    for (from, to) in [
        ("[workload.kv]", "[cluster]\nids = \"sparse\"\n[workload.kv]"),
        ("[workload.kv]", "[cluster]\nnodes = 5\nclients = 3\n[workload.kv]"),
    ] {
        assert_eq!(error(from, to), "valid", "{to:?}");
    }
}

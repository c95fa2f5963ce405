//! Scenarios that are too large for a run are rejected before memory is allocated for them.

use insta::assert_snapshot;
use serde::{Deserialize, Serialize};
use stormglass_core::random::Seed;
use stormglass_files::Source;
use stormglass_plan::plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::{Operations, Schedule, Workload};

/// The error of a scenario with these lines.
fn error(lines: &str) -> String {
    let head = "name = \"giant/mine\"\nabout = \"It ends.\"\nsystem = \"giant\"\n";
    match Source::new("mine.toml", format!("{head}{lines}")).scenario(&["giant"]) {
        Ok(_) => "valid".to_owned(),
        Err(errors) => errors.to_string(),
    }
}

/// The numbers are so large that their products would overflow 64 bits.
#[test]
fn a_run_that_is_too_large_is_rejected() {
    assert_snapshot!(error("[cluster]\nnodes = 1_000_000"), @r#"
        error: 1000000 nodes have 10^12 links between them
         --> mine.toml:5:9
          |
        5 | nodes = 1_000_000
          |         ^^^^^^^^^ expected at most 10000 nodes
        "#);
    assert_snapshot!(error("[cluster]\nnodes = { min = 3, max = 4_000_000_000 }\nclients = 4_000_000_000"), @r#"
        error: 4·10^9 nodes have 1.6·10^19 links between them
         --> mine.toml:5:9
          |
        5 | nodes = { min = 3, max = 4_000_000_000 }
          |         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ expected at most 10000 nodes

        error: 4·10^9 clients are too many
         --> mine.toml:6:11
          |
        6 | clients = 4_000_000_000
          |           ^^^^^^^^^^^^^ expected at most 100000
        "#);
    assert_snapshot!(error("[topology]\nregions = [{ name = \"east\", nodes = 4_000_000_000, clients = 1 }]"), @r#"
        error: 4·10^9 nodes have 1.6·10^19 links between them
         --> mine.toml:5:11
          |
        5 | regions = [{ name = "east", nodes = 4_000_000_000, clients = 1 }]
          |           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ expected at most 10000 nodes
        "#);
    assert_snapshot!(error("[workload.kv]\nrate = 4_000_000_000"), @"
    error: a run would have 8.8·10^10 operations
     --> mine.toml:5:8
      |
    5 | rate = 4_000_000_000
      |        ^^^^^^^^^^^^^ expected at most 10000000 in one run
    ");
    assert_snapshot!(error("[workload.kv]\n[phases]\nchaos = \"100000d\""), @"
    error: a run would have 8.6·10^11 operations
     --> mine.toml:4:11
      |
    4 | [workload.kv]
      |           ^^ expected at most 10000000 in one run
    ");
    assert_snapshot!(error("[phases]\nidle = \"200000d\"\nsettle = \"200000d\""), @"
    error: a run would take 1095 years of virtual time
     --> mine.toml:4:1
      |
    4 | [phases]
      | ^^^^^^^^ expected less than 400 years
    ");
    assert_snapshot!(error("[phases]\nchaos = \"1000000000000s\""), @r#"
        error: `1000000000000s` is longer than any run
         --> mine.toml:5:9
          |
        5 | chaos = "1000000000000s"
          |         ^^^^^^^^^^^^^^^^ expected less than 584 years, such as "30d"
        "#);
    let repeat = "[[fault]]\nat = \"2s\"\nrepeat = { every = \"1ns\", times = 4_000_000_000 }\ninject = { pause = { target = \"all\" } }";
    assert_snapshot!(error(repeat), @r#"
    error: a run would have 4·10^9 faults
     --> mine.toml:6:35
      |
    6 | repeat = { every = "1ns", times = 4_000_000_000 }
      |                                   ^^^^^^^^^^^^^ expected at most 100000 in one run
    "#);
    let surge = "[workload.kv]\n[[fault]]\nat = \"2s\"\ninject = { surge = { factor = 1000000 } }";
    assert_snapshot!(error(surge), @"
    error: a run would have 2.1·10^9 operations
     --> mine.toml:7:31
      |
    7 | inject = { surge = { factor = 1000000 } }
      |                               ^^^^^^^ expected at most 10000000 in one run
    ");
}

/// Each of the two faults is repeated 50,000 times.
#[test]
fn overlaps_of_often_repeated_faults_are_found_quickly() {
    let faults = |lasts: &str| {
        let fault = |at: &str| {
            format!(
                "[[fault]]\nat = \"{at}\"\nlasts = \"{lasts}\"\nrepeat = {{ every = \"100us\", times = 50_000 }}\n\
                 inject = {{ pause = {{ target = \"all\" }} }}\n"
            )
        };
        error(&(fault("2s") + &fault("2.00005s")))
    };
    assert_eq!(faults("50us"), "valid");
    assert!(faults("51us").contains("this pause overlaps with fault 1"));
}

/// An operation of a custom workload.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Ask;

impl std::fmt::Display for Ask {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ask")
    }
}

impl Operations for Ask {
    const WORKLOAD: &'static str = "custom";

    fn draw(_: &Workload, schedule: &mut Schedule<'_, Ask>) -> Result<(), Problem> {
        schedule.traffic(u32::MAX, |_, _| Ask);
        Ok(())
    }

    fn kind(&self) -> &'static str {
        "ask"
    }
}

/// Its rate is only known when a plan is drawn.
#[test]
fn a_custom_workload_that_is_too_large_has_no_plan() {
    let own = Scenario::named("giant/own").system("giant").workload(Workload::Custom(toml::Table::new()));
    let problem = plan::<Ask>(&own, Seed(0)).unwrap_err();
    assert_eq!(
        problem.to_string(),
        "workload: a run would have 9.4·10^10 operations; expected at most 10000000 in one run"
    );
}

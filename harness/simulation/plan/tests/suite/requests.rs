//! The operations that the workload `requests` draws.

use stormglass_core::op::request::RequestOp;
use stormglass_core::random::Seed;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Requests;

fn drawn(seed: u64) -> Plan {
    let scenario = Scenario::named("requests")
        .about("All requests are served.")
        .system("any")
        .workload(Requests { rate: 1_000, ..Requests::default() });
    stormglass_plan::plan::<RequestOp>(&scenario, Seed(seed)).unwrap()
}

#[test]
fn the_mean_time_and_the_shares_match_the_settings() {
    let operations = drawn(7).operations;
    let work: Vec<u64> = operations
        .iter()
        .filter_map(|planned| match planned.op.get() {
            RequestOp::Serve { work } => Some(work.as_nanos()),
            _ => None,
        })
        .collect();
    let mean = work.iter().sum::<u64>() / work.len() as u64;
    assert!((9_500_000..10_500_000).contains(&mean), "{mean}");
    assert!(work.iter().all(|&work| work <= 80_000_000 && work % 1_000 == 0));
    let managed = operations.iter().filter(|planned| planned.op.kind() == "manage").count();
    assert!((60..170).contains(&managed), "{managed} of {}", operations.len());
    let last = &operations[operations.len() - 5..];
    assert_eq!(last.iter().filter(|planned| planned.op.kind() == "tally").count(), 4);
}

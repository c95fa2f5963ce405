// From docs/reference/injection.md.

#[test]
fn example() {
    use stormglass::core::{random::Ratio, time::Duration};
    use stormglass::plan::fault::{Fault, Only};
    use stormglass::plan::scenario::{Scenario, TimedFault};

    let votes = Only::message("Vote", Fault::loss(Ratio::from_percent(50)));
    let scenario = Scenario::named("raft/votes").fault(TimedFault::at(Duration::from_secs(3)).inject(votes));
    let mut open = scenario.open().unwrap();
    open.params = "lease-reads = true".parse().unwrap();
    assert_eq!(Scenario::from(open).faults[0].inject.open().name(), "only");
}

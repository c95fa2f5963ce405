//! The planted bugs and monitors of a part come with it.

use stormglass::plan::scenario::{Expect, Scenario};
use stormglass::testing;
use stormglass_scenarios::{library, registry};

#[test]
fn the_monitors_of_raft_find_its_bugs_in_every_service() {
    let registry = registry();
    for name in ["lock/storm", "failover/storm", "replicated-commit/storm"] {
        let storm = library().load(name, &registry).unwrap_or_else(|error| panic!("{error}")).scenario;
        let bug = Some("raft/leader-counts-volatile-self".to_owned());
        let expect = Expect::ViolatedBy(vec!["committed-on-durable-quorum".to_owned()]);
        testing::check(&registry, &Scenario { bug, expect, ..storm });
    }
}

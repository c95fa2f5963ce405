//! Copies of the shipped servers, and blame from them.

use stormglass::Library;
use stormglass::core::random::{CausalId, Draws, Purpose};
use stormglass::prelude::*;
use stormglass_scenarios::registry;
use tempfile::tempdir;

use crate::installed::run;

const SERVERS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../systems-under-test/servers");
const SCENARIOS: [&str; 10] = [
    "etcd/storm",
    "zookeeper/storm",
    "consul/storm",
    "redis-sentinel/storm",
    "postgres/storm",
    "haproxy/storm",
    "nginx/storm",
    "keepalived/failover",
    "dns/failover",
    "stack/storm",
];

/// A run is replaced by its copy at random moments, and the original first continues for a while. `STORMGLASS_COPIES` sets the number of
/// copies of each server, and lets the runs reach their end.
#[test]
#[ignore = "downloads the servers: just servers-test"]
fn copies_of_every_server_continue_like_the_original() {
    let wanted = std::env::var("STORMGLASS_COPIES").ok().map(|count| count.parse().unwrap());
    for (seed, name) in (0..).map(Seed).zip(SCENARIOS) {
        run(&tempdir().unwrap(), &format!("unpack {name}"), 0);
        let case = Library::in_folder(SERVERS).load(name, &registry()).unwrap().case(&registry()).unwrap();
        let (plan, mut original) = case.start(seed).unwrap();
        let end =
            if wanted.is_some() { plan.timeline.end } else { plan.timeline.warm_up + Duration::from_secs(1) };
        let mut draws = Draws::new(CausalId::root(seed, Purpose::Node), Purpose::Node);
        let mut moments = Vec::from_iter((0..wanted.unwrap_or(2)).map(|_| draws.below(end.as_nanos())));
        moments.sort_unstable();
        // Most of a start happens in its first milliseconds.
        moments.insert(0, draws.below(moments[0].min(5_000_000)));
        original.run_until(Time::from_nanos(moments[0]));
        let mut copy = original.copy();
        original.run_until(end);
        for at in moments.into_iter().map(Time::from_nanos) {
            copy.run_until(at);
            let next = copy.copy();
            std::mem::replace(&mut copy, next).run_until(end.min(at + Duration::from_millis(100)));
        }
        copy.run_until(end);
        assert_eq!(copy.digest(), original.digest(), "{name}");
    }
}

#[test]
#[ignore = "downloads the servers: just servers-test"]
fn blame_names_the_fault_that_a_failure_needs() {
    let folder = tempdir().unwrap();
    for (name, seed, fault) in
        [("etcd/known-lost-write", 5, "crash"), ("redis-sentinel/bug-default-limits", 0, "isolate")]
    {
        run(&folder, &format!("unpack {name}"), 0);
        let page = run(&folder, &format!("blame {name} --seed {seed}"), 1);
        assert!(page.contains(&format!(" needed   {fault}")), "{page}");
    }
}

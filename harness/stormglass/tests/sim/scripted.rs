//! Tests without drawn faults.

use stormglass::plan::fault::{Fault, Hold, Release, Target};
use stormglass::plan::nemesis::Profile;
use stormglass::plan::scenario::TimedFault;
use stormglass::prelude::{Duration, Ratio};

use crate::{Sim, add_one};

/// Its client never repeats a request.
fn calm() -> Sim {
    let mut sim = Sim::new();
    sim.faults(Profile::Calm);
    sim.scenario(|it| it.seeds(20));
    let server = sim.node(add_one);
    sim.client(async move |cx, round| {
        cx.send(server, round);
        assert_eq!(cx.recv().await.1, round + 1);
    });
    sim
}

#[test]
fn a_calm_network_loses_and_repeats_nothing() {
    calm().run();
}

#[test]
fn a_fault_on_the_links_from_a_client_has_a_target() {
    let hold = Hold { rate: Ratio::ONE, until: Release::Lifted, from: Target::Clients(1), to: Target::All };
    let fault =
        TimedFault::at(Duration::from_secs(2)).lasts(Duration::from_secs(2)).inject(Fault::Hold(hold));
    let mut sim = calm();
    sim.scenario(move |it| stormglass::Scenario { nemesis: None, ..it }.fault(fault));
    sim.run();
}

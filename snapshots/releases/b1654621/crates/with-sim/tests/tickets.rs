//! The server of docs/guides/first-test.md with and without its journal. Both tests have a kept failure.

use std::collections::BTreeSet;

use stormglass::plan::nemesis::Profile;
use stormglass::{Journal, Sim};

#[derive(Debug)]
struct Issued(u64);

fn tickets(is_durable: bool) -> Sim<u64> {
    let mut sim = Sim::new();
    let server = sim.node(async move |cx| {
        let (mut journal, tickets) = Journal::<u64>::open(&cx, "tickets").await.unwrap();
        for ticket in tickets.last().map_or(1, |last| last + 1).. {
            let (from, _) = cx.recv().await;
            if is_durable {
                journal.append(&ticket).await;
            }
            cx.emit(Issued(ticket));
            cx.reply(from, ticket);
        }
    });
    sim.client(async move |cx, _round| _ = cx.call(server, 0).await);
    let mut issued = BTreeSet::new();
    sim.monitor("issued-once", move |node, &Issued(ticket)| assert!(issued.insert(ticket), "{node} issued {ticket} again"));
    sim
}

/// Its failure was kept before the server was durable.
#[test]
fn durable() {
    let mut sim = tickets(true);
    sim.scenario(|it| it.seeds(5));
    sim.run();
}

/// Its seeds have no faults.
#[test]
#[should_panic(expected = "VIOLATED")]
fn only_the_kept_plan_finds_the_bug() {
    let mut sim = tickets(false);
    sim.faults(Profile::Calm);
    sim.scenario(|it| it.seeds(1));
    sim.run();
}

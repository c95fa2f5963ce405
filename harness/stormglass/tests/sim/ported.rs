//! The steps and assertions of public tests of other simulators, on small systems of our own. `docs/decisions/scripts.md` compares their lengths.

mod raft;
mod consensus;
mod network;
mod recovery;

use stormglass::prelude::Duration;

use crate::script::ms;

type Sim = stormglass::Sim<Message>;
type Context = stormglass::sim::Context<Message>;
type Script = stormglass::sim::Script<Message>;

const SECOND: Duration = ms(1000);

/// All these tests use one type, so the kernel is compiled once for them.
#[derive(Clone, Debug, PartialEq)]
enum Message {
    Ping(u64),
    Pong(u64),
    Raft(raft::Message),
    Store(recovery::Message),
}

fn with_seeds(seeds: u64) -> Sim {
    let mut sim = Sim::new();
    sim.scenario(move |it| it.seeds(seeds));
    sim
}

fn random_span(cx: &Context, below: Duration) -> Duration {
    Duration::from_nanos(cx.rng(|rng| rng.below(below.as_nanos())))
}

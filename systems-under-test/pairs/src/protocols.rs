//! The protocols, each as a system with the judges.

use stormglass_consensus::raft::Raft;
use stormglass_core::history::History;
use stormglass_kit::{Protocol, Replicated, StateMachine};
use stormglass_paxos::multi_paxos::MultiPaxos;
use stormglass_replication::{active::Active, chain::Chain, passive::Passive};
use stormglass_subject::{AnySystem, SystemUnderTest};

use crate::judges::{LINEARIZABLE, SESSIONS_EXPIRE, linearizable, sessions_expire};
use crate::machine::{AnyAnswer, AnyCommand, AnyMachine, WithoutExpiry};

/// A row of the table.
pub struct Row {
    /// The folder of its storm.
    pub name: &'static str,
    /// A planted bug that the judge must find with each state machine, without the help of monitors.
    pub bug: &'static str,
}

/// The rows of the table.
pub const PROTOCOLS: &[Row] = &[
    Row { name: "raft", bug: "no-dedupe" },
    Row { name: "multi-paxos", bug: "own-log-only" },
    Row { name: "passive", bug: "ack-before-send" },
    Row { name: "active", bug: "own-log-wins" },
    Row { name: "chain", bug: "commit-before-tail" },
];

/// The systems that the storms name.
pub fn systems() -> Vec<AnySystem> {
    vec![
        system::<Raft<AnyMachine>>(|ret| *ret),
        system::<MultiPaxos<AnyMachine>>(|ret| *ret),
        system::<Passive<AnyMachine>>(|acknowledged| acknowledged.ret),
        system::<Active<AnyMachine>>(|ret| *ret),
        system::<Chain<AnyMachine>>(|ret| *ret),
        system::<Chain<WithoutExpiry>>(|ret| *ret),
    ]
}

impl Row {
    /// The names of the storm of a pair, and of the same storm with the planted bug.
    pub fn scenario_names(&self, machine: &str) -> [String; 2] {
        [format!("{}/{machine}", self.name), format!("{}/bug-with-{machine}", self.name)]
    }
}

/// A protocol with the judges. `answer` finds the answer of the state machine in what clients receive.
fn system<P: Protocol<Machine: StateMachine<Command = AnyCommand>, Settings: schemars::JsonSchema>>(
    answer: fn(&P::Ret) -> AnyAnswer,
) -> AnySystem {
    let answers =
        move |history: &History<AnyCommand, P::Ret>| history.map(|one| one.op, |one| one.outcome.map(answer));
    SystemUnderTest::<Replicated<P>>::unjudged()
        .judged_by(LINEARIZABLE, "clients see a single copy of the state machine", move |history| {
            linearizable(&answers(history))
        })
        .judged_by(SESSIONS_EXPIRE, "a leader ends the session of a silent client", move |history| {
            sessions_expire(&answers(history))
        })
        .described_by::<P::Settings>()
        .erased()
}

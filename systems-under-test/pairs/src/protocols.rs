//! The protocols, each as a system with the judges.

use std::sync::Arc;

use stormglass_consensus::raft::Raft;
use stormglass_core::history::History;
use stormglass_kit::{Protocol, Replicated};
use stormglass_paxos::multi_paxos::MultiPaxos;
use stormglass_replication::{active::Active, chain::Chain, passive::Passive};
use stormglass_subject::{AnySystem, SystemUnderTest};

use crate::judges::{LINEARIZABLE, SESSIONS_EXPIRE, linearizable, sessions_expire};
use crate::machine::{AnyAnswer, AnyCommand, AnyMachine};

/// A row of the table.
pub struct Row {
    /// The folder of its storm.
    pub name: &'static str,
    /// A planted bug that the judge must find with each state machine, without the help of monitors.
    pub bug: &'static str,
    /// Creates the system.
    pub system: fn() -> Arc<dyn AnySystem>,
}

/// The rows of the table.
pub const PROTOCOLS: &[Row] = &[
    Row { name: "raft", bug: "no-dedupe", system: || system::<Raft<_>>(|ret| *ret) },
    Row { name: "multi-paxos", bug: "own-log-only", system: || system::<MultiPaxos<_>>(|ret| *ret) },
    Row {
        name: "passive",
        bug: "ack-before-send",
        system: || system::<Passive<_>>(|acknowledged| acknowledged.ret),
    },
    Row { name: "active", bug: "own-log-wins", system: || system::<Active<_>>(|ret| *ret) },
    Row { name: "chain", bug: "dirty-read", system: || system::<Chain<_>>(|ret| *ret) },
];

impl Row {
    /// The names of the storm of a pair, and of the same storm with the planted bug.
    pub fn scenario_names(&self, machine: &str) -> [String; 2] {
        [format!("{}/{machine}", self.name), format!("{}/bug-with-{machine}", self.name)]
    }
}

/// A protocol with the judges. `answer` finds the answer of the state machine in what clients receive.
fn system<P: Protocol<Machine = AnyMachine>>(answer: fn(&P::Ret) -> AnyAnswer) -> Arc<dyn AnySystem> {
    let answers =
        move |history: &History<AnyCommand, P::Ret>| history.map(|one| one.op, |one| one.outcome.map(answer));
    SystemUnderTest::<Replicated<P>>::unjudged()
        .judged_by(LINEARIZABLE, "clients see a single copy of the state machine", move |history| {
            linearizable(&answers(history))
        })
        .judged_by(SESSIONS_EXPIRE, "a leader ends the session of a silent client", move |history| {
            sessions_expire(&answers(history))
        })
        .erased()
}

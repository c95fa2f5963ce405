//! Protocols of atomic commitment as systems under test.
//!
//! They are written to be read next to their papers.
//! All protocols implement the same bank (`bank`) and are checked against the same rules (`monitors` during the run, `judges`
//! on the histories of clients).
//!
//! # Design
//!
//! **Two-phase commit presumes abort.** Only older transactions wait for locks of younger ones (wait-die). Reads are prepared durably too, because a crash must not remove a read lock before
//! all participants have voted. Each request contains the incarnation of the coordinator that it is meant for.
//!
//! **Two-phase commit over groups logs the start of a transaction.** The coordinator commits the start of a transaction to its log before it prepares any shard. Its next leader therefore finds every open
//! transaction and finishes it, and a shard never has to ask for an outcome or presume one. The coordinator prepares conflicting transactions in
//! the order of its log, so there are no deadlocks.
//!
//! A node can run one Raft for the coordinator and one for a shard. Two shards therefore have no node in common, but the coordinator runs on
//! nodes that also hold a shard.
//!
//! **Three-phase commit has one implementation for both variants.** The textbook protocol and the quorum-based one differ only in which answers are enough for a coordinator. Coordinators have nothing on disk, so any
//! node can take over a transaction, and clients can ask any node.

pub mod bank;
pub mod two_phase_commit;
pub mod three_phase_commit;
pub mod replicated_commit;
mod journal;
mod monitors;
mod judges;
#[cfg(test)]
mod test_host;

use stormglass_consensus::raft::unused_when_embedded;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations};

use replicated_commit::ReplicatedCommit;
use three_phase_commit::ThreePhaseCommit;
use two_phase_commit::TwoPhaseCommit;

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    let migrations = unused_when_embedded(Migrations::new(), Some("raft."));
    vec![
        engines
            .add_to(judges::judged_as_bank::<TwoPhaseCommit>())
            .described_by::<two_phase_commit::Settings>()
            .erased(),
        engines
            .add_to(judges::judged_as_bank::<ThreePhaseCommit>())
            .described_by::<three_phase_commit::Settings>()
            .erased(),
        engines
            .add_to(
                judges::judged_as_bank::<ReplicatedCommit>()
                    .serving(|system, absence, _| system.serves_during(absence))
                    .with_migrations(migrations),
            )
            .described_by::<replicated_commit::Settings>()
            .erased(),
    ]
}

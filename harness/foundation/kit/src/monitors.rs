//! Monitors for any protocol that replicates a log.
//!
//! A protocol implements [`Monitored`], which translates its events to [`Claim`]s. The monitors check each claim against the claims of
//! the other nodes, and against the disks. So they find a missing sync without a crash, and a wrong state before a client reads it.
//!
//! | monitor | checks |
//! |---|---|
//! | [`EqualStates`] | [`Claim::Applied`], [`Claim::Tentative`] |
//! | [`EntriesOnDisks`] | [`Claim::Durable`] |
//! | [`PromisesOnDisk`] | [`Claim::Promised`] |
//! | [`ReplicasCatchUp`] | [`Monitored::applied`] at the end of a run |
//!
//! [`log_kept()`] compares a recovered log with the one before the crash. [`Restarts`] and [`Degradation`] help any system to check
//! that a node remembers its promises, and that it returns to normal after faults.

mod equal_states;
mod entries_on_disks;
mod promises_on_disk;
mod replicas_catch_up;
mod restarts;
mod log_kept;
mod degradation;

use std::fmt::Display;

use serde::Serialize;
use stormglass_core::prelude::*;

pub use degradation::{Degradation, intact_since};
pub use entries_on_disks::{DurableLogs, EntriesOnDisks};
pub use equal_states::EqualStates;
pub use log_kept::log_kept;
pub use promises_on_disk::PromisesOnDisk;
pub use replicas_catch_up::ReplicasCatchUp;
pub use restarts::Restarts;

use crate::{Embeds, Group, GroupView, Index, Part, PartMonitor};

/// A protocol that the monitors of this module can check. Its [`Log`](crate::Log) is in [`LOG_FILE`](crate::LOG_FILE).
pub trait Monitored: Part {
    /// What a node claims with this event.
    fn claim(event: &Self::Event) -> Option<Claim>;

    /// The term, view or epoch that a node would find on its disk after a power failure.
    fn promise_on_disk(node: NodeId, group: &dyn GroupView<Self>) -> u64;

    /// The same in the memory of this node. With `None`, it is not checked after a restart.
    fn promise_in_memory(&self) -> Option<u64> {
        None
    }

    /// The last entry that this node has applied; `None` if it has no state machine.
    fn applied(&self) -> Option<Index>;
}

/// What a node claims about its state or about disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Claim {
    /// The node has applied committed entries.
    Applied(StateAt),
    /// The node has applied entries that may still be replaced.
    Tentative(StateAt),
    /// The log is durable up to an entry.
    Durable {
        /// The entry.
        index: Index,
        /// The digest of the log up to this entry.
        log: u64,
        /// The disks that have it.
        on: Disks,
    },
    /// The node has told another node that it will never return to a term, view or epoch before this one.
    Promised(u64),
}

/// The state of a replica after an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct StateAt {
    /// The entry.
    pub index: Index,
    /// The digest of the log up to this entry.
    pub log: u64,
    /// The digest of the state.
    pub state: u64,
}

/// Some disks of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Disks {
    /// The disk of the node that makes the claim.
    Own,
    /// Any majority.
    Majority,
    /// All of these. Bit `i` stands for node `i` of [`GroupView::nodes`].
    Each(u64),
}

/// All monitors of this module, for one run. Without faults, a committed entry must reach all replicas within `lag`.
pub fn all<P: Monitored, S: Embeds<P>>(lag: Duration, group: &Group) -> Vec<Box<dyn Monitor<S>>> {
    vec![
        PartMonitor::<P>::lift(EqualStates::default(), group),
        PartMonitor::<P>::lift(EntriesOnDisks::default(), group),
        PartMonitor::<P>::lift(PromisesOnDisk, group),
        PartMonitor::<P>::lift(ReplicasCatchUp::within(lag), group),
    ]
}

/// A violation that concerns one subject, such as a node or an entry.
pub fn violation(check: &str, at: Time, subject: impl Display, summary: String) -> Verdict {
    violated(check, at, subject.to_string(), summary, Vec::new())
}

/// The same with lines of evidence.
pub fn violated(check: &str, at: Time, subject: String, summary: String, evidence: Vec<String>) -> Verdict {
    Verdict::Violated(Violation {
        subject: Some(subject),
        at: Some(at),
        evidence,
        ..Violation::new(check, summary)
    })
}

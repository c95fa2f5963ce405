//! Two-phase commit with presumed abort. It implements a bank whose accounts are distributed over the participants.
//!
//! Sources: Gray, *Notes on Data Base Operating Systems* (1978), for the protocol; Mohan, Lindsay and Obermarck,
//! *Transaction Management in the R\* Distributed Database Management System* (ACM TODS 11(4), 1986), section 3, for
//! presumed abort; Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in Database Systems* (1987),
//! chapter 7, for AC1 to AC5 and the termination protocol of uncertain participants.
//!
//! **Promise.** A transaction commits at all of its participants or at none (AC1 to AC5). Transactions are strictly
//! serializable, and clients receive the decision that was made. So transfers neither create nor destroy money.
//!
//! **Assumptions.** Nodes crash and restart with their disks. Disks keep what they have synced. Messages are lost,
//! duplicated, delayed and reordered. Clocks may be arbitrarily wrong. Nothing is replicated: a destroyed disk loses
//! money, and a transaction waits as long as its coordinator is down. This is a known limit of two-phase commit, not a
//! defect.
//!
//! ```text
//!  client            coordinator                         participants
//!    │── Request ────────▶│                                    │
//!    │                    │── Prepare(work) ──────────────────▶│  lock, do the work
//!    │                    │                                    │▓ Prepared
//!    │                    │◀──────────────────────── Voted yes ┤─┐
//!    │                    │▓ Commit  ← the transaction happens │ │ uncertain: Inquire, and wait
//!    │◀── Committed ──────│── Outcome commit ─────────────────▶│◀┘
//!    │                    │                                    │▓ Done; unlock
//!    │                    │◀──────────────────── Acknowledged ─┤
//!    │                    │  End (not awaited)                 │
//!
//!    ▓ on disk before anything below it is sent
//!
//!    no vote for a while:   send Prepare again to participants that have not voted.
//!    any no, or a timeout:  reply, send Outcome abort once, forget; nothing is written.
//!    an inquiry about a transaction that is neither running nor committed:  Outcome abort.
//! ```
//!
//! | part of the protocol | where |
//! |---|---|
//! | phases, presumption, recovery | `coordinator` |
//! | votes, locks, inquiries | `participant` |
//! | accounts, locks, clients | `bank`, shared with other protocols |
//! | records on disk | `record` |
//! | repeated requests | `client`, `session` |
//! | planted bugs | `bugs` |
//! | AC1 to AC5, checked during the run | `monitors`, shared with other protocols |
//!
//! Lock conflicts follow wait-die: a transaction that needs a lock of an older one votes no, and its client retries; a
//! transaction that needs a lock of a younger one waits. An operation keeps its age across attempts, so there are no
//! deadlocks and no starvation. Journals are never truncated.

mod system;
mod settings;
mod types;
mod message;
mod event;
mod node;
mod coordinator;
mod participant;
mod session;
mod client;
mod record;
mod bugs;
mod conditions;
mod monitors;
#[cfg(test)]
mod tests;

pub use bugs::CommitBug;
pub use client::ClientSession;
pub use event::Event;
pub use message::Message;
pub use node::CommitNode;
pub use settings::Settings;
pub use system::TwoPhaseCommit;
pub use types::{Sequence, TxnId};

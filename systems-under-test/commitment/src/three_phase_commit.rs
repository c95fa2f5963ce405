//! Three-phase commit: two-phase commit with a phase in between, so that no transaction waits for a failed coordinator.
//! It implements the same bank as two-phase commit.
//!
//! Sources: Skeen, *Nonblocking Commit Protocols* (SIGMOD 1981), for the protocol and the textbook variant; Bernstein,
//! Hadzilacos and Goodman, *Concurrency Control and Recovery in Database Systems* (1987), section 7.5, for its
//! termination protocol; Skeen, *A Quorum-Based Commit Protocol* (Berkeley Workshop 1982) and Keidar and Dolev,
//! *Increasing the Resilience of Distributed and Replicated Database Systems* (JCSS 57(3), 1998), "E3PC", for the quorum
//! variant.
//!
//! **Promise.** A transaction commits at all of its participants or at none (AC1 to AC5). Transactions are strictly
//! serializable. While the coordinator is down, the sites decide without it, and other nodes serve the clients.
//!
//! **Assumptions.** Nodes crash and restart with their disks. Disks keep what they have synced. The setting `variant`
//! says what else can happen:
//!
//! - `quorum`: messages are lost, duplicated, delayed and reordered, and clocks may be arbitrarily wrong. Any majority of
//!   the nodes can decide. Without a connected majority, transactions wait.
//! - `textbook`: the network is synchronous. A site that does not answer within the timeout has crashed. The sites that
//!   are up decide, even if only one is left. If they are only cut off from each other, both sides decide, and the
//!   decisions can differ. This is a known limit of the protocol, not a defect: see the scenario `textbook-partition`.
//!
//! Accounts are not replicated: a transaction commits only while all of its participants are up.
//!
//! ```text
//!  client            coordinator                            sites
//!    │── Request ────────▶│                                   │
//!    │                    │── Prepare ───────────────────────▶│  participants lock, do the work
//!    │                    │                                   │▓ VotedYes        w: waiting
//!    │                    │◀─────────────────────── Voted yes ┤
//!    │                    │── PreDecide commit ──────────────▶│
//!    │                    │                                   │▓ Ready           pc: ready to commit
//!    │                    │◀─────────────────────────── State ┤
//!    │◀── Completed ──────│── Decide commit ─────────────────▶│
//!    │                    │                                   │▓ Decided; unlock c: committed
//!
//!    ▓ on disk before anything below it is sent
//!
//!    any no:  Decide abort.
//!    silence: a participant becomes the backup coordinator.
//!
//!                     backup coordinator
//!                         ▓ Elected
//!                         │── Elected ───────────────────────▶│▓ Elected         ignores earlier coordinators
//!                         │◀─────────────────────────── State ┤
//!                         │   a site has decided: Decide the same
//!                         │   otherwise:          PreDecide what was proposed last, or abort; then as above
//! ```
//!
//! The coordinator has nothing on disk. Once enough sites are ready for a decision, every later coordinator finds that
//! at one of them. This is why the phase in between is there: no site commits while another one may still abort.
//!
//! | part of the protocol | where |
//! |---|---|
//! | phases 1 to 3, backup coordinator | `coordinator` |
//! | votes, states, timeouts | `site` |
//! | whose answers are enough, and what follows from them | `termination` |
//! | choice of a coordinator | `client` |
//! | records on disk | `record` |
//! | accounts, locks, clients | `bank`, shared with other protocols |
//! | planted bugs | `bugs` |
//! | AC1 to AC5, checked during the run | `monitors`, shared with other protocols |
//!
//! Names of the papers: `Last_Elected` is `Report::elected`, `Last_Attempt` is in `SiteState::Ready`, and the rule
//! "Is_Max_Attempt_Committable" is `Sites::proposal`. Skeen's backup coordinator first moves all sites to its own state:
//! if nothing was proposed, that is PREABORT here. In the textbook variant, the numbers of elections matter only after a
//! crash of all sites.

mod system;
mod settings;
mod types;
mod message;
mod event;
mod node;
mod coordinator;
mod site;
mod termination;
mod client;
mod record;
mod bugs;
mod conditions;
mod monitors;
#[cfg(test)]
mod tests;

pub use bugs::ThreePhaseBug;
pub use client::ClientRequests;
pub use event::Event;
pub use message::Message;
pub use node::BankNode;
pub use settings::{Settings, Variant};
pub use system::ThreePhaseCommit;
pub use types::{Election, Report, SiteState, Transaction, TxnId};

/// What a node or a client can do in one step.
type Cx<'a> = stormglass_core::context::Context<'a, ThreePhaseCommit>;

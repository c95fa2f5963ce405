//! Every state machine on every replication protocol. Without the feature `pairs` this crate is empty.
//!
//! | what | where |
//! |---|---|
//! | the state machine that contains all others | `machine` |
//! | the columns of the table: commands for each state machine | `workload` |
//! | its rows: protocols and their storms | `protocols`, and the folder `storms` |
//! | the checks of histories, in addition to the monitors of each protocol | `judges` |
//!
//! The library must not use the crate `stormglass`: it would call the unoptimised copies of generic functions in the command line.
//!
//! `docs/reference/systems/replication.md` has the results, and the recipes that compile this code.
//!
//! A new protocol needs two lines in `protocols.rs` and a file in `storms`.
//!
//! # Design
//!
//! **The table of pairs is built on request.** A protocol is compiled again for each state machine. The table therefore uses one state machine that contains the key-value store, the lock
//! table, the directory and the ledger, and is compiled only with the feature `pairs`.
//!
//! Each answer of this state machine includes the number of writes before it. That fixes the order of the answered operations, so the judge of
//! linearizability can decide every history without a search budget.
#![cfg(feature = "pairs")]

mod machine;
mod workload;
mod protocols;
mod judges;

pub use judges::LINEARIZABLE;
pub use protocols::{PROTOCOLS, Row, systems};
pub use workload::{MACHINES, MachineWorkload};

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
#![cfg(feature = "pairs")]

mod machine;
mod workload;
mod protocols;
mod judges;

pub use judges::LINEARIZABLE;
pub use protocols::{PROTOCOLS, Row, systems};
pub use workload::{MACHINES, MachineWorkload};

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
//! # Results
//!
//! ```sh
//! just pairs 20000
//! just pair replay chain/ledger --seed 7
//! ```
//!
//! Each cell shows how many seeds ran, violated a check, and stayed undecided. In brackets is the number of seeds until the judge found the planted bug.
//!
//! | protocol | planted bug | key-value | lock-table | directory | ledger |
//! |---|---|---|---|---|---|
//! | raft | `no-dedupe` | 20000 / 0 / 0 (1) | 20000 / 0 / 0 (1) | 20000 / 0 / 0 (1) | 20000 / 0 / 0 (1) |
//! | multi-paxos | `own-log-only` | 20000 / 0 / 0 (42) | 20000 / 0 / 0 (142) | 20000 / 0 / 0 (43) | 20000 / 0 / 0 (42) |
//! | passive | `ack-before-send` | 20000 / 0 / 0 (4) | 20000 / 0 / 0 (4) | 20000 / 0 / 0 (4) | 20000 / 0 / 0 (4) |
//! | active | `own-log-wins` | 20000 / 0 / 0 (21) | 20000 / 0 / 0 (21) | 20000 / 0 / 0 (21) | 20000 / 0 / 0 (21) |
//! | chain | `commit-before-tail` | 20000 / 0 / 0 (3) | 20000 / 0 / 0 (158) | 20000 / 0 / 0 (17) | 20000 / 0 / 0 (1) |
//!
//! A storm is short: it has three replicas, about 70 operations and 19 faults. The monitors of the protocol watch it. A judge replays the
//! history on a single copy of the state machine, and another one checks that leaders end silent sessions. The planted bug must be found from the history
//! alone. The shipped systems have longer storms, in clusters of many sizes.
//!
//! Only these recipes compile the code. A new protocol needs two lines in `protocols.rs` and a file in `storms`.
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

//! One server that keeps any state machine in a write-ahead log with checkpoints, and recovers by itself.
//!
//! ```text
//! client          server                   disk
//!   │── command ───▶│── append, sync ───────▶│ wal
//!   │               │── overwrite, sync ────▶│ commit-mark      the index of the last entry
//!   │◀── answer ────│
//!                   │── write, sync ────────▶│ checkpoint.new   when the log is long: state, sessions and index
//!                   │── rename, sync names ─▶│ checkpoint
//!                   │── truncate, sync ─────▶│ wal
//! ```
//!
//! **Promises.** After a crash, the state is the result of all acknowledged commands, and perhaps of some that were in progress. Each
//! takes effect once. Recovery can be interrupted any number of times and has the same result. It needs no free space. It removes a torn
//! tail of the log. If committed data is corrupt, even the last entry, the server stops instead of continuing without it.
//!
//! **Assumptions.** A successful sync has put the data in the right place, and the disk is not lost: for these faults there are
//! [volumes](crate::volume). No write needs to be atomic. The first node is the server; other nodes are idle.
//!
//! Sources: Gray and Reuter, *Transaction Processing* (1993), chapters 9 to 11; Pillai et al., *All File Systems Are Not Created Equal*
//! (OSDI 2014), for the order of syncs; Alagappan et al., *Protocol-Aware Recovery for Consensus-Based Storage* (FAST 2018), whose persist
//! record is the commit mark; Rebello et al., *Can Applications Recover from fsync Failures?* (ATC 2020).
//!
//! Not included: fuzzy checkpoints. Writes wait during a checkpoint, and reads do not.
//!
//! # Scenarios
//!
//! The system `checkpoint` runs the key-value store in this way.
//!
//! | scenario | promise | check |
//! |---|---|---|
//! | `power-loss` | writes may tear at any byte | `recovered-state`, `recovers` |
//! | `crashes-in-recovery` | an interrupted recovery has the same result | `recovery-idempotent` |
//! | `bit-rot` | committed entries are never cut off silently | `recovered-state` |
//! | `failed-syncs` | data is written again after a failed sync | `recovered-state`, `recovers` |
//! | `full-disk` | recovery needs no free space | `restart-time` |

mod system;
mod server;
mod store;
mod recovery;
mod monitors;
mod conditions;
mod bugs;

pub use bugs::CheckpointBug;
pub use server::Server;
pub use system::{Checkpointed, Event, Message, Settings, Timer};

type Setup = stormglass_kit::Setup<Settings, CheckpointBug>;

//! A node with an embedded storage engine: redb or sequential-storage. `[params]` chooses the engine and its version.
//!
//! **Promise.** The engine holds exactly what its last acknowledged commit left, or what a later, interrupted commit would have left. It
//! returns an error only after the disk has.
//! **Assumptions.** Syncs do not lie, and durable bytes do not change.
//!
//! ```text
//! client ── commit, scan, compact, reopen ──▶ server ── blocking calls ──▶ engine ──▶ file
//!                                               └── begun, committed, found, failed ──▶ monitors
//! ```

mod engine;
mod flash;
mod monitors;
mod operation;
mod processes;
mod redb;
mod sequential_storage;
mod system;

pub use system::system;

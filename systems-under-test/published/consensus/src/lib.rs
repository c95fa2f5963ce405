//! A key-value store on a published consensus library. `[params]` chooses the library and its version.
//!
//! **Promise.** All nodes decide the same sequence of entries, and clients see a single copy.
//! **Assumptions.** Synced data is never lost. Messages are not corrupted.
//!
//! ```text
//! client ── request ──▶ server ── inputs ──▶ library
//!                       server ◀── changes of the store, packets, decided entries
//!                       server: syncs the changes; only then sends, applies, and takes the next inputs
//! ```
//!
//! A library may name packets that need not wait for the sync. With `features.async-writes`, inputs do not wait either.
//!
//! To add a library, implement `replica::Replica` and list its versions in `system`.

mod client;
mod entry;
mod features;
mod monitors;
mod omnipaxos;
mod operator;
mod raft;
mod raftbare;
mod reads;
mod replica;
mod server;
mod sessions;
mod store;
mod system;

pub use system::system;

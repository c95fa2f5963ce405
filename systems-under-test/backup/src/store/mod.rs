//! An object store like Amazon S3. One node is the bucket of one location.
//!
//! ```text
//! client                                    store
//!   │── put k, if its tag is 7 ──────────────▶│  adds version 2, syncs
//!   │◀────────────────────── internal error ──│  applied, but reported as failed
//!   │── put k, if its tag is 7 ──────────────▶│
//!   │◀───────────────── precondition failed ──│  by the client's own write?
//!   │── get k, version 2 ────────────────────▶│
//!   │◀─────────────────────────────── object ─│  yes
//! ```
//!
//! **Promises.** Reads and writes of an object are linearizable, and a response shows only what is durable. A write checks its condition
//! atomically, and compares only the content. A multipart upload appears whole or not at all. All versions of an object stay readable until it is deleted. Listings are
//! sorted, come in pages, and are at most `listing-lag` old.
//!
//! **Not promised.** A request can be slow, throttled, truncated or executed twice, and an error does not mean that it had no effect.
//! [`StoreSettings`] sets how often. A conditional write can conflict with a concurrent change even if its condition holds. While its region is down, a store does not respond.
//!
//! **Assumptions.** The disk keeps what it has synced: it stands for the replication inside a real store. Its journal is never compacted.
//!
//! Source: the Amazon S3 User Guide, on consistency, conditional requests, multipart uploads and versioning.

mod request;
mod settings;
mod bucket;
mod server;
mod connection;
mod system;
mod client;
pub(crate) mod conditions;
mod bugs;

pub use bugs::StoreBug;
pub use client::ObjectClient;
pub use connection::StoreConnection;
pub use request::{Body, Condition, Object, Request, Response, Tag};
pub use server::ObjectStore;
pub use settings::StoreSettings;
pub use system::{ObjectStores, SystemTimer};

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
//!
//! # The system `object-store`
//!
//! It tests the store alone. Its clients build registers from conditional writes, multipart uploads, versions and listings, and
//! their history must be linearizable. These settings make a store unreliable. In `backup` they are in `[params.store]`.
//!
//! | setting | effect |
//! |---|---|
//! | `slow`, `slow-for` | a share of requests waits, perhaps until the client has sent them again |
//! | `failed` | a share of requests fails without an effect |
//! | `ambiguous` | a share of requests is applied and reported as failed; a conditional retry then conflicts with itself |
//! | `truncated` | a share of objects and parts arrives without its end |
//! | `listing-lag` | listings omit new objects and show deleted ones |
//! | `requests-per-second` | further requests are throttled |
//!
//! The fault `region-outage` takes a store down.
//!
//! Conditional writes follow Amazon S3:
//!
//! | case | response | what a client must do |
//! |---|---|---|
//! | The object has changed from A to B and back to A. | `If-Match` with the old tag succeeds, because an ETag depends only on the content. | Make each content unique, as the manifest does with its sequence number. |
//! | `If-Match` finds no object. | 404, `NotFound` | Read the object again. |
//! | Another change of the object overlaps the write, or the object is deleted during a multipart upload. | The write may fail with 409, even if its condition holds. | Write again. A multipart upload must begin again with its first part. |
//!
//! `StoreConnection` repeats a write after 409, and reports the 404 as `PreconditionFailed`. The model differs from S3 in these points:
//!
//! - 409 and 503 are both the response `SlowDown`. The limit of requests applies to the whole bucket, not to each prefix.
//! - The ETag is a CRC-32C of the content, also after a multipart upload. In S3 it then depends on the parts.
//! - Version ids count from 1. A deletion removes all versions, and leaves no delete marker.
//! - Parts have no minimum size, the client chooses the id of an upload, and only 32 uploads can be unfinished.
//! - Listings in S3 never lag. `listing-lag` models other stores.
//! - There are no copies, ranges, conditional reads or conditional deletions.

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

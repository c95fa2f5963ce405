//! An object store like Amazon S3. One node is the bucket of one location.
//!
//! `docs/reference/systems/object-store.md` describes how it works, and what it promises.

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

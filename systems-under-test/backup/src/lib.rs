//! An object store, and backup and restore on top of it, as systems under test.
//!
//! | module | contains |
//! |---|---|
//! | [`store`] | the part [`ObjectStore`], its client, and the system `object-store` |
//! | [`archive`] | the parts [`Writer`] and [`Restorer`], which back up any state machine |
//! | [`service`] | the system `backup`: a key-value service that survives the loss of its region |
//!
//! The parts share [`Message`], [`Timer`] and [`Event`]. A system implements `Embeds<ObjectStore>` once, and passes each message and timer to
//! all parts of the node. Each part ignores what is not its own.
//!
//! # Backups of your own state machine
//!
//! Implement `Embeds<ObjectStore>`, and add `stormglass_backup::monitors`.
//!
//! | part | the host |
//! |---|---|
//! | `ObjectStore` | runs one in each location |
//! | `Writer` | starts one per location on its leader, with an epoch that grows; records applied commands, and offers a snapshot with each timer |
//! | `Restorer` | starts one for the latest state or a point in time, or lets it run regular drills |
//!
//! `service/primary.rs` and `server.rs` are an example.
//!
//! A backup consists of a *base*, which is a snapshot, and *increments* with the commands after it. Its *manifest* is the object that lists them.

mod host;
pub mod store;
pub mod archive;
pub mod service;
mod conditions;
mod bugs;

pub use archive::{BackupSettings, Point, Restored, Restorer, Saved, State, Target, Writer, monitors};
pub use bugs::BackupBug;
pub use conditions::conditions;
pub use host::{Event, Host, Job, Message, Timer};
pub use store::{ObjectStore, StoreBug, StoreSettings};

use stormglass_subject::{AddEngines, AnySystem, KernelOnly, linearizable_kv};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![
        engines.add_to(linearizable_kv::<store::ObjectStores>()).described_by::<StoreSettings>().erased(),
        engines.add_to(service::subject()).described_by::<service::Settings>().erased(),
    ]
}

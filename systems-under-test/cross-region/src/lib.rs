//! A key-value store that is replicated synchronously inside each region, and from region to region by a stream of records.
//!
//! ```text
//! client           region 0 (Raft)              region 1 (Raft)
//!   │── write ─────────▶│ commits record 7            │
//!   │◀─ asynchronous ───│── ship 7 ──────────────────▶│ commits record 7
//!   │◀── synchronous ───│◀───────────────── cursor 7 ─│
//! ```
//!
//! **Promises.**
//!
//! | [`Mode`] | writes | after the loss of a region |
//! |---|---|---|
//! | synchronous | in the primary region; linearizable | nothing is lost |
//! | asynchronous | in the primary region; linearizable until a failover | at most `rpo-writes` writes are lost, acknowledged within `rpo` |
//! | active–active | in every region; a [`ConflictRule`] decides | its latest writes are missing until it returns, and lost if its disks are |
//!
//! Each epoch has one primary region. A switchover loses nothing. All regions converge when faults have ended.
//!
//! **Assumptions.** A controller makes at most one [`Appointment`] for each epoch. Disks keep what they have synced, unless
//! one whole region loses them. `rpo` is measured by
//! the monotonic clock of the primary's leader; `rpo-writes` needs no clock. A [`Takeover::Forced`] gives up both bounds.
//!
//! Sources: Junqueira et al., *Zab* (DSN 2011), for the takeover; Kafka's KIP-101 for truncation by epochs; Amazon Aurora's managed RPO
//! for a primary that stops when it is too far ahead; Couchbase XDCR for the conflict rules.
//!
//! [`Store`] is a part that any system can embed, with its [`monitors()`]. [`CrossRegion`] adds clients and a small controller.
//!
//! Not included: deletes, and trimming of streams. A region keeps all records, and rewinds by executing them again.

mod regions;
mod settings;
mod stream;
mod command;
mod state;
mod transfer;
mod message;
mod event;
mod gateway;
mod store;
mod conditions;
mod bugs;
mod image;
mod monitors;
mod promises;
mod system;
mod compat;

pub use bugs::CrossRegionBug;
pub use command::RegionCommand;
pub use compat::EachRegion;
pub use conditions::conditions;
pub use event::{Acknowledgement, StoreEvent};
pub use image::{Image, Imager};
pub use message::{Refusal, Shipment, Status, StoreMessage, StoreTimer};
#[doc(hidden)]
pub use monitors::CopyAge;
pub use monitors::{monitors, monitors_with_detection};
pub use regions::{Appointment, Epoch, Region, Regions, Takeover};
pub use settings::{ConflictRule, Mode, StoreSettings, StoreSetup};
pub use state::RegionState;
pub use store::{RegionRaft, Store};
pub use stream::{Lineage, Record, RecordId, Request};
pub use system::{CrossRegion, Settings};

// `embed_raft!` uses them.
#[doc(hidden)]
pub use stormglass_kit::{Embeds, Part};

use std::sync::Arc;

use stormglass_consensus::raft::unused_when_embedded;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<Arc<dyn AnySystem>> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<Arc<dyn AnySystem>> {
    let migrations = unused_when_embedded(Migrations::new(), Some("store.raft."));
    vec![engines.add_to(system::subject().with_migrations(migrations)).described_by::<Settings>().erased()]
}

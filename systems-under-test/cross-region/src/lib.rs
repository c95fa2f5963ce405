//! A key-value store that is replicated synchronously inside each region, and from region to region by a stream of records.
//!
//! `docs/reference/systems/cross-region.md` describes how it works, and what it promises.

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

pub use bugs::CrossRegionBug;
pub use command::RegionCommand;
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

use stormglass_consensus::raft::unused_when_embedded;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    let migrations = unused_when_embedded(Migrations::new(), Some("store.raft."));
    vec![engines.add_to(system::subject().with_migrations(migrations)).described_by::<Settings>().erased()]
}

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
//! one whole region loses them. That region counts as down until it has reached all others. `rpo` is measured by
//! the monotonic clock of the primary's leader; `rpo-writes` needs no clock. A [`Takeover::Forced`] gives up both bounds.
//! A node without data takes the first term of its Raft from its monotonic clock, which must continue across a wipe.
//!
//! Sources: Junqueira et al., *Zab* (DSN 2011), for the takeover; Kafka's KIP-101 for truncation by epochs; Amazon Aurora's managed RPO
//! for a primary that stops when it is too far ahead; Couchbase XDCR for the conflict rules.
//!
//! [`Store`] is a part that any system can embed, with its [`monitors()`]. [`CrossRegion`] adds clients and a small controller.
//!
//! With `store.raft.snapshot-after`, streams drop the records that all regions have. A region that has lost its disks then gets what these records have done.
//! A region rewinds by executing its remaining records again. Clients cannot delete keys.
//!
//! # Lose a region
//!
//! ```sh
//! stormglass replay cross-region/region-loss --seed 1
//! ```
//!
//! Each region of the `[topology]` runs a Raft group, and ships its committed records to the others. In this drill the primary region is cut off and goes
//! down. The next one takes over, and hands back later. The report shows these figures:
//!
//! | figure | meaning | check |
//! |---|---|---|
//! | RPO | the time from the first to the last acknowledged write that a failover lost | `loss-within-rpo` |
//! | lost writes | their number, and the fault that caused the loss (of several faults, the likeliest) | `loss-within-rpo` |
//! | RTO | the time from a fault until each client that is not cut off is served again | `within-rto` |
//! | lag, longest lag | the time from the commit of a record in one region to its commit in another, within one epoch | `regions-converge` |
//!
//! `[params.store]` chooses what a region's loss costs:
//!
//! | setting | a write waits for | the loss of one of three regions costs |
//! |---|---|---|
//! | `mode = "synchronous"` | a majority of regions | a failover |
//! | `mode = "asynchronous"` | its own region, unless that is `rpo` or `rpo-writes` ahead of a majority | a failover, and writes within these bounds |
//! | `mode = "active-active"` | its own region | the writes that the others lack, even if they return with it |
//!
//! One of two regions is no majority, so it stops serving. With `force-failover = true` it continues alone, and loss has no bound: see
//! `cross-region/two-regions`. Between active regions, `conflict-rule` is `last-writer-wins` or `most-updates-win`.
//!
//! The RTO holds while a majority of regions has a majority of its nodes, with up to 5 % of lost messages and one heartbeat of Raft of added delay. With
//! `force-failover` or active regions, one region is enough. An asynchronous store is linearizable apart from the answers that a failover takes back:
//! those from a state that it lost, and those of the primary that it replaced.
//!
//! The store is a part. Another system embeds `stormglass_cross_region::Store` with its monitors, and orders failovers with `Appoint`
//! messages. `system.rs` is an example.
//!
//! # Predict the latency
//!
//! ```sh
//! stormglass replay formulas/latency --seed 1
//! ```
//!
//! Total latency = copy + consensus + balance. The prediction uses only the latencies of the topology and the time of a sync. It ignores queues and
//! processing, so it appears only for one client and fixed times. A sweep of thousands of seeds is precise enough to show this small difference.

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

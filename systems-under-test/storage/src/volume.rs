//! Mirrored (RAID-1) and parity (RAID-5) volumes with checksums, scrubbing and rebuild. [`OnVolume`] puts one below each node of any
//! system, which needs no change for this.
//!
//! ```text
//! system             volume                          drive 0   drive 1   drive 2
//!   │── write ────────▶│  in memory                     │         │         │
//!   │── sync ─────────▶│── each changed block ───────▶ data      data     parity
//!   │                  │── superblock ───────────────▶ data     parity     data
//!   │                  │── sync ───────────────────────▶│────────▶│────────▶│
//!   │◀── synced ───────│◀── all drives have synced ─────│─────────│─────────│
//!                      │── scrub: read, verify, repair ▶│────────▶│────────▶│
//! ```
//!
//! Each stripe has two slots on every drive, and a commit writes the slot that is not in use. So a crash never leaves the only version
//! of a stripe half written: there is no write hole. The superblock tells whether all stripes of its commit have arrived.
//!
//! **Promises.** Synced data survives any crash, together with any damage to one drive: flipped bits, lost and misdirected writes, or its
//! replacement by a blank one. The next scrub or restart repairs the damage, and then the volume survives the loss of another drive.
//!
//! **Assumptions.** One drive is damaged at a time: see [`open_drive`](stormglass_core::context::DiskHandle::open_drive). Errors of reads,
//! writes and syncs end, so the volume retries them. File names have at most 200 bytes. If all drives are blank, the volume is new.
//!
//! Sources: Patterson, Gibson and Katz, *A Case for Redundant Arrays of Inexpensive Disks* (SIGMOD 1988); Krioukov et al., *Parity Lost
//! and Parity Regained* (FAST 2008), for checksums with address and version; Bonwick et al., *The Zettabyte File System* (2003), for
//! commits that overwrite nothing.
//!
//! Not included: double parity, and a rebuild while the node serves. A commit is atomic and covers all files, so a volume hides
//! torn writes and some missing syncs from the system. Test a system on a bare disk too.

mod system;
mod settings;
mod node;
mod controller;
mod array;
mod layout;
mod files;
mod monitors;
mod inner_monitor;
mod conditions;
mod bugs;
#[cfg(test)]
mod tests;

pub use bugs::VolumeBug;
pub use controller::VolumeEvent;
pub use node::{VolumeClient, VolumeNode};
pub use settings::{Forecast, Level, Settings};
pub use system::{Event, OnVolume, Timer};

type Setup = stormglass_kit::Setup<Settings, VolumeBug>;

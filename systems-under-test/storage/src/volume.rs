//! Mirrored (RAID-1) and parity (RAID-5) volumes with checksums, scrubbing and rebuild. [`OnVolume`] puts one below each node of any
//! system, which needs no change for this.
//!
//! `docs/reference/systems/volumes.md` describes how it works, and what it promises.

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

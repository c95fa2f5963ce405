//! Hazards: the classes of conditions that a failure can need, and that a system can promise to survive.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A class of conditions that a failure can need, and that a system can promise to survive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Hazard {
    /// Killed, paused and slow processes, slow disks, and all faults of networks, clocks and clients. Every promise includes them.
    EverydayFaults,
    /// Crashes that lose unsynced writes, on a disk that writes whole sectors and has the guarantees of ext4.
    PowerLoss,
    /// Failed reads and syncs, a full disk, and a disk that damages or loses synced data.
    DiskErrors,
    /// A power loss on a disk that tears sectors, or whose file system guarantees only what POSIX does. It includes `power-loss`.
    HarshDisk,
}

impl fmt::Display for Hazard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Hazard::EverydayFaults => "everyday faults",
            Hazard::PowerLoss => "a power loss",
            Hazard::DiskErrors => "disk errors",
            Hazard::HarshDisk => "a disk that is harsher than ext4",
        })
    }
}

//! Profiles: named sets of kinds of faults.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::kind::{Family, Kind};

/// A named set of kinds of faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// No faults.
    Calm,
    /// Messages are lost, delayed, duplicated or held back, and nodes are cut off.
    Network,
    /// Nodes crash, pause and slow down.
    Process,
    /// Disks are slow or full, fail, lose data or corrupt it. Crashes make lost data visible.
    Disk,
    /// Clocks jump, drift, stop or are wrong, and nodes are paused or cut off.
    Clock,
    /// Regions and zones go down or are cut off, and nodes are partitioned.
    Region,
    /// Gray failures: all parts run, but slowly or unreliably.
    Gray,
    /// All kinds except those of a platform, which `faults` must name. Profiles draw `corrupt` only with `wire = true`, and only for systems whose messages have checksums.
    #[default]
    Everything,
}

impl Profile {
    /// Every profile.
    pub const ALL: [Profile; 8] = [
        Profile::Calm,
        Profile::Network,
        Profile::Process,
        Profile::Disk,
        Profile::Clock,
        Profile::Region,
        Profile::Gray,
        Profile::Everything,
    ];

    /// The kinds of the profile, ordered by number.
    pub fn kinds(self) -> impl Iterator<Item = Kind> {
        Kind::ALL.iter().copied().filter(move |&kind| self.has(kind))
    }

    fn has(self, kind: Kind) -> bool {
        let family = kind.family();
        match self {
            _ if kind.is_of_platform() => false,
            Profile::Calm => false,
            Profile::Network => family == Family::Network || kind == Kind::StaleClient,
            Profile::Process => family == Family::Process || kind == Kind::ClientDeath,
            // A node notices lost data when it reads its disk after a crash.
            Profile::Disk => family == Family::Disk || kind == Kind::Crash,
            // A lease that is too long only matters if its leader is cut off or paused.
            Profile::Clock => family == Family::Clock || matches!(kind, Kind::Pause | Kind::Isolate),
            Profile::Region => family == Family::Region || kind == Kind::Partition,
            Profile::Gray => kind.is_gray(),
            Profile::Everything => true,
        }
    }
}

impl fmt::Display for Profile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Profile::Calm => "calm",
            Profile::Network => "network",
            Profile::Process => "process",
            Profile::Disk => "disk",
            Profile::Clock => "clock",
            Profile::Region => "region",
            Profile::Gray => "gray",
            Profile::Everything => "everything",
        })
    }
}

//! The settings of the store.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_consensus::raft::{self, RaftBug};
use stormglass_core::settings::{SettingsError, all_of, in_table, nonzero_counts, nonzero_spans, require};
use stormglass_core::time::Duration;
use stormglass_kit::Protocol;

use crate::{Appointment, CrossRegionBug, RegionRaft, Regions, Takeover};

/// Where operations are accepted, and when they are acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    /// The primary region acknowledges what it has committed, unless it is too far ahead of a majority of regions.
    #[default]
    Asynchronous,
    /// The primary region acknowledges what a majority of regions has committed.
    Synchronous,
    /// Every region acknowledges what it has committed. A compare-and-swap compares with the value in its own region.
    ActiveActive,
}

/// Which of two concurrent writes wins in active–active mode. A write always wins over those that its region has seen. In a tie, the
/// region with the greater index wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ConflictRule {
    /// The later one by the wall clocks of the leaders.
    #[default]
    LastWriterWins,
    /// The one that follows more writes of its key. This needs no clock.
    MostUpdatesWin,
}

/// The settings of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct StoreSettings {
    /// Where operations are accepted, and when they are acknowledged.
    pub mode: Mode,
    /// Which of two concurrent writes wins in active–active mode.
    pub conflict_rule: ConflictRule,
    /// The recovery point objective in asynchronous mode: the longest time from the first to the last write that a failover loses.
    pub rpo: Duration,
    /// The most acknowledged writes that a failover loses in asynchronous mode.
    pub rpo_writes: u32,
    /// Whether a controller may order a region to serve without a majority. This lets one of two regions survive, and gives up the RPO.
    pub force_failover: bool,
    /// How often a region repeats unconfirmed records, or asks for the cursor if there are none.
    pub heartbeat: Duration,
    /// After this silence of another region, messages go to all its nodes instead of its last leader.
    pub link_timeout: Duration,
    /// The most records that are on their way to one region.
    pub batch: u32,
    /// The settings of Raft in each region.
    pub raft: raft::Settings,
}

impl Default for StoreSettings {
    fn default() -> StoreSettings {
        StoreSettings {
            mode: Mode::default(),
            conflict_rule: ConflictRule::default(),
            rpo: Duration::from_secs(1),
            rpo_writes: 1_000,
            force_failover: false,
            heartbeat: Duration::from_millis(100),
            link_timeout: Duration::from_millis(400),
            batch: 256,
            raft: raft::Settings::default(),
        }
    }
}

impl StoreSettings {
    /// Rejects settings with which the store cannot run.
    ///
    /// # Errors
    /// The error names the setting.
    pub fn check(&self) -> Result<(), SettingsError> {
        let heartbeat = self.heartbeat;
        let outlasts_heartbeat = |name: &str, span: Duration| {
            require(
                span > heartbeat,
                format_args!("`{name}` is {span}, and must be longer than `heartbeat` of {heartbeat}"),
            )
        };
        all_of(&[
            nonzero_spans(&[("heartbeat", self.heartbeat)]),
            nonzero_counts(&[("batch", self.batch)]),
            outlasts_heartbeat("rpo", self.rpo),
            outlasts_heartbeat("link-timeout", self.link_timeout),
            require(
                self.mode == Mode::ActiveActive || self.conflict_rule == ConflictRule::default(),
                "`conflict-rule` needs `mode = \"active-active\"`",
            ),
            require(
                !self.force_failover || self.mode == Mode::Asynchronous,
                "`force-failover` needs `mode = \"asynchronous\"`",
            ),
            require(
                !self.raft.lease_reads,
                "`raft.lease-reads` must be false, because this store reads through its log",
            ),
            in_table("raft", RegionRaft::check(&self.raft)),
        ])
    }

    /// Whether a region that has lost its disks needs all others to return. One of two regions is never part of a majority without the other,
    /// and a forced failover gives up the bounds anyway.
    pub(crate) fn recovers_from_all(&self, regions: &Regions) -> bool {
        regions.count() > if self.mode == Mode::ActiveActive { 1 } else { 2 } && !self.force_failover
    }

    /// Whether the primary of this appointment needs no other region.
    pub(crate) fn is_forced(&self, appointment: Appointment) -> bool {
        self.force_failover && appointment.takeover == Takeover::Forced
    }
}

/// What a node must know to run the store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoreSetup {
    /// The settings.
    pub settings: StoreSettings,
    /// The planted bug of the store.
    pub bug: Option<CrossRegionBug>,
    /// The planted bug of its Raft.
    pub raft_bug: Option<RaftBug>,
}

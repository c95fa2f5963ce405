//! What a fault changed in a run. A fault without an effect tests nothing, so reports warn about it.

use std::fmt;
use std::ops::AddAssign;

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;

use crate::kind::Kind;

/// For each kind of fault, how many began, and their total effect.
pub type Effects = std::collections::BTreeMap<Kind, (u64, Effect)>;

/// What one fault changed, or all faults of a kind together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Effect {
    /// Messages lost.
    #[serde(skip_serializing_if = "is_zero")]
    pub dropped: u64,
    /// Messages delayed, duplicated, held back or changed.
    #[serde(skip_serializing_if = "is_zero")]
    pub disturbed: u64,
    /// How often a machine went down.
    #[serde(skip_serializing_if = "is_zero")]
    pub downs: u64,
    /// How long machines were down in total.
    #[serde(skip_serializing_if = "is_zero")]
    pub down: Duration,
    /// Bytes lost or damaged on disks.
    #[serde(skip_serializing_if = "is_zero")]
    pub bytes: u64,
    /// Torn writes: only a part reached the disk.
    #[serde(skip_serializing_if = "is_zero")]
    pub torn: u64,
    /// Syncs that were slower, failed, or reported success wrongly.
    #[serde(skip_serializing_if = "is_zero")]
    pub syncs: u64,
    /// Reads and writes that failed or went to the wrong place.
    #[serde(skip_serializing_if = "is_zero")]
    pub accesses: u64,
    /// Inputs of nodes and clients that were delayed.
    #[serde(skip_serializing_if = "is_zero")]
    pub inputs: u64,
    /// The total delay of these inputs. For a limit of the bandwidth, it is the longest delay of a message.
    #[serde(skip_serializing_if = "is_zero")]
    pub delay: Duration,
    /// Clocks changed.
    #[serde(skip_serializing_if = "is_zero")]
    pub clocks: u64,
    /// Operations added, changed or aborted.
    #[serde(skip_serializing_if = "is_zero")]
    pub operations: u64,
    /// Nodes that were not affected because of the fault budget.
    #[serde(skip_serializing_if = "is_zero")]
    pub spared: u64,
    /// Operations that were open while the fault was active. This is not an effect.
    #[serde(skip_serializing_if = "is_zero")]
    pub overlapped: u64,
}

impl Effect {
    /// Whether the fault changed nothing, and the fault budget was not the reason.
    #[must_use]
    pub fn is_none(&self) -> bool {
        Effect { overlapped: 0, ..*self } == Effect::default()
    }
}

/// Most fields are zero. Without them, the result files of a sweep are read several times as fast.
fn is_zero<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl AddAssign for Effect {
    fn add_assign(&mut self, other: Effect) {
        self.dropped += other.dropped;
        self.disturbed += other.disturbed;
        self.downs += other.downs;
        self.down += other.down;
        self.bytes += other.bytes;
        self.torn += other.torn;
        self.syncs += other.syncs;
        self.accesses += other.accesses;
        self.inputs += other.inputs;
        self.delay += other.delay;
        self.clocks += other.clocks;
        self.operations += other.operations;
        self.spared += other.spared;
        self.overlapped += other.overlapped;
    }
}

/// `3 messages lost, 12 inputs delayed by 4ms on average`.
impl fmt::Display for Effect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_none() {
            return f.write_str("no effect");
        }
        let mut separator = "";
        let counts = [
            (self.dropped, "message", "lost"),
            (self.disturbed, "message", "disturbed"),
            (self.downs, "crash", "of machines"),
            (self.bytes, "byte", "lost or damaged"),
            (self.torn, "write", "torn"),
            (self.syncs, "sync", "disturbed"),
            (self.accesses, "access", "to disks failed or misdirected"),
            (self.inputs, "input", "delayed"),
            (self.clocks, "clock", "changed"),
            (self.operations, "operation", "added, moved or aborted"),
            (self.spared, "node", "spared by the fault budget"),
        ];
        for (count, what, how) in counts {
            if count > 0 {
                let plural = match (count, what.ends_with('s'), what.ends_with("sh")) {
                    (1, ..) => "",
                    (_, false, false) => "s",
                    _ => "es",
                };
                write!(f, "{separator}{count} {what}{plural} {how}")?;
                if what == "input" && !self.delay.is_zero() {
                    write!(f, " by {} on average", (self.delay / count).rounded())?;
                }
                separator = ", ";
            }
        }
        if !self.down.is_zero() {
            write!(f, "{separator}down for {}", self.down.rough())?;
        }
        Ok(())
    }
}

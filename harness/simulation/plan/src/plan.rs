//! A plan describes exactly what happens in one run.
//!
//! All choices are made: the members, each operation with its client and time, each fault with its time and parameters. Only chance during
//! the run remains: latencies, losses, and the nodes that targets such as `leader` match. It is keyed by the seed. A plan can be printed,
//! saved, edited, minimized, and run on every engine.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_availability::Bounds;
use stormglass_core::cluster::Cluster;
use stormglass_core::id::{Address, ClientId};
use stormglass_core::random::{Ratio, Seed};
use stormglass_core::time::{Duration, Time};

use crate::boot::Boot;
use crate::change::Changes;
use crate::fault::Fault;
use crate::latency::Latency;
use crate::operation::Op;
use crate::outages::Outages;
use crate::scenario::{Budget, Expect};
use crate::script::{PlannedScript, REPEATED};
use crate::topology::Topology;
use crate::trigger::{NodeChoice, Trigger};

/// Exactly what happens in one run.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    /// The name of the scenario: `raft/storm`.
    pub scenario: String,
    /// The system under test.
    pub system: String,
    /// The planted bug, if there is one.
    pub bug: Option<String>,
    /// The engine that runs the plan. Default: the kernel, or the own engine of a program that cannot run in the kernel.
    pub engine: Option<String>,
    /// Keys all random choices during the run, apart from those of the boot.
    pub seed: Seed,
    /// The beginning of the run, if other seeds share it.
    pub boot: Option<Boot>,
    /// The settings of the system.
    pub params: toml::Table,
    /// The [`buggify`](stormglass_core::context::Context::buggify) points that are turned on, each with the share of its visits at which it
    /// fires. A point that is added to a system later is not among them, so it does not change the run.
    pub buggify: BTreeMap<String, Ratio>,
    /// Whether the steady loss and reordering of the network end with the faults. No system can promise that every request succeeds in
    /// time while messages are still lost or held back.
    pub quiet_end: bool,
    /// What an operator does.
    pub changes: Changes,
    /// The nodes and clients.
    pub cluster: Cluster,
    /// The regions and zones of nodes and clients. Default: all are in one place.
    pub topology: Option<Topology>,
    /// When each phase ends.
    pub timeline: Timeline,
    /// The network without faults.
    pub network: Network,
    /// The disks without faults.
    pub disk: Disks,
    /// Whether messages are encoded to bytes and decoded again.
    pub wire: bool,
    /// Whether faults may destroy more copies of data than the system promises to survive.
    pub budget: Budget,
    /// Bounds of the availability that clients measure.
    pub availability: Option<Bounds>,
    /// The mean times from which outages of regions were drawn. Formulas predict availability from them.
    pub outages: Option<Outages>,
    /// The checks that count. Default: all checks of the system.
    pub checks: Option<Vec<String>>,
    /// The expected result of a kept plan: the violation that it was kept for, or no violation.
    pub expect: Option<Expect>,
    /// Limits that stop the run.
    pub limits: Limits,
    /// The faults, ordered by time.
    pub faults: Vec<PlannedFault>,
    /// The operations of the clients, ordered by time.
    pub operations: Vec<PlannedOperation>,
    /// Pairs of the ids of an operation and of a later one, which is not invoked before the first one has ended. A read can then follow a
    /// write of another client at once, however long that write takes.
    pub order: Vec<[u64; 2]>,
    /// The points for which operations wait, by the ids of the operations. Later operations of the same client wait too.
    pub waits: BTreeMap<u64, Trigger>,
    /// How the nodes are chosen that targets call by a name.
    pub names: BTreeMap<String, NodeChoice>,
    /// Set if a script drives the faults.
    #[doc(hidden)]
    pub script: Option<PlannedScript>,
}

impl Plan {
    /// A plan for a run of length `span` without faults and operations. Add them with `Plan { faults, ..Plan::quiet(…) }`.
    #[must_use]
    pub fn quiet(system: &str, cluster: Cluster, span: Duration, seed: Seed) -> Plan {
        let end = Time::ZERO + span;
        Plan {
            scenario: system.to_owned(),
            system: system.to_owned(),
            bug: None,
            engine: None,
            seed,
            boot: None,
            params: toml::Table::new(),
            buggify: BTreeMap::new(),
            quiet_end: false,
            changes: Changes::default(),
            cluster,
            topology: None,
            timeline: Timeline { warm_up: end, chaos: end, heal: end, settle: end, end },
            network: Network::default(),
            disk: Disks::default(),
            wire: false,
            budget: Budget::Declared,
            availability: None,
            outages: None,
            checks: None,
            expect: None,
            limits: Limits::default(),
            faults: Vec::new(),
            operations: Vec::new(),
            order: Vec::new(),
            waits: BTreeMap::new(),
            names: BTreeMap::new(),
            script: None,
        }
    }

    /// The name of a client's region; `everywhere` if the plan has no regions.
    #[must_use]
    pub fn region_of(&self, client: ClientId) -> &str {
        let topology = self.topology.as_ref();
        topology.and_then(|topology| topology.region_of(&self.cluster, client.into())).unwrap_or("everywhere")
    }

    /// The cluster as systems see it: with the regions of the topology.
    #[must_use]
    pub fn placed_cluster(&self) -> Cluster {
        let Some(topology) = &self.topology else { return self.cluster.clone() };
        let names: Vec<String> = topology.regions.iter().map(|region| region.name.clone()).collect();
        let count = names.len();
        let latency = |pair: usize| topology.between(pair / count, pair % count).unwrap_or_default();
        self.cluster.in_regions(names, topology.places(), (0..count * count).map(latency).collect())
    }

    /// The triggers of its faults and operations.
    pub fn triggers(&self) -> impl Iterator<Item = &Trigger> {
        self.faults
            .iter()
            .flat_map(|fault| fault.after.iter().chain(&fault.ends_after))
            .chain(self.waits.values())
    }

    /// Whether the check with this name counts.
    #[must_use]
    pub fn counts(&self, check: &str) -> bool {
        self.checks.as_ref().is_none_or(|names| names.iter().any(|name| name == check))
    }
}

/// One operation. It is invoked at `at`, or later when its client has completed the one before.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct PlannedOperation {
    /// Keys the random choices for this operation. Ids are unique and never reused, so removing other operations does not change them.
    pub id: u64,
    /// When the client invokes it.
    pub at: Time,
    /// The client.
    pub client: ClientId,
    /// The operation.
    pub op: Op,
}

/// The ids of faults at fixed times. Fault number `n` of the scenario has the ids from `(n + 1) * TIMED`. The ids of drawn faults are smaller.
pub(crate) const TIMED: u64 = 1_000_000;

/// One fault.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct PlannedFault {
    /// Keys the random choices of this fault. Ids are unique and never reused.
    pub id: u64,
    /// When it begins, or from when it waits for its trigger.
    pub at: Time,
    /// When it ends. All faults end at the end of the idle phase.
    pub until: Time,
    /// The event for which it waits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<Trigger>,
    /// The event at which it ends, if that comes before `until`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_after: Option<Trigger>,
    /// The number of operations that a surge added or a hot key moved. They are in the plan's list of operations.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub operations: u64,
    /// The fault.
    pub inject: Fault,
}

impl PlannedFault {
    /// A fault that waits for no event.
    #[must_use]
    pub const fn new(id: u64, at: Time, until: Time, inject: Fault) -> PlannedFault {
        PlannedFault { id, at, until, after: None, ends_after: None, operations: 0, inject }
    }

    /// Its index in the scenario's list of faults at fixed times; `None` if the nemesis drew it.
    #[must_use]
    pub const fn timed(&self) -> Option<u64> {
        if self.id < REPEATED { (self.id / TIMED).checked_sub(1) } else { None }
    }
}

pub(crate) const fn is_zero(count: &u64) -> bool {
    *count == 0
}

/// When each phase of a run ends. The first phase begins at zero, each other phase at the end of the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Timeline {
    /// The end of the warm-up phase: operations without faults.
    pub warm_up: Time,
    /// The end of the chaos phase: operations and faults.
    pub chaos: Time,
    /// The end of the idle phase: faults without operations. Some systems stall only without operations. Then all faults end.
    pub heal: Time,
    /// The end of the settle phase: time to recover.
    pub settle: Time,
    /// The end of the run, after new operations and final reads.
    pub end: Time,
}

/// The network without faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Network {
    /// All links that `links` does not list.
    pub link: Link,
    /// Links that differ from the others.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<DirectedLink>,
}

/// How one direction of a link treats messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Link {
    /// How long a message takes.
    pub latency: Latency,
    /// The share of messages that are lost.
    #[serde(skip_serializing_if = "Ratio::is_zero")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub loss: Ratio,
    /// The share of messages that arrive twice.
    #[serde(skip_serializing_if = "Ratio::is_zero")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub duplicate: Ratio,
    /// The share of messages that are delayed by up to ten times the longest latency, so that later messages overtake them.
    #[serde(skip_serializing_if = "Ratio::is_zero")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub reorder: Ratio,
}

impl Link {
    /// Whether a quiet end changes this link.
    pub(crate) fn loses_or_reorders(&self) -> bool {
        !self.loss.is_zero() || !self.reorder.is_zero()
    }
}

/// One direction of a link, with its own settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct DirectedLink {
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
    /// The settings.
    pub link: Link,
}

/// The disks without faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Disks {
    /// How long a sync takes.
    pub sync: Latency,
    /// The number of bytes that a disk writes completely or not at all when it loses power.
    #[serde(skip_serializing_if = "is_sector")]
    pub atomic_write: u32,
}

/// The default of `atomic_write`.
pub(crate) const SECTOR: u32 = stormglass_core::disk::SECTOR as u32;

const fn is_sector(bytes: &u32) -> bool {
    *bytes == SECTOR
}

/// Limits that stop a run. A run that reaches a limit is undecided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Limits {
    /// The number of events.
    pub events: u64,
}

impl Default for Network {
    /// A busy data centre: 1 to 10 ms, no losses.
    fn default() -> Network {
        Network { link: Link::default(), links: Vec::new() }
    }
}

impl Default for Link {
    fn default() -> Link {
        let (min, max) = (Duration::from_millis(1), Duration::from_millis(10));
        Link {
            latency: Latency::Uniform { min, max },
            loss: Ratio::ZERO,
            duplicate: Ratio::ZERO,
            reorder: Ratio::ZERO,
        }
    }
}

impl Default for Disks {
    /// A healthy solid-state disk: a sync takes 1 to 5 ms, and sectors are written atomically.
    fn default() -> Disks {
        let (min, max) = (Duration::from_millis(1), Duration::from_millis(5));
        Disks { sync: Latency::Uniform { min, max }, atomic_write: SECTOR }
    }
}

impl Default for Limits {
    fn default() -> Limits {
        Limits { events: 100_000_000 }
    }
}

/// `1ms–10ms, loses 1%`.
impl fmt::Display for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.latency)?;
        let rates = [("loses", self.loss), ("duplicates", self.duplicate), ("reorders", self.reorder)];
        for (what, rate) in rates {
            if !rate.is_zero() {
                write!(f, ", {what} {rate}")?;
            }
        }
        Ok(())
    }
}

/// `sync 1ms–5ms, 4096 bytes are written atomically`.
impl fmt::Display for Disks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "sync {}", self.sync)?;
        match self.atomic_write {
            1 => f.write_str(", only single bytes are written atomically"),
            SECTOR => Ok(()),
            bytes => write!(f, ", {bytes} bytes are written atomically"),
        }
    }
}

//! The monitors of the store. They check it in every system that embeds it.

mod fenced;
mod streams;
mod transfers;
mod conflicts;
mod loss;
mod losses;
mod superseded;
mod undone;
mod packed;
mod convergence;
mod copy_age;

use stormglass_core::prelude::*;
use stormglass_kit::monitors::violation;
use stormglass_kit::{Embeds, Group, GroupView, Groups, PartMonitor, Protocol};

use crate::{RegionRaft, RegionState, Regions, Store, StoreSettings};

pub use copy_age::CopyAge;

/// The figure that counts changes of the epoch.
const TAKEOVERS: &str = "takeovers";
/// A fault can cause a failover for this long after it has ended, unless the system says otherwise.
const AFTERMATH: Duration = Duration::from_secs(3);

/// New monitors for one run: those of Raft for each region, and those of the replication between regions. They report the figures `lag`,
/// `longest lag`, `copy age`, `RPO`, `lost writes` and `takeovers`.
pub fn monitors<S: Embeds<Store> + Embeds<RegionRaft>>(
    settings: &StoreSettings,
    regions: impl Fn(&Cluster) -> Regions + 'static,
) -> Vec<Box<dyn Monitor<S>>> {
    monitors_with_detection(settings, Duration::ZERO, regions)
}

/// As [`monitors()`], for a system whose controllers can still fail over for `detection` after a fault has ended.
pub fn monitors_with_detection<S: Embeds<Store> + Embeds<RegionRaft>>(
    settings: &StoreSettings,
    detection: Duration,
    regions: impl Fn(&Cluster) -> Regions + 'static,
) -> Vec<Box<dyn Monitor<S>>> {
    let mut monitors = vec![
        fenced::Fenced::new(settings).lift(&Group::ALL),
        streams::RegionsMatch::default().lift(&Group::ALL),
        streams::ExecutedOnce::default().lift(&Group::ALL),
        conflicts::Conflicts::new(settings).lift(&Group::ALL),
        losses::Losses::new(settings, detection.max(AFTERMATH)).lift(&Group::ALL),
        convergence::Convergence::new(settings).lift(&Group::ALL),
        transfers::TransfersComplete::default().lift(&Group::ALL),
    ];
    monitors.extend(groups(regions).each::<RegionRaft, S>(RegionRaft::monitors(&settings.raft, &Group::ALL)));
    monitors
}

/// Each region is a group of Raft.
pub(crate) fn groups(regions: impl Fn(&Cluster) -> Regions + 'static) -> Groups {
    Groups::new(move |cluster| {
        let regions = regions(cluster);
        (0..regions.count()).map(|region| regions.nodes(region).to_vec()).collect()
    })
}

/// All nodes of a system, and the store in those that run it.
type Nodes<'a> = &'a dyn GroupView<Store>;

/// The state of a node; `None` while it is down.
fn state_of(node: NodeId, nodes: Nodes<'_>) -> Option<&RegionState> {
    nodes.part(node)?.state()
}

/// The regions; `None` while all nodes are down.
fn regions_of(nodes: Nodes<'_>) -> Option<&Regions> {
    nodes.nodes().iter().find_map(|&node| nodes.part(node)).map(|store| &store.regions)
}

//! Pages for operators: one for each incident.
//!
//! An alert hides only those about its own nodes: a lost region causes no pages for its zones, but a node in another region does. When
//! the region returns without one of its nodes, that node gets a page of its own.

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_cross_region::Region;
use stormglass_kit::Word;

use super::votes::Votes;
use super::{Change, Directory, Report};
use crate::DeploymentBug;
use crate::layout::Layout;

/// What an operator is paged for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Alert {
    /// A region fails its probes, or all its nodes are silent.
    Region(Region),
    /// All nodes of this zone of a region are silent.
    Zone(Region, u32),
    /// A node is silent.
    Node(NodeId),
    /// The active regions are too small for all clients.
    Capacity,
}

impl Alert {
    /// The alerts that are about a node, the widest one first.
    pub(crate) fn about(node: NodeId, layout: &Layout) -> [Alert; 3] {
        let place = layout.cluster.place_of(node.into());
        [Alert::Region(place.region), Alert::Zone(place.region, place.zone), Alert::Node(node)]
    }

    pub(crate) fn nodes(self, layout: &Layout) -> impl Iterator<Item = NodeId> {
        layout.cluster.nodes().iter().copied().filter(move |&node| Alert::about(node, layout).contains(&self))
    }

    pub(crate) fn text(self, layout: &Layout) -> String {
        match self {
            Alert::Region(region) => format!("region {} is down", layout.name(region)),
            Alert::Zone(region, zone) => {
                format!("zone {}/{} is down", layout.name(region), char::from(b'a' + zone as u8))
            }
            Alert::Node(node) => format!("{node} is down"),
            Alert::Capacity => "the active regions lack capacity".to_owned(),
        }
    }

    /// Whether one observer sees the cause.
    fn holds(self, report: &Report, directory: &Directory, layout: &Layout) -> bool {
        match self {
            Alert::Region(region) if report.regions.get(region).is_some_and(|it| it.suspected && !it.off) => {
                true
            }
            Alert::Capacity => {
                let capacity: usize =
                    directory.active(layout).iter().map(|&region| layout.capacity(region)).sum();
                capacity < layout.cluster.clients().count()
            }
            _ => !report.silent.is_empty() && self.nodes(layout).all(|node| report.silent.contains(&node)),
        }
    }
}

/// The alerts that wait before they are opened, because they may be the first sign of a wider one.
#[derive(Clone, Debug, Default)]
pub(super) struct PendingAlerts(Vec<(Alert, Time)>);

impl PendingAlerts {
    pub(super) fn changes(&mut self, directory: &Directory, votes: &Votes<'_>, now: Time) -> Vec<Change> {
        let (layout, mut changes) = (votes.layout, Vec::new());
        for &(page, alert) in &directory.alerts {
            if votes.majority(&|report| !alert.holds(report, directory, layout))
                && !layout.has(DeploymentBug::AlertNeverResolved)
            {
                changes.push(Change::Close { page });
            }
        }
        let since = |alert| self.0.iter().find(|it| it.0 == alert).map_or(now, |it| it.1);
        self.0 = new_alerts(directory, votes).into_iter().map(|alert| (alert, since(alert))).collect();
        if directory.alerts.is_empty() || !layout.has(DeploymentBug::OpenAlertHidesOthers) {
            let due = self.0.iter().filter(|it| now.since(it.1) >= layout.settings().detection);
            changes.extend(due.map(|&(alert, _)| Change::Open { alert }));
        }
        changes
    }
}

/// The alerts that hold, and are neither open nor part of a wider one.
fn new_alerts(directory: &Directory, votes: &Votes<'_>) -> Vec<Alert> {
    let layout = votes.layout;
    let is_open = |alert: &Alert| directory.alerts.iter().any(|(_, open)| open == alert);
    let holds = |alert: &Alert| votes.majority(&|report| alert.holds(report, directory, layout));
    let mut alerts: Vec<Alert> =
        layout.regions().map(Alert::Region).chain([Alert::Capacity]).filter(holds).collect();
    for &node in
        layout.cluster.nodes().iter().filter(|node| votes.majority(&|report| report.silent.contains(node)))
    {
        let widest = match layout.has(DeploymentBug::AlertsNotGrouped) {
            true => Some(Alert::Node(node)),
            false => Alert::about(node, layout).into_iter().find(|alert| is_open(alert) || holds(alert)),
        };
        alerts.extend(widest.filter(|alert| !alerts.contains(alert)));
    }
    alerts.retain(|alert| !is_open(alert));
    alerts
}

impl Word for Alert {
    fn to_word(self) -> u64 {
        let (kind, region, number) = match self {
            Alert::Region(region) => (0, region, 0),
            Alert::Zone(region, zone) => (1, region, zone),
            Alert::Node(node) => (2, 0, node.0),
            Alert::Capacity => (3, 0, 0),
        };
        kind << 48 | (region as u64) << 32 | u64::from(number)
    }

    fn from_word(word: u64) -> Option<Alert> {
        let (region, number) = (Region::from((word >> 32) as u16), word as u32);
        let kinds = [
            Alert::Region(region),
            Alert::Zone(region, number),
            Alert::Node(NodeId(number)),
            Alert::Capacity,
        ];
        kinds.get((word >> 48) as usize).copied()
    }
}

//! The checks of failure detection.
//!
//! `rounds` has the bounds that hold under any faults. `quality` measures in true time, and checks the bounds of a scenario. `views`
//! checks how opinions change.

mod rounds;
mod quality;
mod views;

use stormglass_core::prelude::*;
use stormglass_kit::monitors::violation;
use stormglass_kit::{Group, GroupView, Part, PartMonitor};

use super::Detection;
use super::message::Event;
use super::node::Member;
use super::settings::Settings;

pub(super) use rounds::{Accuracy, Completeness};
pub(super) use views::ViewsConverge;

/// What monitors read in a node that watches others.
pub(super) trait Observer: Part<Event = Event> {
    /// The weight of a node, as far as this one knows; `None` if it counts as failed, or if this one has not started.
    fn opinion(&self, peer: NodeId) -> Option<u64>;

    /// The weight that a node really has; `None` if it is not running.
    fn true_weight(peer: NodeId, group: &dyn GroupView<Self>) -> Option<u64>;
}

/// New monitors for one run.
pub(super) fn all(settings: Settings) -> Vec<Box<dyn Monitor<Detection>>> {
    vec![
        PartMonitor::<Member>::lift(Completeness::new(settings), &Group::ALL),
        PartMonitor::<Member>::lift(Accuracy::new(settings), &Group::ALL),
        quality::DetectionTime::new(settings).lift(&Group::ALL),
        quality::FalseAlarms::new(settings).lift(&Group::ALL),
        PartMonitor::<Member>::lift(ViewsConverge::new(settings), &Group::ALL),
        views::NewsMovesForward::default().lift(&Group::ALL),
        views::BootsGrow::default().lift(&Group::ALL),
    ]
}

/// The weight of `peer` in the view of `observer`; `None` if the observer does not trust it, or is not running.
fn opinion(observer: NodeId, peer: NodeId, group: &dyn GroupView<impl Observer>) -> Option<u64> {
    group.part(observer)?.opinion(peer)
}

fn peers_of<O>(node: NodeId, group: &dyn GroupView<O>) -> impl Iterator<Item = NodeId> {
    group.nodes().iter().copied().filter(move |&peer| peer != node)
}

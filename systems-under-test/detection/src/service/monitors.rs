//! The checks of failure detection.
//!
//! `rounds` has the bounds that hold under any faults. `quality` measures in true time, and checks the bounds of a scenario. `views`
//! checks how opinions change.

mod rounds;
mod quality;
mod views;

use stormglass_core::prelude::*;
use stormglass_kit::monitors::violation;

use super::Detection;
use super::settings::Settings;

/// New monitors for one run.
pub(super) fn all(settings: Settings) -> Vec<Box<dyn Monitor<Detection>>> {
    vec![
        Box::new(rounds::Completeness::new(settings)),
        Box::new(rounds::Accuracy::new(settings)),
        Box::new(quality::DetectionTime::new(settings)),
        Box::new(quality::FalseAlarms::new(settings)),
        Box::new(views::ViewsConverge::new(settings)),
        Box::new(views::NewsMovesForward::default()),
        Box::new(views::BootsGrow::default()),
    ]
}

/// The weight of `peer` in the view of `observer`; `None` if the observer does not trust it, or is not running.
fn opinion(observer: NodeId, peer: NodeId, world: &dyn View<Detection>) -> Option<u64> {
    world.node(observer)?.opinion(peer)
}

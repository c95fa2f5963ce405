//! The names that older programs use.

use std::rc::Rc;

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;

use crate::Regions;
use crate::monitors::groups;

/// Copies of a monitor, each of which sees one region as the whole cluster. New code uses [`Groups`](stormglass_kit::Groups).
#[derive(Clone)]
pub struct EachRegion<S: System>(Box<dyn Monitor<S>>);

impl<S: System> EachRegion<S> {
    /// Copies `original` for each of these groups of nodes.
    pub fn new(original: Box<dyn Monitor<S>>, regions: Rc<dyn Fn(&Cluster) -> Regions>) -> EachRegion<S> {
        EachRegion(groups(move |cluster| regions(cluster)).copy(original, |_| true))
    }
}

impl<S: System> Monitor<S> for EachRegion<S> {
    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn about(&self) -> &'static str {
        self.0.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        self.0.on_event(at, node, event, world)
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        self.0.on_end(at, world)
    }

    fn coverage(&self) -> Option<Coverage> {
        self.0.coverage()
    }
}

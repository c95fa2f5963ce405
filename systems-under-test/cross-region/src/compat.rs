//! The names that older programs use.

use std::rc::Rc;

use stormglass_core::coverage::Coverage;
use stormglass_core::history::Retractions;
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

#[deny(clippy::missing_trait_methods)]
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

    fn reads(&self, event: &S::Event) -> bool {
        self.0.reads(event)
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &S::Event,
        world: &dyn View<S>,
    ) -> Verdict {
        self.0.on_client_event(at, client, event, world)
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<S>) -> Verdict {
        self.0.on_crash(at, node, world)
    }

    fn figures(&self) -> Vec<Figure> {
        self.0.figures()
    }

    fn retractions(&self) -> Option<Retractions> {
        self.0.retractions()
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        self.0.on_end(at, world)
    }

    fn coverage(&self) -> Option<Coverage> {
        self.0.coverage()
    }
}

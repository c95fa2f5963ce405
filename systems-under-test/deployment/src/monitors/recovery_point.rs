//! Adds a prediction to the RPO that the store's monitor measures.

use stormglass_core::prelude::*;

use crate::layout::Layout;
use crate::measurement::formulas;
use crate::{Deployment, Event};

/// Returns all other monitors unchanged.
pub(super) fn with_prediction(
    monitor: Box<dyn Monitor<Deployment>>,
    system: Deployment,
) -> Box<dyn Monitor<Deployment>> {
    match monitor.name() {
        "loss-within-rpo" => Box::new(RecoveryPoint { monitor, system, predicted: None }),
        _ => monitor,
    }
}

#[derive(Clone)]
struct RecoveryPoint {
    monitor: Box<dyn Monitor<Deployment>>,
    system: Deployment,
    predicted: Option<Duration>,
}

impl Monitor<Deployment> for RecoveryPoint {
    fn name(&self) -> &'static str {
        self.monitor.name()
    }

    fn about(&self) -> &'static str {
        self.monitor.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        self.monitor.on_event(at, node, event, world)
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Deployment>) -> Verdict {
        self.predicted =
            formulas::recovery_point(&Layout::new(&self.system, world.cluster()), &world.faults());
        self.monitor.on_end(at, world)
    }

    fn figures(&self) -> Vec<Figure> {
        let predict = |figure: Figure| match self.predicted {
            Some(predicted) if figure.name == "RPO" => figure.predicted(predicted),
            _ => figure,
        };
        self.monitor.figures().into_iter().map(predict).collect()
    }
}

//! The monitors of the store and of the directory. Both run Raft, and each check of Raft is listed once.

use std::rc::Rc;

use stormglass_consensus::raft::Raft;
use stormglass_core::coverage::Coverage;
use stormglass_core::history::Retractions;
use stormglass_core::prelude::*;
use stormglass_cross_region::{EachRegion, Regions};
use stormglass_kit::{Group, Protocol};

use super::story::Story;
use crate::control::Directory;
use crate::layout::Layout;
use crate::measurement::formulas;
use crate::{Deployment, Event};

type AnyMonitor = Box<dyn Monitor<Deployment>>;

pub(super) fn monitors(system: Deployment) -> Vec<AnyMonitor> {
    let replicas = move |cluster: &Cluster| Layout::new(&system, cluster).store_regions();
    let controllers =
        Rc::new(move |cluster: &Cluster| Regions::new(vec![Layout::new(&system, cluster).controllers]));
    let of_raft = Raft::<Directory>::monitors(&system.settings.directory(), &Group::ALL);
    // A region that has returned must pass a probe before controllers trust it again, and after many appointments they take twice as long.
    let detection = system.settings.detection * 2;
    let mut monitors: Vec<AnyMonitor> = Vec::new();
    for store in
        stormglass_cross_region::monitors_with_detection(&system.settings.store(), detection, replicas)
    {
        let same = of_raft.iter().find(|monitor| monitor.name() == store.name());
        let directory = same.map(|monitor| EachRegion::new(monitor.clone(), controllers.clone()));
        monitors.push(Box::new(Replication {
            system,
            store,
            directory,
            predicted_rpo: None,
            story: Story::default(),
        }));
    }
    monitors
}

/// A monitor of the store, and the same one for the directory if it checks Raft. If it measures the RPO, a prediction is added.
#[derive(Clone)]
struct Replication {
    system: Deployment,
    store: AnyMonitor,
    directory: Option<EachRegion<Deployment>>,
    predicted_rpo: Option<Duration>,
    story: Story,
}

impl Monitor<Deployment> for Replication {
    fn name(&self) -> &'static str {
        self.store.name()
    }

    fn about(&self) -> &'static str {
        self.store.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        match (event, &mut self.directory) {
            (Event::Store(_), Some(_)) => self.store.on_event(at, node, event, world),
            (Event::Store(_), None) => {
                let mut verdict = self.store.on_event(at, node, event, world);
                if let Verdict::Violated(violation) = &mut verdict {
                    violation.evidence.extend(self.story.lines());
                }
                verdict
            }
            (Event::Directory(_), Some(directory)) => directory.on_event(at, node, event, world),
            _ => {
                self.story.record(at, node, event);
                Verdict::Ok
            }
        }
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Deployment>) -> Verdict {
        self.predicted_rpo =
            formulas::recovery_point(&Layout::new(&self.system, world.cluster()), &world.faults());
        let directory = self.directory.as_mut().map_or(Verdict::Ok, |directory| directory.on_end(at, world));
        self.store.on_end(at, world).and(directory)
    }

    fn coverage(&self) -> Option<Coverage> {
        let directory = self.directory.as_ref().and_then(Monitor::coverage);
        Some(directory.into_iter().fold(self.store.coverage()?, Coverage::plus))
    }

    fn retractions(&self) -> Option<Retractions> {
        self.store.retractions()
    }

    fn figures(&self) -> Vec<Figure> {
        let predict = |figure: Figure| match self.predicted_rpo {
            Some(predicted) if figure.name == "RPO" => figure.predicted(predicted),
            _ => figure,
        };
        self.store.figures().into_iter().map(predict).collect()
    }
}

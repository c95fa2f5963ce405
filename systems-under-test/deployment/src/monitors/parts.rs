//! The monitors of the parts. The store and the directory both run Raft, and each check of Raft is listed once.

use stormglass_balancing::balancer;
use stormglass_consensus::raft::Raft;
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::history::Retractions;
use stormglass_core::prelude::*;
use stormglass_detection::Watcher;
use stormglass_kit::{Group, Groups, Protocol, merge_monitors};
use stormglass_subject::Measures;

use super::story::Story;
use crate::control::Directory;
use crate::event::Event;
use crate::layout::{Layout, Stack};
use crate::measurement::formulas;
use crate::serving::Serving;
use crate::settings::{Settings, Standby};
use crate::system::Deployment;

type AnyMonitor = Box<dyn Monitor<Deployment>>;

/// These checks of a fleet would have nothing to judge: replies name no server, and balancers have no breakers.
const NOT_IN_FLEETS: [&str; 2] = ["served-as-told", "breakers"];

pub(super) fn monitors(system: Deployment) -> Vec<AnyMonitor> {
    let Settings { probe_interval, detection, .. } = system.settings;
    let mut monitors = replication(system);
    monitors.extend(stormglass_backup::monitors(&system.settings.backups()));
    monitors.extend(balancing(system));
    monitors.extend(stormglass_dns::monitors::<Deployment>(|node| node.controller.as_ref()?.name_server()));
    monitors.extend(Watcher::monitors::<Deployment>(probe_interval, detection, |node| {
        Some(node.controller.as_ref()?.watcher())
    }));
    monitors
}

fn balancing(system: Deployment) -> Vec<AnyMonitor> {
    let fleet = |stack: Stack| [stack.balancers, stack.servers].concat();
    let fleets =
        Groups::new(move |cluster| Layout::new(&system, cluster).stacks.into_iter().map(fleet).collect());
    let mut monitors = balancer::monitors::<Serving, _>(&system.settings.balancing(), &Group::ALL);
    monitors.retain(|monitor| !NOT_IN_FLEETS.contains(&monitor.name()));
    fleets.each::<Serving, _>(monitors)
}

fn replication(system: Deployment) -> Vec<AnyMonitor> {
    let controllers = Groups::new(move |cluster| vec![Layout::new(&system, cluster).controllers]);
    let of_raft = Raft::<Directory>::monitors(&system.settings.directory(), &Group::ALL);
    let directory = controllers.each::<Raft<Directory>, _>(of_raft);
    // A region that has returned must pass a probe before controllers trust it again, and after many appointments they take twice as long.
    let detection = system.settings.detection * 2;
    let replicas = move |cluster: &Cluster| Layout::new(&system, cluster).store_regions();
    let store =
        stormglass_cross_region::monitors_with_detection(&system.settings.store(), detection, replicas);
    let explain = |store: AnyMonitor| match directory.iter().any(|raft| raft.name() == store.name()) {
        true => store,
        false => Box::new(Explained {
            system,
            store,
            predicted_rpo: None,
            is_edited: false,
            story: Story::default(),
        }),
    };
    let mut monitors: Vec<AnyMonitor> = store.into_iter().map(explain).collect();
    monitors.extend(directory);
    merge_monitors(monitors)
}

/// A monitor of the replication between regions. Its violations show the latest failovers. If it measures the RPO, a prediction is added.
#[derive(Clone)]
struct Explained {
    system: Deployment,
    store: AnyMonitor,
    predicted_rpo: Option<Duration>,
    /// Whether an operator has deleted or restored keys, which the formula does not know.
    is_edited: bool,
    story: Story,
}

#[deny(clippy::missing_trait_methods)]
impl Monitor<Deployment> for Explained {
    fn name(&self) -> &'static str {
        self.store.name()
    }

    fn about(&self) -> &'static str {
        self.store.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        let Event::Store(_) = event else {
            self.is_edited |= matches!(event, Event::Deleting(_))
                || matches!(event, Event::DataRestored(..))
                    && self.system.settings.standby != Standby::Backup;
            self.story.record(at, node, event);
            return Verdict::Ok;
        };
        let mut verdict = self.store.on_event(at, node, event, world);
        if let Verdict::Violated(violation) = &mut verdict {
            violation.evidence.extend(self.story.lines());
        }
        verdict
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &Event,
        world: &dyn View<Deployment>,
    ) -> Verdict {
        self.store.on_client_event(at, client, event, world)
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<Deployment>) -> Verdict {
        self.store.on_crash(at, node, world)
    }

    fn reads(&self, event: &Event) -> bool {
        match event {
            Event::Store(_) => self.store.reads(event),
            other => !matches!(other, Event::Balancing(_) | Event::Probed(..)),
        }
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Deployment>) -> Verdict {
        self.predicted_rpo =
            formulas::recovery_point(&Layout::new(&self.system, world.cluster()), &world.faults());
        self.store.on_end(at, world)
    }

    fn coverage(&self) -> Option<Coverage> {
        self.store.coverage()
    }

    fn retractions(&self) -> Option<Retractions> {
        self.store.retractions()
    }

    fn add_counts(&self, counts: &mut Counts) {
        self.store.add_counts(counts);
    }

    fn figures(&self) -> Vec<Figure> {
        let predict = |figure: Figure| match self.predicted_rpo {
            Some(predicted) if figure.name == "RPO" && !self.is_edited => figure.predicted(predicted),
            _ => figure,
        };
        // The check `recent-copy` measures the age of copies, because it also knows the backups.
        let own =
            self.store.figures().into_iter().filter(|figure| !figure.name.starts_with(Measures::COPY_AGE));
        own.map(predict).collect()
    }
}

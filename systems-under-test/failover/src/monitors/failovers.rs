//! Checks that failovers are justified, and that they are not too frequent.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::{SortedMap, SortedSet};

use super::violation;
use crate::Failover;
use crate::event::Event;
use crate::members::{CONTROLLERS, majority};
use crate::settings::Settings;

/// Tracks which observers suspect which replicas, and which did recently.
#[derive(Clone, Debug)]
pub(super) struct MajoritySuspects {
    detection: Duration,
    /// How long an ended suspicion still counts: the report of it may be in flight or still valid.
    grace: Duration,
    suspects: SortedMap<NodeId, SortedSet<NodeId>>,
    trusted: SortedMap<(NodeId, NodeId), Time>,
    judged: u64,
}

impl MajoritySuspects {
    pub(super) fn new(settings: Settings) -> MajoritySuspects {
        // On the controller's clock a report is valid for much less time. But that clock may have been paused.
        let grace = settings.report_valid * 20;
        let detection = settings.detection;
        MajoritySuspects {
            detection,
            grace,
            suspects: SortedMap::new(),
            trusted: SortedMap::new(),
            judged: 0,
        }
    }
}

impl Monitor<Failover> for MajoritySuspects {
    fn name(&self) -> &'static str {
        "majority-suspects"
    }

    fn about(&self) -> &'static str {
        "a failover needs a majority of observers that have received nothing from the primary for the detection time"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Failover>) -> Verdict {
        match *event {
            Event::Suspected { replica, silence } => {
                self.suspects.entry(replica).or_default().insert(node);
                self.judged += 1;
                if silence < self.detection {
                    let summary = format!("{node} suspected {replica} after only {silence} of silence");
                    return violation(self.name(), at, replica, summary);
                }
            }
            Event::Trusted { replica } => {
                self.suspects.entry(replica).or_default().remove(&node);
                self.trusted.insert((replica, node), at);
            }
            Event::FailingOver { from, .. } => {
                self.judged += 1;
                let observers = CONTROLLERS.nodes(world.cluster());
                let suspecting = self.suspects.get(&from);
                let lately = |observer: &&NodeId| {
                    suspecting.is_some_and(|suspecting| suspecting.contains(observer))
                        || self
                            .trusted
                            .get(&(from, **observer))
                            .is_some_and(|&trusted| at < trusted + self.grace)
                };
                let count = observers.iter().filter(lately).count();
                if count < majority(observers) {
                    let (all, needed) = (observers.len(), majority(observers));
                    let summary = format!(
                        "{from} was replaced although only {count} of {all} observers suspected it; {needed} are needed"
                    );
                    return violation(self.name(), at, from, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("suspicions and failovers", self.judged, 0))
    }
}

/// The figure with the longest time for which the flap limit has held back a failover.
pub(crate) const HELD: &str = "failover held back";

/// Tracks the recent failovers of the current incarnation of each controller.
#[derive(Clone, Debug)]
pub(super) struct NoFlapping {
    window: Duration,
    limit: usize,
    last: Vec<(NodeId, Time)>,
    /// The controllers that have reached the limit. The others have no reason to wait.
    limited: SortedSet<NodeId>,
    held: Option<Duration>,
    judged: u64,
}

impl NoFlapping {
    pub(super) fn new(settings: Settings) -> NoFlapping {
        // Clocks run at the same rate within 1 %.
        let window = settings.flap_window / 100 * 99;
        let limit = settings.flap_limit as usize;
        NoFlapping { window, limit, last: Vec::new(), limited: SortedSet::new(), held: None, judged: 0 }
    }

    fn note_waits(&mut self, world: &dyn View<Failover>) {
        let waits = self.limited.iter().filter_map(|&node| world.node(node)?.controller()?.held);
        self.held = self.held.max(waits.map(|(first, last)| last.since(first)).max());
    }
}

impl Monitor<Failover> for NoFlapping {
    fn name(&self) -> &'static str {
        "no-flapping"
    }

    fn about(&self) -> &'static str {
        "one incarnation of a controller starts at most `flap-limit` failovers within `flap-window`"
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _world: &dyn View<Failover>) -> Verdict {
        self.last.retain(|(controller, _)| *controller != node);
        Verdict::Ok
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Failover>) -> Verdict {
        self.note_waits(world);
        let Event::FailingOver { from, .. } = *event else { return Verdict::Ok };
        self.last.push((node, at));
        self.last.retain(|&(_, began)| at < began + self.window);
        let count = self.last.iter().filter(|(controller, _)| *controller == node).count();
        self.judged += 1;
        if count >= self.limit {
            self.limited.insert(node);
        }
        if count <= self.limit {
            return Verdict::Ok;
        }
        let (window, limit) = (self.window, self.limit);
        let summary = format!("the group failed over {count} times within {window}; the limit is {limit}");
        violation(self.name(), at, from, summary)
    }

    fn on_end(&mut self, _at: Time, world: &dyn View<Failover>) -> Verdict {
        self.note_waits(world);
        Verdict::Ok
    }

    fn figures(&self) -> Vec<Figure> {
        Vec::from_iter(self.held.map(|held| Figure::time(HELD, held).about("by `flap-limit`")))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("failovers", self.judged, 0))
    }
}

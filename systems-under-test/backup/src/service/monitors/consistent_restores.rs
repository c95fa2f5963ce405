//! Compares every restored state with the states that primaries really had.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::Index;

use crate::archive::verdict;
use crate::service::{Backup, ServiceEvent};
use crate::{Event, Job, Point, Target};

#[derive(Clone, Default)]
pub(super) struct ConsistentRestores {
    /// The digest of each state, and the greatest wall clock at which a write of its epoch was applied up to it.
    states: SortedMap<Point, (u64, Time)>,
    /// When each backup was completed, by its store and its end.
    saved: SortedMap<(NodeId, Point), Time>,
    /// When the latest restore began, by restorer, store and job.
    began: SortedMap<(NodeId, NodeId, Job), Time>,
    judged: u64,
    excused: u64,
}

impl ConsistentRestores {
    fn wrong_state(&self, node: NodeId, point: Point, digest: u64) -> Option<String> {
        let real = self.states.get(&point).is_some_and(|&(real, _)| real == digest);
        (!real).then(|| format!("{node} restored {point:?}, but the primary never had this state there"))
    }

    fn too_late(&self, node: NodeId, point: Point, target: Time) -> Option<String> {
        let &(_, wall) = self.states.get(&point).filter(|&&(_, wall)| wall > target)?;
        Some(format!(
            "{node} restored {point:?}, which has a write from {} after the requested time",
            wall.since(target).rounded()
        ))
    }

    fn too_early(
        &self,
        node: NodeId,
        store: NodeId,
        began: Time,
        point: Point,
        target: Time,
    ) -> Option<String> {
        let next = Point { index: point.index.next(), ..point };
        let &(_, wall) = self.states.get(&next).filter(|&&(_, wall)| wall <= target)?;
        self.saved
            .range((store, next)..=(store, Point { index: Index(u64::MAX), ..point }))
            .find(|&(_, &at)| at < began)?;
        Some(format!(
            "{node} restored {point:?}, but the next write was saved, and is {} older than the requested time",
            target.since(wall).rounded()
        ))
    }
}

impl Monitor<Backup> for ConsistentRestores {
    fn name(&self) -> &'static str {
        "consistent-restores"
    }

    fn about(&self) -> &'static str {
        "a restore yields the state that the primary had at the requested time, and clients see only such states"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &ServiceEvent,
        world: &dyn View<Backup>,
    ) -> Verdict {
        let mut problem = None;
        match *event {
            ServiceEvent::Applied { point, digest, wall } => {
                let before = self.states.get(&Point { index: point.index.previous(), ..point });
                self.states.insert(point, (digest, before.map_or(wall, |&(_, before)| wall.max(before))));
            }
            ServiceEvent::Recovered { epoch, from, digest } => {
                self.states.insert(Point { epoch, ..from }, (digest, Time::ZERO));
                problem = self.wrong_state(node, from, digest).filter(|_| from != Point::default());
                self.judged += u64::from(from != Point::default());
            }
            ServiceEvent::Replied { point, write: None, .. } if !self.states.contains_key(&point) => {
                // Before the first write, the empty state is the right one.
                let written = self.states.keys().any(|state| state.index > point.index);
                problem = written
                    .then(|| format!("{node} answered from {point:?}, before it had restored the data"));
                self.judged += u64::from(written);
            }
            ServiceEvent::Part(Event::Saved { store, point }) => _ = self.saved.insert((store, point), at),
            ServiceEvent::Part(Event::Restoring { store, job }) => {
                self.began.insert((node, store, job), at);
            }
            ServiceEvent::Part(Event::Restored { store, job, target, point, digest, .. }) => {
                problem = self.wrong_state(node, point, digest);
                let mut was_early = false;
                if let (Target::Time(target), Some(&began)) = (target, self.began.get(&(node, store, job))) {
                    let early = self.too_early(node, store, began, point, target);
                    was_early = early.is_some();
                    let early = early
                        .filter(|_| !world.disturbances().iter().any(|it| it.does_to(Harm::Damages, store)));
                    problem = problem.or(self.too_late(node, point, target)).or(early);
                }
                let is_excused = was_early && problem.is_none();
                self.judged += u64::from(!is_excused);
                self.excused += u64::from(is_excused);
            }
            _ => {}
        }
        verdict(self.name(), at, problem)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("restores", self.judged, self.excused))
    }
}

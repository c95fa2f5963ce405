//! A restore returns what the store really had.

use stormglass_backup::{Event as BackupEvent, Job, Target};
use stormglass_core::clock::EPOCH;
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_cross_region::StoreEvent;
use stormglass_kit::monitors::violation;

use crate::event::Event;
use crate::layout::Layout;
use crate::system::Deployment;

/// The values that a region has had.
#[derive(Clone, Copy)]
struct State {
    /// Since when, by the wall clock of the leader.
    since: Time,
    digest: u64,
    /// The command of an operator that the leader was executing.
    during: Option<usize>,
}

#[derive(Clone)]
pub(super) struct Restores {
    system: Deployment,
    layout: Option<Layout>,
    /// For each object store, the states of its region.
    states: SortedMap<NodeId, Vec<State>>,
    /// For each object store: the node and term of the leader whose backups have been complete since this index of `states`.
    unbroken: SortedMap<NodeId, ((NodeId, u64), usize)>,
    /// The longest restore of each priority.
    took: SortedMap<u32, Duration>,
    judged: u64,
}

impl Restores {
    pub(super) const fn new(system: Deployment) -> Restores {
        Restores {
            system,
            layout: None,
            states: SortedMap::new(),
            unbroken: SortedMap::new(),
            took: SortedMap::new(),
            judged: 0,
        }
    }

    /// A leader that has made the backups since before the target knows every change up to it. If its clock had not reached the target
    /// when it got the command `order`, the changes after that command may be missing.
    fn is_too_old(
        &self,
        store: NodeId,
        leader: (NodeId, u64),
        order: Option<usize>,
        time: Time,
        digest: u64,
    ) -> bool {
        let Some(&(_, since)) = self.unbroken.get(&store).filter(|&&(own, _)| own == leader) else {
            return false;
        };
        let states = self.states.get(&store).map_or(&[][..], |states| &states[since..]);
        let before = &states[..states.partition_point(|it| it.since <= time)];
        let oldest = before.iter().rposition(|it| order.is_none() || it.during != order);
        states.is_sorted_by_key(|it| it.since)
            && oldest.is_some_and(|oldest| before[oldest..].iter().all(|it| it.digest != digest))
    }

    /// What is wrong with the values that a restore has returned.
    fn mistake(&self, store: NodeId, target: Target, digest: u64) -> Option<String> {
        let states = || self.states.get(&store).into_iter().flatten().rev().filter(|it| it.digest == digest);
        match target {
            _ if states().next().is_none() => Some("never had".to_owned()),
            Target::Time(time) if states().all(|it| it.since > time) => {
                Some(format!("had only after the target {}", time.since(EPOCH).rounded()))
            }
            _ => None,
        }
    }
}

impl Monitor<Deployment> for Restores {
    fn name(&self) -> &'static str {
        "restores-match"
    }

    fn about(&self) -> &'static str {
        "restores and drills return values that the store had at one moment, which is not after their target, nor before it without need"
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Store(StoreEvent::Raft(_)) | Event::Balancing(_) | Event::Probed(..))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        let order = || Some(world.node(node)?.edit.as_ref()?.order);
        match event {
            &Event::Store(StoreEvent::Stored { region, .. }) => {
                let layout = self.layout.get_or_insert_with(|| Layout::new(&self.system, world.cluster()));
                let wall = world.clock(node).map_or(Time::ZERO, |clock| clock.wall(at));
                let state = world.node(node).and_then(|node| node.store.as_ref()?.state());
                self.states.entry(layout.stacks[region].archive).or_default().extend(
                    state.map(|state| State { since: wall, digest: state.values_digest(), during: order() }),
                );
            }
            &Event::DataRestored(priority, took) => {
                let longest = self.took.entry(priority).or_default();
                *longest = took.max(*longest);
            }
            Event::Backup(event) => {
                let term = world.node(node).and_then(|own| own.store.as_ref()?.raft().leads());
                let leader = (node, term.map_or(0, |term| term.0));
                if let BackupEvent::Saved { store, .. } = **event
                    && self.unbroken.get(&store).is_none_or(|&(own, _)| own != leader)
                {
                    self.unbroken.insert(store, (leader, self.states.get(&store).map_or(0, Vec::len)));
                }
                let BackupEvent::Restored { store, job, target, digest, .. } = **event else {
                    return Verdict::Ok;
                };
                self.judged += 1;
                let too_old = || match target {
                    Target::Time(time)
                        if job == Job::Restore && self.is_too_old(store, leader, order(), time, digest) =>
                    {
                        Some(format!("no longer had at the target {}", time.since(EPOCH).rounded()))
                    }
                    _ => None,
                };
                if let Some(mistake) = self.mistake(store, target, digest).or_else(too_old) {
                    let summary = format!("{node} has restored values from {store} that the store {mistake}");
                    return violation(self.name(), at, store.to_string(), summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn figures(&self) -> Vec<Figure> {
        let figure = |(priority, &took)| Figure::time(&format!("restore of priority {priority}"), took);
        self.took.iter().map(figure).collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("restores", self.judged, 0))
    }
}

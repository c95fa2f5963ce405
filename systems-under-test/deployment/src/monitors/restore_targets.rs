//! Compares a restore with the request of the operator, whichever backup the system has chosen.
//!
//! The state that is due is the last one up to the target that a serving leader had, and that its backups hold. A restore may miss it only if that
//! object store has answered that it no longer has it, or has been silent for the detection time during a fault.

use stormglass_backup::{Event as BackupEvent, Job, Target};
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_cross_region::{Epoch, StoreEvent};
use stormglass_kit::monitors::violation;

use crate::event::Event;
use crate::settings::Settings;
use crate::system::Deployment;

type World<'w> = &'w dyn View<Deployment>;

#[derive(Clone)]
pub(super) struct RestoreTargets {
    settings: Settings,
    epoch: Epoch,
    /// The digest of each state of a leader, its time, and whether it was served.
    states: Vec<(u64, Time, bool)>,
    /// The latest time that a wall clock of a leader has shown. Clocks can jump back.
    wall: Time,
    /// By node and term: the states since its last backup, each with its monotonic time.
    unsaved: SortedMap<(NodeId, u64), Vec<(Time, State)>>,
    /// The states in backups, each with its object store and the time at which it arrived there.
    saved: Vec<(State, NodeId, Time)>,
    requests: SortedMap<NodeId, Request>,
    coverage: Coverage,
}

#[derive(Clone, Copy)]
struct State {
    at: Time,
    wall: Time,
}

#[derive(Clone)]
struct Request {
    /// The command, and the term of the leader.
    id: (usize, u64),
    began: Time,
    /// The object stores that have no backup for it.
    failed: Vec<NodeId>,
}

impl RestoreTargets {
    pub(super) const fn new(system: Deployment) -> RestoreTargets {
        RestoreTargets {
            settings: system.settings,
            epoch: Epoch(0),
            states: Vec::new(),
            wall: Time::ZERO,
            unsaved: SortedMap::new(),
            saved: Vec::new(),
            requests: SortedMap::new(),
            coverage: Coverage::new("restores", 0, 0),
        }
    }

    fn on_stored(&mut self, at: Time, node: NodeId, world: World<'_>) -> Option<()> {
        let (store, clock) = (world.node(node)?.store.as_ref()?, world.clock(node)?);
        self.states.push((store.state()?.values_digest(), at, store.is_serving()));
        let epoch = store.status()?.appointment.epoch;
        (self.epoch, self.wall) = (self.epoch.max(epoch), self.wall.max(clock.wall(at)));
        if store.is_serving() {
            let unsaved = self.unsaved.get_mut(&(node, store.raft().leads()?.0))?;
            unsaved.extend((epoch == self.epoch).then(|| (clock.elapsed(at), State { at, wall: self.wall })));
        }
        Some(())
    }

    fn on_backup(&mut self, at: Time, node: NodeId, event: &BackupEvent, world: World<'_>) -> Option<String> {
        let own = world.node(node)?;
        let term = own.store.as_ref()?.raft().leads()?.0;
        match *event {
            BackupEvent::Saved { store, .. } => {
                let (cut, unsaved) =
                    (own.backups.writer()?.saved()?.cut, self.unsaved.entry((node, term)).or_default());
                self.saved
                    .extend(unsaved.extract_if(.., |(since, _)| *since < cut).map(|(_, it)| (it, store, at)));
            }
            BackupEvent::Fenced { .. } => _ = self.unsaved.remove(&(node, term)),
            _ if own.is_seeding() => {}
            BackupEvent::Restoring { job: Job::Restore, .. } => {
                let id = (own.edit.as_ref()?.order, term);
                if self.requests.get(&node).is_none_or(|it| it.id != id) {
                    self.requests.insert(node, Request { id, began: at, failed: Vec::new() });
                }
            }
            BackupEvent::RestoreFailed { store, job: Job::Restore, .. } => {
                self.requests.get_mut(&node)?.failed.push(store);
            }
            BackupEvent::Restored { job: Job::Restore, target, digest, .. } => {
                let request = self.requests.remove(&node)?;
                return self.judge(at, &request, (target, digest), world);
            }
            _ => {}
        }
        None
    }

    fn judge(
        &mut self,
        at: Time,
        request: &Request,
        (target, digest): (Target, u64),
        world: World<'_>,
    ) -> Option<String> {
        let Settings { detection, backup_interval, .. } = self.settings;
        let (time, spread) = match target {
            Target::Time(time) => (time, detection),
            Target::Latest => (Time::MAX, detection + backup_interval),
        };
        let held = self.saved.iter().filter(|(state, store, since)| {
            state.wall <= time && *since < request.began && !request.failed.contains(store)
        });
        let &(due, store, _) = held.max_by_key(|(state, ..)| state.at)?;
        // A standby can have a state between two that were served.
        let mut equal = self.states.iter().filter(|&&(own, ..)| own == digest);
        let &(_, restored, _) =
            equal.clone().rfind(|&&(.., is_served)| is_served).or_else(|| equal.next())?;
        // Active regions are never in the same state, and any that still passes its probes will do.
        let is_stale = due.at.since(restored) > spread * u64::from(self.settings.is_active_active());
        let took = at.since(request.began);
        let was_silent =
            took >= detection * 19 / 20 && world.disturbances().iter().any(|it| it.is_recent(at, took));
        let is_excused = is_stale && (was_silent || world.is_damaged(store));
        (self.coverage.count(!is_excused) && is_stale).then(|| {
            format!("has restored the state of {restored}, although the backups on {store} have that of {}, which is closer to the target", due.at)
        })
    }
}

impl Monitor<Deployment> for RestoreTargets {
    fn name(&self) -> &'static str {
        "restores-reach-target"
    }

    fn about(&self) -> &'static str {
        "the restore of an operator returns the last served state up to its target that the backups of any region hold"
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Store(StoreEvent::Raft(_)) | Event::Balancing(_) | Event::Probed(..))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: World<'_>) -> Verdict {
        let mistake = match event {
            Event::Store(StoreEvent::Stored { .. }) => self.on_stored(at, node, world).and(None),
            Event::Backup(event) => self.on_backup(at, node, event, world),
            _ => None,
        };
        mistake.map_or(Verdict::Ok, |what| {
            violation(self.name(), at, node.to_string(), format!("{node} {what}"))
        })
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.coverage)
    }
}

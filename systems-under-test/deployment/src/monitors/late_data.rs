//! The time until each class of data is served again. Clients are served long before the last class is back, so their RTO does not show it.
//!
//! Deleted data is away from its deletion until a restore brings it back, or until the run ends.

use stormglass_backup::{Event as BackupEvent, Job, Target};
use stormglass_core::clock::EPOCH;
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_cross_region::{Appointment, Request, StoreEvent};
use stormglass_subject::Measures;

use crate::control::PROBED_KEY;
use crate::event::Event;
use crate::node::DeploymentNode;
use crate::settings::{Keys, Settings, Standby};
use crate::system::Deployment;

#[derive(Clone)]
pub(super) struct LateData {
    settings: Settings,
    /// When the store last answered. It stays at that time once a standby begins to load the backups.
    answered: Time,
    /// The priorities that this standby has not loaded yet; `None` before it has begun.
    loading: Option<Vec<u32>>,
    /// Whether that standby has become primary. Until then, no client misses its data.
    has_taken_over: bool,
    /// When its first client was served, or else when clients could find it.
    opened: Option<Time>,
    /// For each priority, how long the standby took, and the longest absence that an operator has caused.
    took: [SortedMap<u32, Duration>; 2],
    /// The keys that an operator has deleted, each with the time.
    deleted: SortedMap<u64, Time>,
    /// For each leader, the deleted keys that its restore brings back.
    returning: SortedMap<NodeId, Vec<u64>>,
}

impl LateData {
    pub(super) const fn new(system: Deployment) -> LateData {
        let took = [SortedMap::new(), SortedMap::new()];
        LateData {
            settings: system.settings,
            answered: Time::ZERO,
            loading: None,
            has_taken_over: false,
            opened: None,
            took,
            deleted: SortedMap::new(),
            returning: SortedMap::new(),
        }
    }

    fn on_deleting(&mut self, at: Time, node: &DeploymentNode) -> Option<()> {
        let (keys, state) = (node.edit.as_ref()?.keys, node.store.as_ref()?.state()?);
        for (key, _) in state.values().filter(|&(key, _)| key != PROBED_KEY && keys.contains(key)) {
            self.deleted.entry(key).or_insert(at);
        }
        Some(())
    }

    /// A backup from after a deletion brings back only the keys that it has.
    fn on_backup_read(&mut self, node: NodeId, moment: Time, (keys, saved): (Keys, &[(u64, u64)])) {
        let is_back = |key, deleted| moment <= deleted || saved.binary_search_by_key(&key, |it| it.0).is_ok();
        let returning = self.deleted.iter().filter(|&(&key, &at)| keys.contains(key) && is_back(key, at));
        self.returning.insert(node, returning.map(|(&key, _)| key).collect());
    }

    fn priority_of(&self, key: u64) -> u32 {
        self.settings.data.priority(self.settings.data.class_of(key))
    }

    fn note_absence(&mut self, priority: u32, took: Duration) {
        let longest = self.took[1].entry(priority).or_default();
        *longest = took.max(*longest);
    }

    /// The longest time for which the data of each priority was away, with its bound.
    fn times(&self) -> impl Iterator<Item = (u32, Duration, Option<Duration>)> {
        self.settings.data.objectives().filter_map(|(priority, rto)| {
            let [loaded, restored] = self.took.each_ref().map(|took| took.get(&priority).copied());
            let loaded = loaded.map(|took| took.max(self.opened.unwrap_or(Time::ZERO).since(self.answered)));
            Some((priority, loaded.filter(|_| self.has_taken_over).max(restored)?, rto))
        })
    }
}

impl Monitor<Deployment> for LateData {
    fn name(&self) -> &'static str {
        "data-within-rto"
    }

    fn about(&self) -> &'static str {
        "each class of `data` that has an `rto` is served again within it, after a failover to the backups, its deletion or the command to restore it"
    }

    fn reads(&self, event: &Event) -> bool {
        let is_frequent =
            matches!(event, Event::Store(StoreEvent::Raft(_)) | Event::Balancing(_) | Event::Probed(..));
        !is_frequent && !self.settings.data.is_empty()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        match *event {
            Event::Store(StoreEvent::Acknowledged(_)) if self.loading.is_none() => self.answered = at,
            Event::Store(StoreEvent::Acknowledged(ref ack))
                if ack.region != Appointment::FIRST.primary
                    && ack.request.client.0 < Request::FIRST_PROBE =>
            {
                self.opened = self.opened.map(|opened| opened.min(at));
            }
            Event::Store(StoreEvent::Serving(it, _))
                if self.loading.is_some() && it.primary != Appointment::FIRST.primary =>
            {
                self.opened.get_or_insert(at + self.settings.ttl);
            }
            Event::StartingStandby if self.settings.standby == Standby::Backup => {
                self.loading.get_or_insert_with(|| self.settings.data.objectives().map(|it| it.0).collect());
            }
            Event::Appointed(_, ref primary) => {
                self.has_taken_over |= primary.index != Appointment::FIRST.primary;
            }
            Event::DataRestored(priority, took)
                if world.node(node).is_some_and(|node| !node.is_seeding()) =>
            {
                self.note_absence(priority, took);
                for key in self.returning.get(&node).cloned().unwrap_or_default() {
                    if self.priority_of(key) == priority
                        && let Some(deleted) = self.deleted.remove(&key)
                    {
                        self.note_absence(priority, at.since(deleted));
                    }
                }
            }
            Event::Deleting(_) => _ = world.node(node).and_then(|own| self.on_deleting(at, own)),
            Event::Backup(ref event) => {
                if let BackupEvent::Restored { job: Job::Restore, target, age, .. } = **event
                    && let Some(loading) = world.node(node).and_then(|own| own.edit.as_ref()?.loading())
                {
                    let moment = match target {
                        Target::Time(time) => time.since(EPOCH),
                        Target::Latest => at.since(Time::ZERO + age),
                    };
                    self.on_backup_read(node, Time::ZERO + moment, loading);
                }
            }
            Event::DataRestored(priority, _) => {
                self.loading.iter_mut().for_each(|loading| loading.retain(|&other| other != priority));
                self.took[0].entry(priority).or_insert(at.since(self.answered));
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, _world: &dyn View<Deployment>) -> Verdict {
        let mut missing = self.loading.clone().unwrap_or_default();
        missing.iter().for_each(|&priority| _ = self.took[0].insert(priority, at.since(self.answered)));
        for (&key, &deleted) in &std::mem::take(&mut self.deleted) {
            missing.push(self.priority_of(key));
            self.note_absence(self.priority_of(key), at.since(deleted));
        }
        let mut verdict = Verdict::Ok;
        for (priority, took, rto) in self.times() {
            let summary = |rto| {
                format!(
                    "the data of priority {priority} was away for {}, and its RTO is {rto}",
                    took.rounded()
                )
            };
            verdict = verdict.and(match rto {
                Some(rto) if took > rto => Violation::new(self.name(), summary(rto)).into(),
                Some(rto) if missing.contains(&priority) => Verdict::unknown(
                    self.name(),
                    format!("{}; the run ended before it was back", summary(rto)),
                ),
                _ => Verdict::Ok,
            });
        }
        verdict
    }

    fn figures(&self) -> Vec<Figure> {
        let figure = |(priority, took, rto): (u32, Duration, Option<Duration>)| Figure {
            at_most: rto.map(Duration::as_secs_f64),
            ..Figure::time(&format!("{}priority {priority}", Measures::RTO_OF), took)
                .about("until this class of `data` was back; its `rto` bounds that")
        };
        self.times().map(figure).collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new(
            "classes of data",
            self.times().filter(|(.., rto)| rto.is_some()).count() as u64,
            0,
        ))
    }
}

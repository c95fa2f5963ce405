//! What a store holds after a restore, and when it begins to serve this data. `restores-match` judges only what was read from the backup.

use stormglass_backup::{Event as BackupEvent, Job};
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_cross_region::{Acknowledgement, Appointment, Imager, RegionState, Request, StoreEvent};
use stormglass_kit::monitors::violation;

use crate::control::{PROBED_KEY, is_probe};
use crate::event::Event;
use crate::settings::{Keys, Settings, Standby};
use crate::system::Deployment;

type World<'w> = &'w dyn View<Deployment>;

#[derive(Clone)]
pub(super) struct RestoredData {
    settings: Settings,
    /// The restore of an operator that each leader is loading.
    edits: SortedMap<NodeId, Edit>,
    /// Until a standby has read a backup: the first position at which the primary had each digest of values.
    positions: SortedMap<u64, u64>,
    /// The smallest position among the backups that this standby has read.
    seeded: Option<u64>,
    /// When each of its replicas first read one, by its own clock.
    seeds: SortedMap<NodeId, Time>,
    coverage: Coverage,
}

#[derive(Clone)]
struct Edit {
    keys: Keys,
    /// When the backup was read, by the clock of the node.
    since: Time,
    saved: SortedMap<u64, u64>,
    /// What the store held then.
    before: SortedMap<u64, u64>,
    /// What others have written since; `None` if these records are no longer known.
    written: Option<Vec<(u64, Option<u64>)>>,
    imager: Imager,
    /// The requests that the store had accepted before.
    accepted: Vec<Request>,
    /// How many classes of data are back.
    restored: usize,
}

fn state_of<'w>(node: NodeId, world: World<'w>) -> Option<&'w RegionState> {
    world.node(node)?.store.as_ref()?.state()
}

fn own_time(at: Time, node: NodeId, world: World<'_>) -> Time {
    world.clock(node).map_or(at, |clock| clock.elapsed(at))
}

impl RestoredData {
    pub(super) const fn new(system: Deployment) -> RestoredData {
        RestoredData {
            settings: system.settings,
            edits: SortedMap::new(),
            positions: SortedMap::new(),
            seeded: None,
            seeds: SortedMap::new(),
            coverage: Coverage::new("restores", 0, 0),
        }
    }

    fn on_backup_read(&mut self, at: Time, node: NodeId, digest: u64, world: World<'_>) -> Option<()> {
        let (own, since) = (world.node(node)?, own_time(at, node, world));
        if own.is_seeding() {
            let position = self.positions.get(&digest).copied().unwrap_or(0);
            self.seeded = Some(self.seeded.map_or(position, |known| known.min(position)));
            self.coverage.judged += u64::from(!self.seeds.contains_key(&node));
            self.seeds.entry(node).or_insert(since);
        }
        let ((keys, saved), state) = (own.edit.as_ref()?.loading()?, state_of(node, world)?);
        let mut imager = Imager::new(true);
        imager.changes(state);
        let (saved, before) = (saved.iter().copied().collect(), state.values().collect());
        let (written, accepted) = (Some(Vec::new()), own.store.as_ref()?.waiting().collect());
        self.edits.insert(node, Edit { keys, since, saved, before, written, imager, accepted, restored: 0 });
        Some(())
    }

    fn on_stored(&mut self, node: NodeId, state: &RegionState) {
        // Other active regions have operators too.
        let is_shared = self.settings.is_active_active();
        let Some(edit) = self.edits.get_mut(&node) else { return };
        match (edit.imager.changes(state), &mut edit.written) {
            (Some(changes), Some(written)) => {
                written.extend(
                    changes.writes().filter(|it| it.2 || is_shared).map(|(key, value, _)| (key, value)),
                );
            }
            _ => edit.written = None,
        }
    }

    /// Judges the moment at which the restore of an operator says that a class of data is back.
    fn on_class_restored(
        &mut self,
        at: Time,
        node: NodeId,
        priority: u32,
        world: World<'_>,
    ) -> Option<String> {
        let (data, edit, state) = (&self.settings.data, self.edits.get_mut(&node)?, state_of(node, world)?);
        let class = (0..data.classes()).find(|&class| data.priority(class) == priority)?;
        // A standby that still loads its first backup reports those classes with the same event.
        if class < edit.restored || world.node(node)?.edit.as_ref().is_some_and(|own| own.served <= class) {
            return None;
        }
        edit.restored = class + 1;
        let (took, needs) = (
            own_time(at, node, world).since(edit.since),
            self.settings.restore_time_of(edit.keys, edit.restored),
        );
        if took < needs {
            return Some(format!(
                "{node} has the data of priority {priority} after {took}, but loading it takes {needs}"
            ));
        }
        self.coverage.count(edit.written.is_some());
        let written = edit.written.as_ref()?;
        let keys =
            state.values().map(|(key, _)| key).chain(edit.saved.keys().chain(edit.before.keys()).copied());
        keys.filter(|&key| key != PROBED_KEY).find_map(|key| {
            let is_restored = edit.keys.contains(key) && data.class_of(key) < edit.restored;
            let (due, source) = match is_restored {
                true => (edit.saved.get(&key).copied(), "the backup has"),
                false => (edit.before.get(&key).copied(), "it was not to be restored, and had"),
            };
            let text = |value: Option<u64>| value.map_or("no value".to_owned(), |value| value.to_string());
            (state.get(key) != due && !written.contains(&(key, state.get(key)))).then(|| {
                format!(
                    "after the restore of priority {priority}, key {key} has {} on {node}, but {source} {}",
                    text(state.get(key)),
                    text(due)
                )
            })
        })
    }

    /// Whether a leader has answered for a key that an operator is restoring.
    fn answers_during_edit(&self, node: NodeId, request: Request) -> Option<String> {
        let (edit, key) = (self.edits.get(&node)?, request.op.key());
        let is_away = edit.keys.contains(key) && self.settings.data.class_of(key) >= edit.restored;
        (is_away && !is_probe(request) && !edit.accepted.contains(&request))
            .then(|| format!("{node} has answered {request:?} while this key is being restored"))
    }

    /// Whether a standby that began with a backup has answered too early.
    fn answers_during_seed(
        &self,
        at: Time,
        node: NodeId,
        ack: &Acknowledgement,
        world: World<'_>,
    ) -> Option<String> {
        let class = if is_probe(ack.request) { 0 } else { self.settings.data.class_of(ack.request.op.key()) };
        let (needs, position) = (self.settings.restore_time(class + 1), state_of(node, world)?.position());
        let why = match self.seeds.get(&node).map(|&since| own_time(at, node, world).since(since)) {
            None => "it has read no backup".to_owned(),
            Some(took) if took < needs => {
                format!("it read the backup only {took} ago, and loading this key takes {needs}")
            }
            Some(_) => format!(
                "it has {position} records, and the backup has {}",
                self.seeded.filter(|&due| position < due)?
            ),
        };
        Some(format!("{node} has answered {:?}, although {why}", ack.request))
    }
}

impl Monitor<Deployment> for RestoredData {
    fn name(&self) -> &'static str {
        "restores-complete"
    }

    fn about(&self) -> &'static str {
        "a store serves restored keys only when their data is loaded, and then holds the values of the backup"
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Store(StoreEvent::Raft(_)) | Event::Balancing(_) | Event::Probed(..))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: World<'_>) -> Verdict {
        let (has_seed, first) = (self.settings.standby == Standby::Backup, Appointment::FIRST.primary);
        let mistake = match *event {
            Event::Store(StoreEvent::Stored { region, .. }) => state_of(node, world).and_then(|state| {
                if has_seed && region == first && self.seeded.is_none() {
                    self.positions.entry(state.values_digest()).or_insert(state.position());
                }
                self.on_stored(node, state);
                None
            }),
            Event::Store(StoreEvent::Acknowledged(ref ack)) => {
                self.answers_during_edit(node, ack.request).or_else(|| {
                    (has_seed && ack.region != first)
                        .then(|| self.answers_during_seed(at, node, ack, world))?
                })
            }
            Event::DataRestored(priority, _) => self.on_class_restored(at, node, priority, world),
            Event::Backup(ref event) => match **event {
                BackupEvent::Restored { job: Job::Restore, digest, .. } => {
                    self.on_backup_read(at, node, digest, world).and(None)
                }
                _ => None,
            },
            _ => None,
        };
        if world.node(node).is_none_or(|own| own.edit.as_ref().is_none_or(|edit| edit.loading().is_none())) {
            self.edits.remove(&node);
        }
        mistake.map_or(Verdict::Ok, |summary| violation(self.name(), at, node.to_string(), summary))
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _world: World<'_>) -> Verdict {
        self.edits.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.coverage)
    }
}

//! Backups: the leader of each region's store copies its values, and each change of them, to an object store in the next region. The node
//! with the object store restores them in regular drills. The Raft term of the leader fences earlier writers. A region that has lost its disks
//! counts its terms anew, so a fenced writer whose node still leads takes an epoch beyond that of the backups.

use std::cell::Cell;

use stormglass_backup::{
    BackupBug, BackupSettings, Message, ObjectStore, Restored, Restorer, State, StoreSettings, Timer, Writer,
};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::metric::Metric;
use stormglass_core::time::Time;
use stormglass_cross_region::{Image, Imager, RegionState, Status, Store};
use stormglass_kit::{Index, InvalidSnapshot, Setup};

use crate::event::Event;
use crate::layout::Layout;
use crate::message;
use crate::settings::Standby;
use crate::system::Cx;

/// The parts of one node that make, keep or test backups.
#[derive(Clone, Debug, Default)]
pub(crate) struct Backups {
    pub(crate) objects: Option<ObjectStore>,
    drills: Option<Restorer>,
    /// The backup whose data a drill is loading.
    loading: Option<Restored>,
    source: Option<Source>,
}

/// The backups of a leader in one term.
#[derive(Clone, Debug)]
struct Source {
    term: u64,
    writer: Writer,
    imager: Imager,
    /// Numbers the changes.
    index: Index,
    /// When the node became leader, and its latest step.
    since: Time,
    now: Time,
    /// When the writer was found fenced, and the position of the region after enough time for the node to notice another leader.
    fenced: Option<(Time, u64)>,
}

impl Source {
    /// The epoch for a new writer, if this one is fenced although the node has gone on committing records.
    fn next_epoch(&mut self, state: &RegionState, layout: &Layout) -> Option<u64> {
        let fenced_by = self.writer.fenced_by()?;
        let (at, position) = self.fenced.get_or_insert((self.now, 0));
        if self.now.since(*at) <= layout.settings().store().raft.election_timeout_max * 2 {
            *position = state.position();
        }
        (state.position() > *position).then_some(fenced_by + 1)
    }

    /// Without changes that continue the last ones, the index has a gap, so the writer makes a full backup.
    fn record(&mut self, state: &RegionState, cx: &mut Cx<'_>) {
        let changes = self.imager.changes(state);
        self.index = self.index.plus(if changes.is_some() { 1 } else { 2 });
        if changes.is_none() {
            self.writer.back_up_now(cx);
        }
        self.writer.record(self.index, &changes.unwrap_or_default(), cx);
    }
}

impl Backups {
    pub(crate) fn start(&mut self, me: NodeId, layout: &Layout, cx: &mut Cx<'_>) {
        if layout.stacks.iter().any(|stack| stack.archive == me) {
            let store = Setup { settings: StoreSettings::default(), bug: layout.system.object_store_bug };
            self.objects.insert(ObjectStore::new(store)).on_start(cx);
            self.drills = Some(Restorer::drills(setup(layout), me, cx));
        }
    }

    /// The writer, unless this node does not lead or another writer has replaced it.
    pub(crate) fn writer(&self) -> Option<&Writer> {
        self.source.as_ref().map(|source| &source.writer).filter(|writer| !writer.is_fenced())
    }

    /// The metrics of the leader of a store with this status. Without other regions, only backups are copies.
    pub(crate) fn metrics(&self, status: Status, layout: &Layout) -> Vec<Metric> {
        let Some(source) = &self.source else { return Vec::new() };
        let backup = source.now.since(source.writer.saved().map_or(source.since, |saved| saved.cut));
        let copy = if layout.stacks.len() > 1 { backup.min(status.lag) } else { backup };
        vec![
            Metric::new("backup_age_seconds", backup.as_secs_f64()),
            Metric::new("copy_age_seconds", copy.as_secs_f64()),
        ]
    }

    /// Starts and stops the writer with the leadership of the store, and records what has changed.
    pub(crate) fn follow(&mut self, store: &Store, me: NodeId, layout: &Layout, cx: &mut Cx<'_>) {
        // Only a leader with a status has applied all that its region has committed.
        let Some((term, state)) = store.status().and_then(|_| store.raft().leads().zip(store.state())) else {
            self.source = None;
            return;
        };
        self.source.take_if(|source| source.term != term.0);
        // A region that has lost its disks must not replace its backups with an empty one.
        if self.source.is_none() && state.position() <= 1 && !store.is_serving() {
            return;
        }
        let start = |epoch, since, cx: &mut Cx<'_>| Source {
            term: term.0,
            writer: Writer::start(setup(layout), me, layout.stacks[layout.region_of(me)].archive, epoch, cx),
            imager: Imager::new(layout.settings().standby == Standby::Backup),
            index: Index::default(),
            since,
            now: cx.elapsed(),
            fenced: None,
        };
        let source = self.source.get_or_insert_with(|| start(term.0, cx.elapsed(), cx));
        source.now = cx.elapsed();
        if let Some(epoch) = source.next_epoch(state, layout) {
            *source = start(epoch, source.since, cx);
        }
        if !source.imager.is_current(state) {
            source.record(state, cx);
        }
    }

    pub(crate) fn on_message(&mut self, from: Address, message: Message, layout: &Layout, cx: &mut Cx<'_>) {
        if let Some(source) = &mut self.source {
            source.writer.on_message(&message, cx);
        }
        if let Some(Ok(restored)) = self.drills.as_mut().and_then(|drills| drills.on_message(&message, cx)) {
            let settings = layout.settings();
            if settings.data.is_empty() {
                unpack(&restored, cx);
            } else {
                self.loading = Some(restored);
                cx.set_timer(message::Timer::DrillLoaded, settings.restore_time(settings.data.classes()));
            }
        }
        if let Some(objects) = &mut self.objects {
            objects.on_message(from, message, cx);
        }
    }

    pub(crate) fn on_drill_loaded(&mut self, me: NodeId, layout: &Layout, cx: &mut Cx<'_>) {
        if let Some(restored) = self.loading.take() {
            unpack(&restored, cx);
            cx.set_timer(
                message::Timer::Backup(Timer::Drill(me)),
                layout.settings().backups().drill_interval,
            );
        }
    }

    pub(crate) fn on_timer(&mut self, timer: Timer, store: Option<&Store>, cx: &mut Cx<'_>) {
        if let Some((source, state)) = self.source.as_mut().zip(store.and_then(Store::state)) {
            // Also without writes, a backup shows up to when it is complete.
            if let Timer::Backup(_) | Timer::ExtraBackup(_) = timer {
                source.record(state, cx);
            }
            let copied = Cell::new(false);
            let snapshot = || {
                copied.set(true);
                postcard::to_extend(&source.imager.whole(state), Vec::new())
                    .expect("an image has only numbers")
            };
            source.writer.on_timer(timer, Some(State { index: source.index, snapshot: &snapshot }), cx);
            if copied.get() {
                cx.emit(Event::BackingUp);
            }
        }
        if let Some((objects, drills)) = self.objects.as_mut().zip(self.drills.as_mut()) {
            objects.on_timer(timer, cx);
            if self.loading.is_none() {
                drills.on_timer(timer, cx);
            }
        }
    }
}

/// The content of a backup, which is also reported to monitors; `None` if it cannot be decoded.
pub(crate) fn unpack(restored: &Restored, cx: &mut Cx<'_>) -> Option<Image> {
    let image = decode(restored);
    restored.report(image.as_ref().map_or(u64::MAX, Image::digest), cx);
    image
}

pub(crate) fn decode(restored: &Restored) -> Option<Image> {
    restored.replay(|base| postcard::from_bytes(base).map_err(|_| InvalidSnapshot), Image::apply).ok()
}

pub(crate) fn setup(layout: &Layout) -> Setup<BackupSettings, BackupBug> {
    Setup { settings: layout.settings().backups(), bug: layout.system.backup_bug }
}

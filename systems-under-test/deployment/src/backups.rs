//! Backups: the leader of each region's store copies its values to an object store in the next region. The node with the object store
//! restores them in regular drills. The Raft term of the leader fences earlier writers.

use std::cell::Cell;

use stormglass_backup::{
    BackupBug, BackupSettings, Message, ObjectStore, Restorer, State, StoreSettings, Timer, Writer,
};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::op::kv::KvOp;
use stormglass_cross_region::{RegionState, Store};
use stormglass_kit::{Index, Setup, StateMachine};
use stormglass_state_machines::KeyValueStore;

use crate::Event;
use crate::layout::Layout;
use crate::system::Cx;

/// The parts of one node that make, keep or test backups.
#[derive(Clone, Debug, Default)]
pub(crate) struct Backups {
    pub(crate) objects: Option<ObjectStore>,
    drills: Option<Restorer>,
    /// The writer, with the term in which this node leads.
    writer: Option<(u64, Writer)>,
    /// Numbers the copies of this node.
    copies: Index,
}

impl Backups {
    pub(crate) fn start(&mut self, me: NodeId, layout: &Layout, cx: &mut Cx<'_>) {
        if layout.stacks.iter().any(|stack| stack.archive == me) {
            let store = Setup { settings: StoreSettings::default(), bug: layout.system.object_store_bug };
            self.objects.insert(ObjectStore::new(store)).on_start(cx);
            self.drills = Some(Restorer::drills(setup(layout), me, cx));
        }
    }

    /// Starts and stops the writer with the leadership of the store.
    pub(crate) fn follow(&mut self, store: &Store, me: NodeId, layout: &Layout, cx: &mut Cx<'_>) {
        let term = store.raft().leads().map(|term| term.0);
        if term != self.writer.as_ref().map(|&(term, _)| term) {
            let archive = layout.stacks[layout.region_of(me)].archive;
            self.writer = term.map(|term| (term, Writer::start(setup(layout), me, archive, term, cx)));
        }
    }

    pub(crate) fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        if let Some((_, writer)) = &mut self.writer {
            writer.on_message(&message, cx);
        }
        if let Some(Ok(restored)) = self.drills.as_mut().and_then(|drills| drills.on_message(&message, cx)) {
            restored
                .report(restored.machine::<KeyValueStore>().map_or(u64::MAX, |values| values.digest()), cx);
        }
        if let Some(objects) = &mut self.objects {
            objects.on_message(from, message, cx);
        }
    }

    pub(crate) fn on_timer(&mut self, timer: Timer, store: Option<&Store>, cx: &mut Cx<'_>) {
        if let Some((_, writer)) = &mut self.writer
            && let Some(store) = store
            && let Some(state) = store.state()
        {
            let copied = Cell::new(false);
            let snapshot = || {
                copied.set(true);
                values_of(state).snapshot()
            };
            // Only a leader with a status has applied all that its region has committed.
            writer.on_timer(
                timer,
                store.status().map(|_| State { index: self.copies.next(), snapshot: &snapshot }),
                cx,
            );
            if copied.get() {
                self.copies = self.copies.next();
                cx.emit(Event::BackingUp);
            }
        }
        if let Some((objects, drills)) = self.objects.as_mut().zip(self.drills.as_mut()) {
            objects.on_timer(timer, cx);
            drills.on_timer(timer, cx);
        }
    }
}

/// The content of a backup.
pub(crate) fn values_of(state: &RegionState) -> KeyValueStore {
    let mut values = KeyValueStore::default();
    for (key, value) in state.values() {
        values.apply(KvOp::Write { key, value });
    }
    values
}

fn setup(layout: &Layout) -> Setup<BackupSettings, BackupBug> {
    Setup { settings: layout.settings().backups(), bug: layout.system.backup_bug }
}

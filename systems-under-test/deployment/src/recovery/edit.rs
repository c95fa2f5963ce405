//! An operator deletes keys, or returns them to the values of a backup.
//!
//! The leader of the store writes the values like those of a client, so they reach all regions. It keeps nothing on disk: if it is
//! replaced, the operator gives the command to the next leader, which begins again.

use std::collections::BTreeMap;

use stormglass_backup::archive::RestoreError;
use stormglass_backup::{self as backup, Restorer, Target, Writer};
use stormglass_core::change::Progress;
use stormglass_core::id::NodeId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::Time;
use stormglass_cross_region::{RegionState, Request, Store};

use super::{Leadership, leadership};
use crate::backups::{setup, unpack};
use crate::conditions;
use crate::control::{PROBED_KEY, is_probe};
use crate::event::Event;
use crate::layout::Layout;
use crate::settings::Keys;
use crate::system::Cx;

#[derive(Clone, Copy, Debug)]
pub(crate) enum EditKind {
    Delete,
    Restore(Target),
}

/// A command that a leader is executing.
#[derive(Clone, Debug)]
pub(crate) struct Edit {
    pub(crate) order: usize,
    keys: Keys,
    leadership: Option<Leadership>,
    began: Time,
    step: Step,
    /// How many classes of data are served.
    pub(crate) served: usize,
    /// The count of overwritten keys at which the latest writes are applied.
    writing: Option<u64>,
}

#[derive(Clone, Debug)]
enum Step {
    Deleting,
    /// The changes up to the target may not be in a backup yet.
    BackingUp(Target),
    /// With the object stores of the other regions, which may have older backups.
    Reading(Box<Restorer>, Target, Vec<NodeId>),
    /// The values of the backup, and when their data began to arrive.
    Loading(Vec<(u64, u64)>, Time),
    Failed(String),
}

impl Edit {
    pub(crate) fn start(
        order: usize,
        (kind, keys): (EditKind, Keys),
        store: &mut Store,
        writer: Option<&Writer>,
        cx: &mut Cx<'_>,
    ) -> Edit {
        let (leadership, began) = (leadership(store), cx.elapsed());
        let (step, writing) = match kind {
            EditKind::Delete => {
                let values = without_values(store, |key| keys.contains(key));
                cx.emit(Event::Deleting(values.len()));
                (Step::Deleting, Some(store.overwrite(values, cx)))
            }
            EditKind::Restore(target) => {
                writer.iter().filter(|_| target != Target::Latest).for_each(|writer| writer.back_up_now(cx));
                (Step::BackingUp(target), None)
            }
        };
        Edit { order, keys, leadership, began, step, served: 0, writing }
    }

    /// Whether the node still leads as it did at the start.
    pub(crate) fn is_current(&self, store: &Store) -> bool {
        leadership(store) == self.leadership
    }

    /// Its keys, and all values of the backup, once that is read.
    pub(crate) fn loading(&self) -> Option<(Keys, &[(u64, u64)])> {
        match &self.step {
            Step::Loading(values, _) => Some((self.keys, values)),
            _ => None,
        }
    }

    /// Probes pass, so that a restore causes no failover. So does everything until the backup is read, because its object store may be down.
    pub(crate) fn admits(&self, request: Request, layout: &Layout) -> bool {
        let key = request.op.key();
        !matches!(self.step, Step::Loading(..))
            || is_probe(request)
            || !self.keys.contains(key)
            || layout.settings().data.class_of(key) < self.served
    }

    pub(crate) fn on_message(&mut self, message: &backup::Message, layout: &Layout, cx: &mut Cx<'_>) {
        let Step::Reading(restorer, target, others) = &mut self.step else { return };
        let Some(result) = restorer.on_message(message, cx) else { return };
        if result.is_err()
            && let Some(other) = others.pop()
        {
            **restorer = Restorer::start(setup(layout), other, *target, cx);
            return;
        }
        self.step = match result.map(|restored| unpack(&restored, cx)) {
            Ok(Some(image)) => Step::Loading(image.values().collect(), cx.elapsed()),
            Err(RestoreError::Empty | RestoreError::Expired) => {
                Step::Failed("no backup is old enough; `backups-kept` sets how many are kept".to_owned())
            }
            Ok(None) | Err(RestoreError::Damaged(_)) => Step::Failed("the backup is damaged".to_owned()),
        };
    }

    pub(crate) fn on_timer(&mut self, timer: backup::Timer, cx: &mut Cx<'_>) {
        if let Step::Reading(restorer, ..) = &mut self.step {
            restorer.on_timer(timer, cx);
        }
    }

    /// Runs each time that the operator repeats the command.
    pub(crate) fn advance(
        &mut self,
        store: &mut Store,
        writer: Option<&Writer>,
        archive: NodeId,
        layout: &Layout,
        cx: &mut Cx<'_>,
    ) -> Progress {
        if self.writing > store.state().map(RegionState::overwritten) {
            return Progress::Waiting("the store to commit the values");
        }
        let settings = layout.settings();
        match &self.step {
            Step::Deleting => Progress::Done,
            Step::Failed(why) => Progress::Failed(why.clone()),
            &Step::BackingUp(target) => {
                let is_saved = |writer: &Writer| writer.saved().is_some_and(|saved| saved.cut >= self.began);
                if target == Target::Latest || writer.is_none_or(is_saved) {
                    // The own backups come first, unless their writer is fenced and they have ended.
                    let mut archives: Vec<NodeId> = layout.stacks.iter().map(|stack| stack.archive).collect();
                    sort_by_key(&mut archives, |&it| (it == archive) == writer.is_some());
                    let first = Restorer::start(setup(layout), archives.pop().unwrap_or(archive), target, cx);
                    self.step = Step::Reading(Box::new(first), target, archives);
                }
                Progress::Waiting("a backup of the latest changes")
            }
            Step::Reading(..) => Progress::Waiting("the object store"),
            Step::Loading(saved, since) => {
                if self.writing.take().is_some() {
                    if settings.data.has(self.served, self.keys) {
                        cx.emit(Event::DataRestored(
                            settings.data.priority(self.served),
                            cx.elapsed().since(self.began),
                        ));
                    }
                    self.served += 1;
                }
                if self.served == settings.data.classes() {
                    cx.sometimes(conditions::RESTORE_FINISHED, true);
                    return Progress::Done;
                }
                if cx.elapsed().since(*since) >= settings.restore_time_of(self.keys, self.served + 1) {
                    let is_due = |key| {
                        key != PROBED_KEY
                            && self.keys.contains(key)
                            && settings.data.class_of(key) == self.served
                    };
                    let mut values = without_values(store, is_due);
                    values.extend(
                        saved.iter().filter(|&&(key, _)| is_due(key)).map(|&(key, value)| (key, Some(value))),
                    );
                    self.writing = Some(store.overwrite(values, cx));
                }
                Progress::Waiting("the data of the backup")
            }
        }
    }
}

/// The selected keys of clients that the store has, each without a value.
fn without_values(store: &Store, selects: impl Fn(u64) -> bool) -> BTreeMap<u64, Option<u64>> {
    let keys = store.state().into_iter().flat_map(RegionState::values).map(|(key, _)| key);
    keys.filter(|&key| key != PROBED_KEY && selects(key)).map(|key| (key, None)).collect()
}

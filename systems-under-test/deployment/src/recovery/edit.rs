//! An operator deletes keys, or returns them to the values of a backup.
//!
//! The leader of the store writes the values like those of a client, so they reach all regions. It keeps nothing on disk: if it is
//! replaced, the operator gives the command to the next leader, which begins again.

use std::collections::BTreeMap;

use stormglass_backup::{self as backup, Target, Writer};
use stormglass_core::change::Progress;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::time::Time;
use stormglass_cross_region::{RegionState, Request, Store};

use super::search::{DAMAGED, Search};
use super::{Leadership, leadership};
use crate::backups::unpack;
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

/// The time in which a leader has served all keys without a break, by its monotonic clock.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Tenure {
    began: Time,
    /// Its backups have every change from this time on.
    saved_since: Option<Time>,
}

impl Tenure {
    pub(crate) fn continued(before: Option<Tenure>, writer: Option<&Writer>, now: Time) -> Tenure {
        let Tenure { began, saved_since } = before.unwrap_or(Tenure { began: now, saved_since: None });
        let cut = writer.and_then(Writer::saved).map(|saved| saved.cut).filter(|&cut| cut >= began);
        Tenure { began, saved_since: cut.map(|cut| saved_since.unwrap_or(cut)) }
    }
}

/// A command that a leader is executing.
#[derive(Clone, Debug)]
pub(crate) struct Edit {
    pub(crate) order: usize,
    pub(crate) keys: Keys,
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
    Reading(Box<Search>),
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

    pub(crate) fn on_message(
        &mut self,
        from: Address,
        message: &backup::Message,
        layout: &Layout,
        cx: &mut Cx<'_>,
    ) {
        if let Step::Reading(search) = &mut self.step {
            search.on_message(from, message, layout, cx);
            self.follow_search(layout, cx);
        }
    }

    pub(crate) fn on_timer(&mut self, timer: backup::Timer, cx: &mut Cx<'_>) {
        if let Step::Reading(search) = &mut self.step {
            search.on_timer(timer, cx);
        }
    }

    fn follow_search(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        let Step::Reading(search) = &self.step else { return };
        let Some(result) = search.result(cx.elapsed(), layout) else { return };
        self.step = match result.and_then(|restored| unpack(restored, cx).ok_or(DAMAGED)) {
            Ok(image) => Step::Loading(image.values().collect(), cx.elapsed()),
            Err(why) => Step::Failed(why.to_owned()),
        };
    }

    /// Runs each time that the operator repeats the command.
    pub(crate) fn advance(
        &mut self,
        store: &mut Store,
        writer: Option<&Writer>,
        (archive, tenure): (NodeId, Option<Tenure>),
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
                // Clients that have waited for a failover must not wait for the restore too.
                let Some(tenure) =
                    tenure.filter(|it| cx.elapsed().since(it.began) >= settings.attempt_timeout * 2)
                else {
                    return Progress::Waiting("its region to serve the waiting clients");
                };
                let cut = writer.and_then(Writer::saved).map(|saved| saved.cut);
                if target == Target::Latest || writer.is_none() || cut >= Some(self.began) {
                    let trusts_own = tenure.saved_since.is_some_and(|since| match target {
                        Target::Latest => true,
                        Target::Time(time) => cx.wall_clock().since(time) <= cx.elapsed().since(since),
                    });
                    self.step =
                        Step::Reading(Box::new(Search::start(target, archive, trusts_own, layout, cx)));
                }
                Progress::Waiting("a backup of the latest changes")
            }
            Step::Reading(_) => {
                self.follow_search(layout, cx);
                Progress::Waiting("the object store")
            }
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

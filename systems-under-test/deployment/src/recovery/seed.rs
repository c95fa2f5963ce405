//! The first data of a standby region that had only backups.
//!
//! Each replica loads the latest backup of the primary, and the leader adds its records to the stream. Until the first class of data is
//! there, the region answers no probes, so it is not appointed. From then on it is a standby that lags by the age of the backup.

use std::sync::Arc;

use stormglass_backup::{self as backup, Restorer, Target};
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_cross_region::{Image, Request, Store};

use super::{Leadership, leadership};
use crate::backups::{setup, unpack};
use crate::conditions;
use crate::control::is_probe;
use crate::event::Event;
use crate::layout::Layout;
use crate::message::Timer;
use crate::notes::remember;
use crate::system::Cx;

const FILE: &str = "seeded";

/// The progress of one replica. After a crash it begins again.
#[derive(Clone, Debug)]
pub(crate) struct Seed {
    began: Time,
    restorer: Restorer,
    image: Option<Arc<Image>>,
    /// How many classes of data have arrived.
    loaded: usize,
    imported_in: Option<Leadership>,
}

impl Seed {
    /// `None` if this replica needs no backup.
    pub(crate) fn start(me: NodeId, layout: &Layout, cx: &mut Cx<'_>) -> Option<Seed> {
        let is_empty = layout.starts_off(me) && !cx.disk().exists(FILE);
        is_empty.then(|| Seed {
            began: cx.elapsed(),
            restorer: read(layout, cx),
            image: None,
            loaded: 0,
            imported_in: None,
        })
    }

    pub(crate) fn admits(&self, request: Request, store: &Store, layout: &Layout) -> bool {
        let class = if is_probe(request) { 0 } else { layout.settings().data.class_of(request.op.key()) };
        class < self.loaded && self.is_imported(store)
    }

    /// Without a backup that can be read, it tries again rather than serve an empty store.
    pub(crate) fn on_message(&mut self, message: &backup::Message, layout: &Layout, cx: &mut Cx<'_>) {
        if let Some(result) = self.restorer.on_message(message, cx) {
            self.image = result.ok().and_then(|restored| unpack(&restored, cx)).map(Arc::new);
            let settings = layout.settings();
            cx.set_timer(
                Timer::Load,
                if self.image.is_some() { settings.restore_time(1) } else { settings.probe_interval },
            );
        }
    }

    pub(crate) fn on_timer(&mut self, timer: backup::Timer, cx: &mut Cx<'_>) {
        self.restorer.on_timer(timer, cx);
    }

    pub(crate) fn on_load(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        let settings = layout.settings();
        if self.image.is_none() {
            self.restorer = read(layout, cx);
            return;
        }
        cx.emit(Event::DataRestored(settings.data.priority(self.loaded), cx.elapsed().since(self.began)));
        self.loaded += 1;
        if self.loaded < settings.data.classes() {
            cx.set_timer(
                Timer::Load,
                settings.restore_time(self.loaded + 1) - settings.restore_time(self.loaded),
            );
        }
    }

    /// Runs after each input of the store. Returns whether the replica has everything.
    pub(crate) fn advance(&mut self, store: &mut Store, layout: &Layout, cx: &mut Cx<'_>) -> bool {
        if let Some((image, leadership)) = self.image.as_ref().zip(leadership(store))
            && self.imported_in.replace(leadership) != Some(leadership)
        {
            store.import(image, cx);
        }
        let is_done = self.loaded == layout.settings().data.classes() && self.is_imported(store);
        if is_done {
            cx.sometimes(conditions::STANDBY_SEEDED, true);
            remember(FILE, cx);
        }
        is_done
    }

    fn is_imported(&self, store: &Store) -> bool {
        self.image.as_ref().zip(store.state()).is_some_and(|(image, state)| !state.is_behind(image))
    }
}

fn read(layout: &Layout, cx: &mut Cx<'_>) -> Restorer {
    Restorer::start(setup(layout), layout.stacks[0].archive, Target::Latest, cx)
}

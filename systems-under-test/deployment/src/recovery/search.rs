//! Finds the backup that is closest to the target of a restore.
//!
//! The backups of a region end where it was down or cut off, so they can be much older than a target that they seem to cover. A leader relies on its
//! own backups only if it has served and made backups since the target. Otherwise it reads those of all regions, and takes the latest state.

use stormglass_backup::archive::RestoreError;
use stormglass_backup::{self as backup, Restored, Restorer, Target};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::time::{Duration, Time};

use stormglass_cross_region::{Image, RecordId};

use crate::backups::{decode, setup};
use crate::control::{PROBED_KEY, time_of_probe};
use crate::layout::Layout;
use crate::system::Cx;

#[derive(Clone, Debug)]
pub(super) struct Search {
    target: Target,
    /// The object store with the backups of the own region.
    own: NodeId,
    unasked: Vec<NodeId>,
    /// Each with the time at which its object store was last heard.
    reading: Vec<(Restorer, Time)>,
    best: Option<((RecordId, Duration), Restored)>,
    has_met_damage: bool,
}

impl Search {
    pub(super) fn start(
        target: Target,
        own: NodeId,
        trusts_own: bool,
        layout: &Layout,
        cx: &mut Cx<'_>,
    ) -> Search {
        let archives = layout.stacks.iter().map(|stack| stack.archive);
        let (first, unasked) = archives.partition(|&it| it == own || !trusts_own);
        let mut search =
            Search { target, own, unasked, reading: Vec::new(), best: None, has_met_damage: false };
        search.ask(first, layout, cx);
        search
    }

    pub(super) fn on_message(
        &mut self,
        from: Address,
        message: &backup::Message,
        layout: &Layout,
        cx: &mut Cx<'_>,
    ) {
        let Some(index) = self.reading.iter().position(|(it, _)| from == it.store().into()) else { return };
        let (restorer, heard) = &mut self.reading[index];
        *heard = cx.elapsed();
        let Some(result) = restorer.on_message(message, cx) else { return };
        let is_own = self.reading.remove(index).0.store() == self.own;
        match result {
            Ok(restored) => {
                let recency =
                    decode(&restored).map(|image| recency(&image, is_own, layout)).unwrap_or_default();
                if self.best.as_ref().is_none_or(|(best, _)| *best < recency) {
                    self.best = Some((recency, restored));
                }
            }
            Err(error) => {
                self.has_met_damage |= matches!(error, RestoreError::Damaged(_));
                let others = std::mem::take(&mut self.unasked);
                self.ask(others, layout, cx);
            }
        }
    }

    pub(super) fn on_timer(&mut self, timer: backup::Timer, cx: &mut Cx<'_>) {
        self.reading.iter_mut().for_each(|(restorer, _)| restorer.on_timer(timer, cx));
    }

    /// The backup, or why there is none. `None` while the search continues.
    pub(super) fn result(&self, now: Time, layout: &Layout) -> Option<Result<&Restored, &'static str>> {
        let are_silent =
            self.reading.iter().all(|&(_, heard)| now.since(heard) >= layout.settings().detection);
        match &self.best {
            Some((_, restored)) => are_silent.then_some(Ok(restored)),
            None if !self.reading.is_empty() => None,
            None if self.has_met_damage => Some(Err(DAMAGED)),
            None => Some(Err("no backup is old enough; `backups-kept` sets how many are kept")),
        }
    }

    fn ask(&mut self, stores: Vec<NodeId>, layout: &Layout, cx: &mut Cx<'_>) {
        for store in stores {
            self.reading.push((Restorer::start(setup(layout), store, self.target, cx), cx.elapsed()));
        }
    }
}

pub(super) const DAMAGED: &str = "the backup is damaged";

/// Orders the states of regions. Active regions have no common stream, so the last probe dates theirs. The own one wins unless it has missed probes.
fn recency(image: &Image, is_own: bool, layout: &Layout) -> (RecordId, Duration) {
    let settings = layout.settings();
    let probed = image.values().find(|&(key, _)| key == PROBED_KEY).map(|(_, value)| time_of_probe(value));
    let record = if settings.is_active_active() { RecordId::default() } else { image.last_record() };
    (record, probed.unwrap_or_default() + settings.probe_interval * u64::from(is_own))
}

//! The beginning and the end of a sync.

use super::{Disk, DiskError, SECTOR, Sync, SyncFate, SyncId, SyncTarget, WriteMark};
use crate::random::Draws;

/// A change, or the beginning of a sync.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Write(WriteMark),
    Sync(SyncId),
}

impl Disk {
    /// Starts a sync of all changes made so far in `target`. [`Disk::finish_sync`] completes it.
    pub fn begin_sync(&mut self, target: SyncTarget) -> SyncId {
        self.syncs_begun += 1;
        let id = SyncId(self.syncs_begun);
        self.syncs.push(Sync { id, target, before: WriteMark(self.changes), part: None });
        id
    }

    /// Whether this sync is in progress. A crash aborts it.
    #[must_use]
    pub fn is_syncing(&self, id: SyncId) -> bool {
        self.syncs.iter().any(|sync| sync.id == id)
    }

    /// Whether no sync is in progress.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.syncs.is_empty()
    }

    /// Whether [`SyncFate::Lied`] would leave data unsynced that this sync must make durable.
    #[must_use]
    pub fn can_lie(&self, id: SyncId) -> bool {
        let Some(sync) = self.syncs.iter().find(|sync| sync.id == id) else { return false };
        let oldest = match sync.target {
            SyncTarget::File(file) if self.is_exposed(file) && self.is_live(file) => {
                self.files[file.0 as usize].pending.first().map(|change| change.mark)
            }
            SyncTarget::File(_) => None,
            SyncTarget::Directory => self.pending_names.first().map(|(mark, _)| *mark),
        };
        oldest.is_some_and(|mark| mark < sync.before)
    }

    /// Completes a sync with the result `fate`. Returns `None` if the sync is not in progress.
    ///
    /// A sync that fails here has written nothing. With [`Disk::fail_sync`] it may have written any part.
    pub fn finish_sync(&mut self, id: SyncId, fate: SyncFate) -> Option<Result<(), DiskError>> {
        self.end_sync(id, fate, SECTOR, None)
    }

    /// Lets a sync fail after it has written a random part of its changes. The disk writes units of `atomic` bytes atomically. Returns
    /// `None` if the sync is not in progress.
    pub fn fail_sync(
        &mut self,
        id: SyncId,
        atomic: usize,
        draws: &mut Draws,
    ) -> Option<Result<(), DiskError>> {
        self.end_sync(id, SyncFate::Failed, atomic, Some(draws))
    }

    /// The next change, and the latest sync.
    pub(crate) const fn progress(&self) -> (WriteMark, SyncId) {
        (WriteMark(self.changes), SyncId(self.syncs_begun))
    }

    /// Visits the changes since an earlier [`Disk::progress`] and the syncs that have begun since then, in their order.
    pub(crate) fn actions_since(&self, progress: (WriteMark, SyncId), visit: &mut dyn FnMut(Action)) {
        let (WriteMark(mut next), latest) = progress;
        for sync in &self.syncs[self.syncs.partition_point(|sync| sync.id <= latest)..] {
            (next..sync.before.0).for_each(|mark| visit(Action::Write(WriteMark(mark))));
            visit(Action::Sync(sync.id));
            next = sync.before.0;
        }
        (next..self.changes).for_each(|mark| visit(Action::Write(WriteMark(mark))));
    }

    fn end_sync(
        &mut self,
        id: SyncId,
        fate: SyncFate,
        atomic: usize,
        draws: Option<&mut Draws>,
    ) -> Option<Result<(), DiskError>> {
        let index = self.syncs.iter().position(|sync| sync.id == id)?;
        let Sync { target, before, part, .. } = self.syncs.remove(index);
        match target {
            SyncTarget::File(file) => match fate {
                SyncFate::Lied if self.is_exposed(file) => {
                    self.damage_drive();
                }
                SyncFate::Durable | SyncFate::Lied => match part {
                    None => self.files[file.0 as usize].make_durable(before),
                    Some((start, end)) => self.files[file.0 as usize].make_part_durable(before, start..end),
                },

                SyncFate::Failed => self.files[file.0 as usize].fail_sync(before, atomic, draws),
            },
            SyncTarget::Directory => {
                let covered = self.pending_names.partition_point(|(mark, _)| *mark < before);
                let written = match (fate, draws) {
                    (SyncFate::Durable, _) => covered,
                    (SyncFate::Failed, Some(draws)) => draws.between(0, covered as u64) as usize,
                    _ => 0,
                };
                self.commit_names(written);
            }
        }
        Some(match fate {
            SyncFate::Durable | SyncFate::Lied => Ok(()),
            SyncFate::Failed => Err(DiskError::Io),
        })
    }
}

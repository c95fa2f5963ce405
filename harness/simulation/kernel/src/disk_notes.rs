//! What a trace says about the disk of one host: the lines of `--log disk`, and what a loss of power has taken.

use std::cmp::Reverse;

use stormglass_core::disk::{Disk, Loss, Paths, SyncId, WriteMark, losses_by_path};
use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::CausalId;
use stormglass_core::time::Time;
use stormglass_core::trace::{LostChange, SyncState};

/// A trace names this many losses of one crash. A story chooses among them.
const LOSSES: usize = 256;
/// Steps whose changes are durable are forgotten at every multiple of this number.
const STEPS: usize = 256;

pub(crate) type PathsOf = fn(&Disk) -> Paths;

#[derive(Clone, Default)]
pub(crate) struct DiskNotes {
    /// The first change of each step.
    steps: Vec<(WriteMark, Time, CausalId)>,
    /// When the syncs in progress began.
    syncs: Vec<(SyncId, Time)>,
    /// The paths as the log has last told them.
    logged: Paths,
}

impl DiskNotes {
    pub(crate) fn add_change(&mut self, disk: &Disk, mark: WriteMark, at: Time, step: CausalId) {
        if self.steps.last().is_some_and(|last| last.2 == step) {
            return;
        }
        self.steps.push((mark, at, step));
        if self.steps.len().is_multiple_of(STEPS) {
            self.steps.drain(..self.index_of(disk.oldest_unsynced().unwrap_or(mark)).unwrap_or(0));
        }
    }

    pub(crate) fn add_sync(&mut self, disk: &Disk, sync: SyncId, at: Time) {
        self.syncs.retain(|&(sync, _)| disk.is_syncing(sync));
        self.syncs.push((sync, at));
    }

    /// Each loss, with the step that made its first change. Files with many lost changes come first.
    pub(crate) fn losses(
        &mut self,
        before: &Disk,
        after: &Disk,
        paths: PathsOf,
    ) -> Vec<(LostChange, Option<CausalId>)> {
        let mut losses = losses_by_path(before, after, paths);
        sort_by_key(&mut losses, |(_, loss)| Reverse((loss.changes.is_empty(), loss.changes.len())));
        self.logged = paths(after);
        let step = |loss: &Loss| Some(self.steps[self.index_of(*loss.changes.first()?)?].2);
        losses.iter().take(LOSSES).map(|(path, loss)| (self.lost_change(path, loss), step(loss))).collect()
    }

    fn index_of(&self, mark: WriteMark) -> Option<usize> {
        self.steps.partition_point(|step| step.0 <= mark).checked_sub(1)
    }

    fn lost_change(&self, path: &str, Loss { what, is_name, changes, sync }: &Loss) -> LostChange {
        let time = |mark: Option<&WriteMark>| Some(self.steps[self.index_of(*mark?)?].1);
        let sync = match self.syncs.iter().find(|(id, _)| Some(*id) == *sync) {
            Some(&(_, since)) => SyncState::PendingSince(since),
            None if changes.is_empty() && !is_name => SyncState::Failed,
            None => SyncState::NotRequested,
        };
        let made = time(changes.first()).zip(time(changes.last()));
        LostChange { path: path.to_owned(), what: what.clone(), is_name: *is_name, made, sync }
    }

    /// The journal of an operating system has no whole paths, so its changes are found by comparing them.
    pub(crate) fn describe_change(&mut self, disk: &Disk, mark: WriteMark, paths: PathsOf) -> Vec<String> {
        let mut gone = std::mem::replace(&mut self.logged, paths(disk));
        let new: Vec<_> = self.logged.iter().filter(|(path, entry)| gone.get(*path) != Some(entry)).collect();
        gone.retain(|path, _| !self.logged.contains_key(path));
        let mut lines = Vec::new();
        for (path, entry) in new {
            lines.push(match gone.extract_if(.., |_, it| it == entry).next() {
                Some((former, _)) => format!("rename {former} to {path}"),
                None => format!("create {path}"),
            });
        }
        lines.extend(gone.keys().map(|path| format!("remove {path}")));
        lines.extend(disk.describe_write(mark, &self.logged));
        lines
    }
}

/// Changes of files are many, so they are log lines.
pub(crate) fn is_logged() -> bool {
    tracing::enabled!(target: "disk", tracing::Level::TRACE)
}

pub(crate) fn log(line: &str) {
    tracing::trace!(target: "disk", "{line}");
}

//! The effect of crashes on a disk. If the process dies, the page cache survives. If the host loses power, it is lost.

use serde::{Deserialize, Serialize};

use super::content::Replaced;
use super::file::File;
use super::power_loss::Written;
use super::sparse::Reserved;
use super::{Disk, FileId, WriteMark};
use crate::random::{Draws, Ratio};

/// What a crash does to changes that no sync has covered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(extend("examples" = ["nothing", "everything", "any", { "sectors": 0.5 }])))]
pub enum CrashLoss {
    /// Only the process dies. The page cache survives: the restarted process reads it, and a later loss of power can still take
    /// what is in it.
    Nothing,
    /// The machine loses power before anything was written back.
    Everything,
    /// The machine loses power while the page cache is written back: each sector had been written with this probability.
    Sectors(Ratio),
    /// The machine loses power, and each crash draws how much had been written back: a single sector, all but one, or a random share.
    Any,
}

impl CrashLoss {
    /// Whether the host loses power, so that the page cache is lost.
    #[must_use]
    pub const fn is_power_loss(self) -> bool {
        !matches!(self, CrashLoss::Nothing)
    }
}

/// How much data a crash destroyed. Deleted files do not count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CrashDamage {
    /// Bytes of unsynced writes that were lost.
    pub bytes_lost: u64,
    /// Torn writes: writes that were partly lost.
    pub torn: u64,
}

/// What one change replaced, so that it can be undone.
#[derive(Clone, Debug)]
pub(super) struct Undo {
    mark: WriteMark,
    file: FileId,
    replaced: Replaced,
    reserved: Reserved,
}

impl Disk {
    /// Begins a step whose changes [`Disk::undo_from`] can undo, if `keep` is true. Otherwise changes can no longer be undone.
    pub fn keep_undo(&mut self, keep: bool) {
        match &mut self.undo {
            Some(undo) if keep => undo.clear(),
            undo => *undo = keep.then(Vec::new),
        }
    }

    /// Saves the cached bytes between two offsets of a file before a change, if the change can be undone.
    #[inline]
    pub(super) fn remember(&mut self, mark: WriteMark, file: FileId, from: usize, to: usize) {
        if let Some(undo) = &mut self.undo {
            let File { cached, reserved, .. } = &self.files[file.0 as usize];
            undo.push(Undo { mark, file, replaced: cached.replaced(from, to), reserved: reserved.clone() });
        }
    }

    /// Undoes the changes of the current step from `mark` on, because the node crashed before them.
    ///
    /// # Panics
    /// If the step did not begin with [`Disk::keep_undo`].
    pub fn undo_from(&mut self, mark: WriteMark) {
        let undo = self.undo.as_mut().expect("keep_undo was called at the beginning of the step");
        while let Some(Undo { mark, file, replaced, reserved }) = undo.pop_if(|undo| undo.mark >= mark) {
            self.files[file.0 as usize].undo(mark, replaced, reserved);
        }
        self.pending_names.truncate(self.pending_names.partition_point(|(at, _)| *at < mark));
        self.replay_names();
    }

    /// The process dies or the host loses power, depending on `loss`. Syncs in progress are aborted: their changes stay unsynced, and
    /// no completion is reported. The disk writes units of `atomic` bytes atomically.
    pub fn crash(&mut self, loss: CrashLoss, atomic: usize, draws: &mut Draws) -> CrashDamage {
        self.syncs.clear();
        self.undo = None;
        let (mut damage, mut to_deleted_files) = (CrashDamage::default(), CrashDamage::default());
        if !loss.is_power_loss() {
            return damage;
        }
        for index in 0..self.files.len() {
            let counts = !self.files[index].pending.is_empty() && self.is_live(FileId(index as u32));
            let (file, damage) =
                (&mut self.files[index], if counts { &mut damage } else { &mut to_deleted_files });
            match loss {
                CrashLoss::Nothing | CrashLoss::Everything => damage.bytes_lost += file.pending_len(),
                CrashLoss::Sectors(share) => {
                    _ = file.write_back(Written::Share(share), atomic, draws, damage);
                }
                CrashLoss::Any => _ = file.write_back(file.draw_written(draws), atomic, draws, damage),
            }
            file.lose_cache();
        }
        let kept = match loss {
            CrashLoss::Everything => 0,
            _ => draws.between(0, self.pending_names.len() as u64) as usize,
        };
        self.commit_names(kept);
        self.pending_names.clear();
        self.replay_names();
        self.files.iter_mut().filter(|file| !file.has_name).for_each(File::free);
        damage
    }

    /// Deletes all files and the metadata permanently, or the content of one drive. The host must be down. Returns the number of durable bytes that were deleted.
    pub fn wipe(&mut self) -> u64 {
        if let Some(drive) = self.damage_drive() {
            let empty = File { has_name: self.is_live(drive), ..File::default() };
            return std::mem::replace(&mut self.files[drive.0 as usize], empty).durable.len() as u64;
        }
        let contents = self.names.values().map(|file| &self.files[file.0 as usize].durable);
        let bytes = contents.map(|durable| durable.stored(durable.len()) as u64).sum();
        self.metadata = None;
        self.names.clear();
        self.durable_names.clear();
        self.pending_names.clear();
        self.syncs.clear();
        // Keep the entries, so that a `FileId` never refers to another file.
        for file in &mut self.files {
            *file = File::default();
        }
        bytes
    }
}

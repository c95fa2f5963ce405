//! What only the model of Linux does to a disk: installed files, syncs of a part of a file, and reads that bypass the cache.

use std::ops::Range;

use super::content::Content;
use super::file::{ChangeKind, File};
use super::{Disk, DiskError, FileId, SyncId, SyncTarget};

#[doc(hidden)]
impl Disk {
    /// Adds a sparse file that is durable at once, as if the disk had always had it. No other file may ever have had its name.
    pub fn install(&mut self, name: &str, chunks: &mut dyn Iterator<Item = Vec<u8>>) -> FileId {
        let (id, mut file) = (FileId(self.files.len() as u32), File { has_name: true, ..File::sparse() });
        chunks.for_each(|chunk| file.cached.put(file.cached.len(), &chunk));
        file.durable.copy_from(&file.cached);
        self.files.push(file);
        self.names.insert(name.to_owned(), id);
        self.durable_names.insert(name.to_owned(), id);
        id
    }

    /// Sets or removes a key of the metadata durably, ahead of the entries that wait in the journal.
    pub fn install_metadata(&mut self, key: &[u8], value: Option<&[u8]>) {
        let metadata = &mut **self.metadata.get_or_insert_default();
        for entries in [&mut metadata.durable, &mut metadata.cached] {
            match value {
                Some(value) => entries.insert(key.to_vec(), value.to_vec()),
                None => entries.remove(key),
            };
        }
    }

    /// Starts a sync of the length of a file, and of these bytes.
    pub fn begin_partial_sync(&mut self, file: FileId, bytes: Range<u64>) -> SyncId {
        let id = self.begin_sync(SyncTarget::File(file));
        if let Some(sync) = self.syncs.last_mut() {
            sync.part = Some((bytes.start as usize, bytes.end as usize));
        }
        id
    }

    /// Appends bytes to the block in which a file ends. That needs no space.
    pub fn fill_last_block(&mut self, file: FileId, bytes: &[u8]) {
        let (mark, offset) = (self.next_mark(), self.len(file) as usize);
        self.remember(mark, file, offset, offset + bytes.len());
        self.files[file.0 as usize].write(mark, offset, offset, bytes);
    }

    /// Reads a sparse file from the device, as it would be after a sync. The bytes must exist.
    pub fn read_device(&mut self, file: FileId, offset: u64, buffer: &mut [u8]) -> Result<(), DiskError> {
        self.check_read()?;
        let (file, wanted) = (&self.files[file.0 as usize], offset as usize..offset as usize + buffer.len());
        let Content::Sparse(durable) = &file.durable else { return Err(DiskError::Io) };
        let mut content = Content::Sparse(durable.excerpt(&wanted));
        for change in &file.pending {
            match change.kind {
                ChangeKind::SetLen { len } => content.resize(len),
                ChangeKind::Write { offset, start, len }
                    if offset < wanted.end && wanted.start < offset + len =>
                {
                    file.pending_bytes.copy(start, len, &mut content, offset);
                }
                ChangeKind::Write { .. } => {}
            }
        }
        content.get(wanted.start, buffer);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::{CrashLoss, SECTOR, SyncFate};
    use crate::random::{CausalId, Draws, Purpose};

    fn content(disk: &Disk, file: FileId) -> Vec<u8> {
        let mut bytes = vec![0; disk.len(file) as usize];
        disk.peek_at(file, 0, &mut bytes);
        bytes
    }

    #[test]
    fn a_partial_sync_keeps_its_bytes_and_leaves_the_others_to_the_next_sync() {
        for seed in 0..200 {
            let (draws, mut disk) = (&mut Draws::new(CausalId::from_u64(seed), Purpose::Node), Disk::new());
            let file = disk.install("file", &mut [vec![1; 9_000]].into_iter());
            for round in 2..12 {
                let (at, len) = (draws.below(20_000), draws.below(10_000));
                match draws.below(5) {
                    0 => disk.set_len(file, at).unwrap(),
                    _ => disk.write(file, at, &vec![round; len as usize]).unwrap(),
                };
            }
            let cached = content(&disk, file);
            let mut direct = vec![0; cached.len()];
            disk.read_device(file, 0, &mut direct).unwrap();
            assert!(direct == cached, "seed {seed}");
            let sync = disk.begin_partial_sync(file, 4_096..8_192);
            disk.finish_sync(sync, SyncFate::Durable);

            let mut crashed = disk.clone();
            crashed.crash(CrashLoss::Everything, SECTOR, draws);
            let mut kept = content(&crashed, file);
            kept.resize(cached.len(), 0);
            for (index, (&kept, &cached)) in kept.iter().zip(&cached).enumerate() {
                assert!(if index / 4_096 == 1 { kept == cached } else { kept <= 1 }, "seed {seed}, {index}");
            }

            let sync = disk.begin_sync(SyncTarget::File(file));
            disk.finish_sync(sync, SyncFate::Durable);
            disk.crash(CrashLoss::Everything, SECTOR, draws);
            let mut kept = content(&disk, file);
            kept.resize(cached.len(), 0);
            assert!(kept == cached, "seed {seed}");
        }
    }
}

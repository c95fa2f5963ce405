//! A host with several drives, as a RAID volume needs. Each drive appears as one file, like `/dev/sda`.
//!
//! On such a host, faults that destroy data (`wipe`, `bit-rot`, `misdirected-write`, `lying-sync`) hit one drive at a time. They hit the
//! first drive until the node reports that it has repaired the damage, then the second, and so on in a circle. All other faults hit
//! all drives.

use super::file::File;
use super::{Disk, DiskError, FileId};

/// The drives of a host. There is at least one.
#[derive(Clone, Debug, Default)]
pub(super) struct Drives {
    files: Vec<FileId>,
    /// The index of the drive that faults may damage.
    exposed: usize,
    /// Whether they have done so since the last repair.
    damaged: bool,
}

impl Disk {
    /// Opens a whole drive as a file. Its name needs no sync, and stays when the drive is wiped.
    pub fn open_drive(&mut self, name: &str) -> FileId {
        if let Some(&file) = self.names.get(name) {
            return file;
        }
        let file = FileId(self.files.len() as u32);
        self.files.push(File { has_name: true, ..File::default() });
        self.names.insert(name.to_owned(), file);
        self.durable_names.insert(name.to_owned(), file);
        self.drives.get_or_insert_default().files.push(file);
        file
    }

    /// Reads the durable content of a file, past the page cache.
    ///
    /// # Panics
    /// If the file is sparse.
    pub fn read_direct(&mut self, file: FileId) -> Result<&[u8], DiskError> {
        self.read(file)?;
        Ok(self.files[file.0 as usize].durable.whole().expect("`read` refuses sparse files"))
    }

    /// The node has found its drives intact. If one had been damaged, faults now turn to the next one. They stay with a drive that has
    /// unsynced writes, because the node cannot have checked those.
    pub fn report_intact(&mut self) {
        if let Some(drives) = &mut self.drives
            && drives.damaged
            && self.files[drives.files[drives.exposed].0 as usize].pending.is_empty()
        {
            drives.exposed = (drives.exposed + 1) % drives.files.len();
            drives.damaged = false;
        }
    }

    /// Whether faults may destroy data of this file. On a host with one disk, they may for every file.
    pub(super) fn is_exposed(&self, file: FileId) -> bool {
        self.drives.as_ref().is_none_or(|drives| drives.files[drives.exposed] == file)
    }

    /// Records that a fault destroys data. Returns the drive that it hits, if the host has drives.
    pub(super) fn damage_drive(&mut self) -> Option<FileId> {
        let drives = self.drives.as_mut()?;
        drives.damaged = true;
        Some(drives.files[drives.exposed])
    }
}

#[cfg(test)]
mod tests {
    use super::super::{DiskFault, DiskFaultKind, SyncFate, SyncTarget};
    use super::*;
    use crate::random::{CausalId, Draws, Purpose, Ratio, Seed};

    /// Writes `byte` to both drives.
    fn write(disk: &mut Disk, byte: u8, fate: SyncFate) {
        for name in ["a", "b"] {
            let drive = disk.open_drive(name);
            disk.write(drive, 0, &[byte]).unwrap();
            let sync = disk.begin_sync(SyncTarget::File(drive));
            disk.finish_sync(sync, fate);
        }
    }

    #[test]
    fn faults_destroy_data_of_one_drive_until_it_is_repaired() {
        let cause = CausalId::root(Seed(1), Purpose::Disk);
        for fault in ["wipe", "bit-rot", "lying-sync", "misdirected-write"] {
            let mut disk = Disk::new();
            for (is_repaired, intact) in [(true, "b"), (false, "b"), (true, "a"), (true, "b")] {
                write(&mut disk, 1, SyncFate::Durable);
                if is_repaired {
                    disk.report_intact();
                }
                if fault == "misdirected-write" {
                    disk.add_fault(DiskFault::new(0, cause, DiskFaultKind::Misdirected(Ratio::ONE)));
                }
                write(&mut disk, 2, if fault == "lying-sync" { SyncFate::Lied } else { SyncFate::Durable });
                match fault {
                    "wipe" => disk.wipe(),
                    "bit-rot" => disk.flip_bits(1, &mut Draws::new(cause, Purpose::Disk)),
                    _ => disk.remove_fault(0),
                };
                for name in ["a", "b"] {
                    assert_eq!(disk.durable(name).unwrap().starts_with(&[2]), name == intact, "{fault}");
                }
            }
        }
    }
}

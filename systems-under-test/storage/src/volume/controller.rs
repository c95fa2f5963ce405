//! The order of a volume's work. It does one job at a time, and each job ends when all drives have synced its writes.
//!
//! ```text
//! start ──▶ flush ──▶ rebuild ──▶ mount ──▶ idle ◀──▶ commit
//!                                             ▲
//!                                             └─────▶ repair, after a scrub
//! ```

use std::collections::VecDeque;

use serde::Serialize;
use stormglass_core::disk::{Disk, DiskError, SyncFate, SyncId};

use super::array::{Array, Write};
use super::files::Files;
use super::settings::DRIVES;
use super::{Setup, VolumeBug, conditions, layout};
use crate::sealed::HEADER;

/// What a volume reports to monitors and timelines.
#[derive(Clone, Debug, Serialize)]
pub enum VolumeEvent {
    /// The volume has read its files from the drives.
    Assembled {
        /// The last complete commit.
        generation: u64,
        /// The digest of the files.
        files: u64,
    },
    /// This drive is blank. It is rebuilt on a spare.
    Rebuilding(&'static str),
    /// This drive is blank, and there is no spare.
    Degraded(&'static str),
    /// The volume rewrites chunks that are damaged, missing, or left from an aborted commit.
    Repairing {
        /// Their drive.
        drive: &'static str,
        /// Their number.
        chunks: usize,
    },
    /// The system starts.
    Mounted,
    /// A commit begins.
    Writing {
        /// Its number.
        generation: u64,
        /// The digest of the files.
        files: u64,
    },
    /// The commit is durable.
    Written,
    /// The drives do not have enough intact chunks. The node has stopped.
    Lost,
}

/// The machine below a volume. With this trait, the volume is compiled once for all systems.
pub(super) trait Host {
    fn read_direct(&mut self, drive: usize) -> Result<Vec<u8>, DiskError>;
    fn read_cached(&mut self, drive: usize) -> Result<Vec<u8>, DiskError>;
    fn write(&mut self, write: &Write) -> Result<(), DiskError>;
    fn sync(&mut self, drive: usize) -> SyncId;
    fn reached(&mut self, condition: &'static str);
    fn report_intact(&mut self);
    fn report(&mut self, event: VolumeEvent);
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Status {
    /// Syncs what an earlier process has left in the page cache, so that the drives do not change after they are read.
    Flushing,
    /// Puts the newest commit on all drives. Until then, the commit before it must not be overwritten.
    Rebuilding,
    /// Commits a superblock, which is newer than any aborted commit and records the replaced drives.
    Mounting,
    Mounted,
    Lost,
}

/// The volume of one node.
#[derive(Clone)]
pub(super) struct Volume {
    /// The disk that the system sees. It is the volume's cache, so it is in memory and has no faults.
    pub(super) disk: Disk,
    setup: Setup,
    status: Status,
    /// `None` until the drives are read.
    array: Option<Array>,
    files: Files,
    job: Option<Job>,
    is_scrub_due: bool,
    /// The syncs of the system that wait for the next commit.
    requested: Vec<SyncId>,
    /// The syncs that are complete, but not yet reported to the system.
    completed: VecDeque<SyncId>,
}

#[derive(Clone, Default)]
struct Job {
    writes: Vec<Write>,
    /// The drives that are not yet written and synced, each with its sync if that is in progress.
    drives: Vec<(usize, Option<SyncId>)>,
    /// For a commit: the syncs of the system that it completes.
    commits: Option<Vec<SyncId>>,
}

impl Volume {
    pub(super) fn new(setup: Setup) -> Volume {
        let drives = (0..setup.settings.width()).map(|drive| (drive, None)).collect();
        Volume {
            disk: Disk::new(),
            setup,
            status: Status::Flushing,
            array: None,
            files: Files::default(),
            job: Some(Job { drives, ..Job::default() }),
            // The first scrub verifies the rebuild.
            is_scrub_due: true,
            requested: Vec::new(),
            completed: VecDeque::new(),
        }
    }

    pub(super) const fn status(&self) -> Status {
        self.status
    }

    pub(super) fn request_sync(&mut self, sync: SyncId) {
        self.requested.push(sync);
    }

    pub(super) fn request_scrub(&mut self) {
        self.is_scrub_due |= !self.setup.has(VolumeBug::NoScrubbing);
    }

    pub(super) fn has_completed_syncs(&self) -> bool {
        !self.completed.is_empty()
    }

    /// The next sync to report to the system.
    pub(super) fn take_completed_sync(&mut self) -> Option<SyncId> {
        let sync = self.completed.pop_front()?;
        self.disk.finish_sync(sync, SyncFate::Durable);
        Some(sync)
    }

    /// Handles a sync of a drive. After an error, [`Volume::advance`] writes to this drive again.
    pub(super) fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        let Some(Job { drives, commits, .. }) = &mut self.job else { return };
        let Some(position) = drives.iter().position(|&(_, awaited)| awaited == Some(sync)) else { return };
        let (drive, _) = drives.remove(position);
        match (result, self.setup.bug.filter(|_| commits.is_some())) {
            (Ok(()), Some(VolumeBug::FirstSyncCounts)) => drives.clear(),
            (Err(_), Some(VolumeBug::DriveErrorIgnored)) if drive > 0 => {}
            (Ok(()), _) => {}
            (Err(_), _) => drives.push((drive, None)),
        }
    }

    /// Whether a write or a sync of the current job has failed, and must be repeated.
    pub(super) fn has_failed_drives(&self) -> bool {
        self.job.as_ref().is_some_and(|job| job.drives.iter().any(|(_, sync)| sync.is_none()))
    }

    /// Works until the volume has to wait. After an error, call it again later.
    pub(super) fn advance(&mut self, host: &mut dyn Host) -> Result<(), DiskError> {
        loop {
            if let Some(job) = self.job.as_mut().filter(|job| !job.drives.is_empty()) {
                return job.submit(host);
            }
            if let Some(syncs) = self.job.take().and_then(|job| job.commits) {
                host.report(VolumeEvent::Written);
                self.completed.extend(syncs);
            }
            match self.status {
                Status::Flushing => self.assemble(host)?,
                Status::Rebuilding => {
                    self.status = Status::Mounting;
                    self.commit(host);
                }
                Status::Mounting => {
                    self.status = Status::Mounted;
                    host.report(VolumeEvent::Mounted);
                }
                Status::Mounted if self.is_scrub_due => self.scrub(host),
                Status::Mounted if !self.requested.is_empty() => self.commit(host),
                Status::Mounted | Status::Lost => return Ok(()),
            }
        }
    }

    fn assemble(&mut self, host: &mut dyn Host) -> Result<(), DiskError> {
        let contents = self.read_drives(&mut |drive| host.read_direct(drive))?;
        let drives: Vec<&[u8]> = contents.iter().map(Vec::as_slice).collect();
        let Some((mut array, files)) = read_volume(self.setup, &drives) else {
            self.stop(host);
            return Ok(());
        };
        let generation = array.generation();
        host.report(VolumeEvent::Assembled { generation, files: files.digest() });
        for drive in array.members().filter(|&drive| generation > 0 && drives[drive].is_empty()) {
            let has_spare = array.replace(drive);
            host.reached(if has_spare { conditions::DRIVE_REBUILT } else { conditions::DRIVE_DROPPED });
            host.report(match has_spare {
                true => VolumeEvent::Rebuilding(DRIVES[drive]),
                false => VolumeEvent::Degraded(DRIVES[drive]),
            });
        }
        self.disk = files.to_disk();
        (self.array, self.files, self.status) = (Some(array), files, Status::Rebuilding);
        self.repair(&drives, host);
        Ok(())
    }

    fn commit(&mut self, host: &mut dyn Host) {
        let array = self.array.as_mut().expect("the drives are read");
        let writes = array.commit(&self.files.update(&self.disk, layout::block_size(&self.setup.settings)));
        host.report(VolumeEvent::Writing { generation: array.generation(), files: self.files.digest() });
        let drives = array.members().map(|drive| (drive, None)).collect();
        self.job = Some(Job { writes, drives, commits: Some(std::mem::take(&mut self.requested)) });
    }

    /// Verifies all drives. If a read fails, this scrub is skipped, so that commits continue.
    fn scrub(&mut self, host: &mut dyn Host) {
        self.is_scrub_due = false;
        let contents = self.read_drives(&mut |drive| match self.setup.has(VolumeBug::ScrubReadsCache) {
            true => host.read_cached(drive),
            false => host.read_direct(drive),
        });
        if let Ok(contents) = contents {
            self.repair(&contents.iter().map(Vec::as_slice).collect::<Vec<_>>(), host);
        } else {
            host.reached(conditions::SCRUB_SKIPPED);
        }
    }

    fn repair(&mut self, drives: &[&[u8]], host: &mut dyn Host) {
        let array = self.array.as_ref().expect("the drives are read");
        let Some(writes) = array.repairs(drives) else { return self.stop(host) };
        if writes.is_empty() {
            return host.report_intact();
        }
        if self.status == Status::Mounted {
            host.reached(conditions::SCRUB_REPAIRS);
        }
        // A write that erases a chunk covers only its header.
        if writes.iter().any(|write| write.bytes.len() == HEADER) {
            host.reached(conditions::NEWER_CHUNK_ERASED);
        }
        let job = self.job.insert(Job { writes, ..Job::default() });
        for drive in array.members() {
            let chunks = job.writes.iter().filter(|write| write.drive == drive).count();
            if chunks > 0 {
                host.report(VolumeEvent::Repairing { drive: DRIVES[drive], chunks });
                job.drives.push((drive, None));
            }
        }
        if job.drives.len() > 1 {
            host.reached(conditions::SEVERAL_DRIVES_REPAIRED);
        }
    }

    fn read_drives(
        &self,
        read: &mut dyn FnMut(usize) -> Result<Vec<u8>, DiskError>,
    ) -> Result<Vec<Vec<u8>>, DiskError> {
        (0..self.setup.settings.width()).map(read).collect()
    }

    fn stop(&mut self, host: &mut dyn Host) {
        self.status = Status::Lost;
        host.reached(conditions::VOLUME_LOST);
        host.report(VolumeEvent::Lost);
    }
}

impl Job {
    /// Writes and syncs the drives that have no sync in progress.
    fn submit(&mut self, host: &mut dyn Host) -> Result<(), DiskError> {
        for (drive, sync) in self.drives.iter_mut().filter(|(_, sync)| sync.is_none()) {
            self.writes
                .iter()
                .filter(|write| write.drive == *drive)
                .try_for_each(|write| host.write(write))?;
            *sync = Some(host.sync(*drive));
        }
        Ok(())
    }
}

/// The volume on these drives. `None` if it is lost.
pub(super) fn read_volume(setup: Setup, drives: &[&[u8]]) -> Option<(Array, Files)> {
    let (array, blocks) = Array::assemble(setup, drives)?;
    Some((array, Files::decode(&blocks)?))
}

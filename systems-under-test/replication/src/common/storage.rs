//! The files of a replica: its epoch and its log.

use stormglass_core::prelude::*;
use stormglass_kit::monitors::{Claim, Disks};
use stormglass_kit::{DirectorySync, DurableRegister, Index, LOG_FILE, MachineCommand, RecoveryError};

use super::{Epoch, Log, Position};

const EPOCH_FILE: &str = "epoch";

/// The persistent state of a replica.
#[derive(Clone, Debug)]
pub(crate) struct Storage<C> {
    epoch: DurableRegister<1>,
    pub(crate) log: Log<C>,
    directory: DirectorySync,
}

impl<C: MachineCommand> Storage<C> {
    /// Reads the files in `folder`, and reports the epoch and the last entry with the event `started`.
    pub(crate) fn open<S: System>(
        folder: &str,
        started: fn(Epoch, Position) -> S::Event,
        cx: &mut Context<'_, S>,
    ) -> Result<Storage<C>, RecoveryError> {
        let mut epoch = DurableRegister::open(&[folder, EPOCH_FILE].concat(), cx)?;
        let log: Log<C> = Log::open(&[folder, LOG_FILE].concat(), cx)?;
        // Entries of a new epoch can become durable before the epoch itself. The replica has not sent anything in that epoch yet.
        if Epoch(epoch.get()[0]) < log.last().epoch {
            epoch.set([log.last().epoch.0]);
        }
        cx.emit(started(Epoch(epoch.get()[0]), log.last()));
        cx.point("recovered");
        Ok(Storage { epoch, log, directory: DirectorySync::start(cx) })
    }

    /// The latest known epoch.
    #[inline]
    pub(crate) fn epoch(&self) -> Epoch {
        Epoch(self.epoch.get()[0])
    }

    pub(crate) fn set_epoch(&mut self, epoch: Epoch) {
        self.epoch.set([epoch.0]);
    }

    #[inline]
    pub(crate) fn epoch_is_durable(&self) -> bool {
        self.directory.durable() && self.epoch.durable()
    }

    /// The index up to which the log would survive a power failure.
    #[inline]
    pub(crate) fn durable(&self) -> Index {
        if self.directory.durable() { self.log.durable() } else { Index::ZERO }
    }

    /// The claim that these disks have this log up to `index`; `None` if the log has no such entry.
    pub(crate) fn claim(&self, index: Index, on: Disks) -> Option<Claim> {
        self.log.entry(index).and(self.log.digest(index)).map(|log| Claim::Durable { index, log, on })
    }

    /// Writes all changes, and starts their syncs.
    pub(crate) fn flush<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        self.epoch.flush(cx).and(self.log.flush(cx))
    }

    pub(crate) fn on_synced<S: System>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.directory.on_synced(sync, result, cx);
        self.epoch.on_synced(sync, result);
        self.log.on_synced(sync, result);
    }
}

/// The epoch of a replica that would survive a power failure now, for monitors.
pub(crate) fn epoch_on_disk(disk: &Disk, folder: &str) -> u64 {
    let [epoch] = DurableRegister::on_disk(disk, &[folder, EPOCH_FILE].concat());
    epoch
}

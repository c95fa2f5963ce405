//! The configuration on the arbiter's disk.

use stormglass_core::context::Context;
use stormglass_core::disk::{Disk, DiskError, SyncId};
use stormglass_core::id::NodeId;
use stormglass_core::journal::Replay;
use stormglass_core::system::System;
use stormglass_kit::{DurableRegister, RecoveryError};

use super::message::Configuration;
use super::types::Epoch;
use crate::common::ReplicaSet;

/// The file with the arbiter's configuration.
const CONFIGURATION_FILE: &str = "configuration";

/// The epoch, the version, the primary (its id plus one, or 0 for none), the in-sync set, and the replicas that had answered before
/// the appointment.
type EncodedConfiguration = [u64; 5];

/// The configuration and its file.
#[derive(Clone, Debug)]
pub(super) struct StoredConfiguration {
    register: DurableRegister<5>,
    /// The in-sync set of a new cluster: all replicas, because all are empty.
    initial_in_sync: ReplicaSet,
}

impl StoredConfiguration {
    /// Reads the configuration from disk.
    pub(super) fn open<S: System>(
        folder: &str,
        initial_in_sync: ReplicaSet,
        cx: &mut Context<'_, S>,
    ) -> Result<StoredConfiguration, RecoveryError> {
        Ok(StoredConfiguration {
            register: DurableRegister::open(&[folder, CONFIGURATION_FILE].concat(), cx)?,
            initial_in_sync,
        })
    }

    /// The current configuration.
    pub(super) fn current(&self) -> Configuration {
        let mut current = decode(self.register.get());
        if current.in_sync == ReplicaSet::default() {
            current.in_sync = self.initial_in_sync;
        }
        current
    }

    /// The replicas that had answered when the primary was appointed.
    pub(super) fn answered(&self) -> ReplicaSet {
        ReplicaSet(self.register.get()[4])
    }

    /// Starts a new epoch without a primary. Keeps the in-sync set, because the next primary is chosen from it.
    pub(super) fn seal(&mut self, epoch: Epoch) {
        let Configuration { in_sync, .. } = self.current();
        self.register.set([epoch.0, 0, 0, in_sync.0, 0]);
    }

    /// Sets the primary of the epoch.
    pub(super) fn appoint(&mut self, primary: NodeId, in_sync: ReplicaSet, answered: ReplicaSet) {
        let epoch = self.current().epoch;
        self.register.set([epoch.0, 1, u64::from(primary.0) + 1, in_sync.0, answered.0]);
    }

    /// Changes the in-sync set within the epoch.
    pub(super) fn reconfigure(&mut self, in_sync: ReplicaSet) {
        let [epoch, version, primary, _, answered] = self.register.get();
        self.register.set([epoch, version + 1, primary, in_sync.0, answered]);
    }

    /// Whether the configuration would survive a power failure.
    pub(super) fn durable(&self) -> bool {
        self.register.durable()
    }

    /// Writes changes, and starts a sync.
    pub(super) fn flush<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        self.register.flush(cx)
    }

    /// Handles a completed sync.
    pub(super) fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        self.register.on_synced(sync, result);
    }
}

/// The configuration that would survive a power failure now, for monitors. It is empty on a new disk.
pub(super) fn durable_configuration(disk: &Disk, folder: &str) -> Configuration {
    decode(DurableRegister::on_disk(disk, &[folder, CONFIGURATION_FILE].concat()))
}

/// The last durable configuration before any torn record, for monitors. A restart discards the records behind a torn one.
pub(super) fn recoverable_configuration(disk: &Disk, folder: &str) -> Option<Configuration> {
    let (file, mut replay) = (disk.durable(&[folder, CONFIGURATION_FILE].concat())?, Replay::default());
    std::iter::from_fn(|| replay.next(file)).last().map(decode)
}

fn decode([epoch, version, primary, in_sync, _]: EncodedConfiguration) -> Configuration {
    let primary = primary.checked_sub(1).map(|id| NodeId(id as u32));
    Configuration { epoch: Epoch(epoch), version, primary, in_sync: ReplicaSet(in_sync) }
}

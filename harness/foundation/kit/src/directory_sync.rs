//! The sync of a node's directory. A new file disappears in a power failure if its directory was not synced, even if the
//! file itself was.

use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::system::System;

/// Whether the names of the files are durable. A node creates its files at its first start and never later.
#[derive(Clone, Debug)]
pub struct DirectorySync {
    durable: bool,
    sync: Option<SyncId>,
}

impl DirectorySync {
    /// Starts a sync of the directory with the files that exist now.
    pub fn start<S: System>(cx: &mut Context<'_, S>) -> DirectorySync {
        DirectorySync { durable: false, sync: Some(cx.disk().sync_directory()) }
    }

    /// Whether the sync has succeeded.
    #[inline]
    pub fn durable(&self) -> bool {
        self.durable
    }

    /// Handles a completed sync. If the sync of the directory failed, another one starts.
    pub fn on_synced<S: System>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        if self.sync != Some(sync) {
            return;
        }
        match result {
            Ok(()) => {
                self.durable = true;
                self.sync = None;
            }
            Err(_) => *self = DirectorySync::start(cx),
        }
    }
}

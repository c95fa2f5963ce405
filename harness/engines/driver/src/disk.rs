//! The simulated disk of an application's server, with async syncs.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context as TaskContext, Poll};

use stormglass_core::context::DiskHandle;
use stormglass_core::disk::{DiskError, FileId, SyncId};

use crate::application::Application;
use crate::host::Handle;
use crate::hosted::Hosted;

/// A server's disk. A crash reverts files to what was last synced, or to a state in between.
pub struct HostDisk<A: Application> {
    handle: Handle<A>,
}

impl<A: Application> Clone for HostDisk<A> {
    fn clone(&self) -> Self {
        HostDisk { handle: self.handle.clone() }
    }
}

impl<A: Application> HostDisk<A> {
    pub(crate) fn of(handle: Handle<A>) -> HostDisk<A> {
        HostDisk { handle }
    }

    /// Accesses the disk immediately: opens, reads, writes, renames. The closure sees all earlier writes. Only a completed [`sync`](HostDisk::sync)
    /// makes them durable.
    ///
    /// # Errors
    /// Returns the error of the closure.
    pub fn with<T>(
        &self,
        work: impl FnOnce(&mut DiskHandle<'_, Hosted<A>>) -> Result<T, DiskError>,
    ) -> Result<T, DiskError> {
        self.handle.step(|cx| work(&mut cx.disk())).unwrap_or_else(|| {
            self.handle.shared_run().count_refused_access();
            Err(DiskError::Io)
        })
    }

    /// Makes the current content of `file` durable.
    ///
    /// # Errors
    /// If the disk reports an error. Then no earlier write may be assumed to be durable.
    pub fn sync(&self, file: FileId) -> impl Future<Output = Result<(), DiskError>> + Send + use<A> {
        let sync = self.handle.step(|cx| cx.disk().sync(file));
        Syncing { handle: self.handle.clone(), sync }
    }

    /// Makes the current file names durable.
    ///
    /// # Errors
    /// See [`HostDisk::sync`].
    pub fn sync_directory(&self) -> impl Future<Output = Result<(), DiskError>> + Send + use<A> {
        let sync = self.handle.step(|cx| cx.disk().sync_directory());
        Syncing { handle: self.handle.clone(), sync }
    }
}

/// A sync in progress.
struct Syncing<A: Application> {
    handle: Handle<A>,
    sync: Option<SyncId>,
}

impl<A: Application> Future for Syncing<A> {
    type Output = Result<(), DiskError>;

    fn poll(self: Pin<&mut Self>, cx: &mut TaskContext<'_>) -> Poll<Self::Output> {
        let (shared_run, host) = (self.handle.shared_run(), self.handle.index());
        let result = shared_run.driver.with_node(host, |node| {
            let index = node.synced.iter().position(|&(other, _)| Some(other) == self.sync)?;
            node.synced.remove(index).map(|(_, result)| result)
        });
        match result.flatten() {
            Some(result) => Poll::Ready(result),
            None => shared_run.wait(host, cx),
        }
    }
}

//! The disk of a host without the type of its application.

use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use stormglass_core::context::DiskHandle;
use stormglass_core::disk::{DiskError, FileId, SyncTarget};
use stormglass_core::id::Address;
use stormglass_core::system::System;
use stormglass_engine_driver::{Application, HostDisk};

use crate::current::CurrentHost;

/// How long a change of a path takes. A crash can then separate two changes, and a loop that retries lets time pass.
const CHANGE_TIME: Duration = Duration::from_millis(1);

/// A handle to the disk of a host.
#[derive(Clone)]
pub(crate) struct Volume {
    disk: Arc<dyn AnyHostDisk>,
    host: Address,
}

impl Volume {
    pub(crate) fn new<A: Application>(disk: HostDisk<A>, host: Address) -> Volume {
        Volume { disk: Arc::new(disk), host }
    }

    pub(super) fn current() -> io::Result<Volume> {
        let why = "`stormglass_turmoil::fs` works only in the tasks of an application on turmoil";
        CurrentHost::get().map(|host| host.volume).ok_or_else(|| io::Error::new(ErrorKind::Unsupported, why))
    }

    /// Accesses the disk. This is pending for ever if the host has crashed: its tasks must not see an error that no real program sees.
    pub(super) fn poll<T>(&self, mut work: impl FnMut(&mut dyn Files) -> T) -> Poll<T> {
        let mut result = Poll::Pending;
        self.disk.access(&mut |files| result = Poll::Ready(work(files)));
        result
    }

    /// Lets other tasks run, as tokio's files do, and then accesses the disk.
    pub(super) async fn access<T>(&self, mut work: impl FnMut(&mut dyn Files) -> T) -> T {
        tokio::task::yield_now().await;
        poll_fn(|_| self.poll(&mut work)).await
    }

    pub(super) async fn sync(&self, target: SyncTarget) -> io::Result<()> {
        match self.host {
            Address::Node(_) => self.disk.begin_sync(target).await.map_err(io_error),
            // Nothing on the disk of a client outlives it.
            Address::Client(_) => Ok(()),
        }
    }
}

/// Reads from the disk of the calling host. An error names the path, and takes time.
pub(super) async fn inspect<T>(
    path: &Path,
    work: impl FnMut(&mut dyn Files) -> io::Result<T>,
) -> io::Result<T> {
    let result = Volume::current()?.access(work).await;
    if result.is_err() {
        tokio::time::sleep(CHANGE_TIME).await;
    }
    result.map_err(|error| io::Error::new(error.kind(), format!("`{}`: {error}", path.display())))
}

/// As [`inspect`], for work that changes the disk.
pub(super) async fn change<T>(
    path: &Path,
    work: impl FnMut(&mut dyn Files) -> io::Result<T>,
) -> io::Result<T> {
    let done = inspect(path, work).await?;
    tokio::time::sleep(CHANGE_TIME).await;
    Ok(done)
}

type Syncing = Pin<Box<dyn Future<Output = Result<(), DiskError>> + Send>>;

trait AnyHostDisk: Send + Sync {
    /// Does nothing if the host has crashed.
    fn access(&self, work: &mut dyn FnMut(&mut dyn Files));
    fn begin_sync(&self, target: SyncTarget) -> Syncing;
}

impl<A: Application> AnyHostDisk for HostDisk<A> {
    fn access(&self, work: &mut dyn FnMut(&mut dyn Files)) {
        _ = self.with(|disk| {
            work(disk);
            Ok(())
        });
    }

    fn begin_sync(&self, target: SyncTarget) -> Syncing {
        match target {
            SyncTarget::File(file) => Box::pin(self.sync(file)),
            SyncTarget::Directory => Box::pin(self.sync_directory()),
        }
    }
}

/// The methods of [`DiskHandle`], with the errors of `std`.
pub(super) trait Files {
    fn names_with_prefix(&self, prefix: &str) -> Vec<String>;
    fn exists(&self, name: &str) -> bool;
    fn len(&self, file: FileId) -> u64;
    fn open(&mut self, name: &str) -> io::Result<FileId>;
    fn read(&mut self, file: FileId) -> io::Result<&[u8]>;
    fn write(&mut self, file: FileId, offset: u64, bytes: &[u8]) -> io::Result<()>;
    fn set_len(&mut self, file: FileId, len: u64) -> io::Result<()>;
    fn rename(&mut self, from: &str, to: &str) -> io::Result<()>;
    fn rename_folder(&mut self, from: &str, to: &str);
    fn remove(&mut self, name: &str) -> io::Result<()>;
}

impl<S: System> Files for DiskHandle<'_, S> {
    fn names_with_prefix(&self, prefix: &str) -> Vec<String> {
        self.names().filter(|name| name.starts_with(prefix)).map(str::to_owned).collect()
    }

    fn exists(&self, name: &str) -> bool {
        self.exists(name)
    }

    fn len(&self, file: FileId) -> u64 {
        self.len(file)
    }

    fn open(&mut self, name: &str) -> io::Result<FileId> {
        self.open(name).map_err(io_error)
    }

    fn read(&mut self, file: FileId) -> io::Result<&[u8]> {
        self.read(file).map_err(io_error)
    }

    fn write(&mut self, file: FileId, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.write(file, offset, bytes).map_err(io_error)
    }

    fn set_len(&mut self, file: FileId, len: u64) -> io::Result<()> {
        self.set_len(file, len).map_err(io_error)
    }

    fn rename(&mut self, from: &str, to: &str) -> io::Result<()> {
        self.rename(from, to).map_err(io_error)
    }

    fn rename_folder(&mut self, from: &str, to: &str) {
        self.rename_folder(from, to);
    }

    fn remove(&mut self, name: &str) -> io::Result<()> {
        self.remove(name).map_err(io_error)
    }
}

fn io_error(error: DiskError) -> io::Error {
    let kind = match error {
        DiskError::NotFound => ErrorKind::NotFound,
        DiskError::Io => ErrorKind::Other,
        DiskError::Full => ErrorKind::StorageFull,
    };
    io::Error::new(kind, error)
}

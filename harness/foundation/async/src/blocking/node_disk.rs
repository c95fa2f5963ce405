//! The disk of a node without the type of its system, and with the errors of the standard library.

use std::io::{Error, ErrorKind, Result};

use stormglass_core::disk::{DiskError, FileId, SyncTarget};
use stormglass_core::system::System;

use super::call::Running;
use crate::AsyncContext;

pub(super) trait NodeDisk {
    fn open(&self, name: &str) -> Result<FileId>;
    fn exists(&self, name: &str) -> bool;
    fn rename(&self, from: &str, to: &str) -> Result<()>;
    fn remove(&self, name: &str) -> Result<()>;
    fn len(&self, file: FileId) -> u64;
    fn read(&self, file: FileId, offset: u64, buffer: &mut [u8]) -> Result<()>;
    fn write(&self, file: FileId, offset: u64, bytes: &[u8]) -> Result<()>;
    fn set_len(&self, file: FileId, len: u64) -> Result<()>;
    fn sync(&self, target: SyncTarget, call: Running<'_>) -> Result<()>;
}

impl<S: System> NodeDisk for AsyncContext<S> {
    fn open(&self, name: &str) -> Result<FileId> {
        self.disk(|disk| disk.open(name)).map_err(standard)
    }

    fn exists(&self, name: &str) -> bool {
        self.disk(|disk| disk.exists(name))
    }

    fn rename(&self, from: &str, to: &str) -> Result<()> {
        self.disk(|disk| disk.rename(from, to)).map_err(standard)
    }

    fn remove(&self, name: &str) -> Result<()> {
        self.disk(|disk| disk.remove(name)).map_err(standard)
    }

    fn len(&self, file: FileId) -> u64 {
        self.disk(|disk| disk.len(file))
    }

    fn read(&self, file: FileId, offset: u64, buffer: &mut [u8]) -> Result<()> {
        self.disk(|disk| {
            let content = disk.read(file).map_err(standard)?;
            let bytes =
                usize::try_from(offset).ok().and_then(|offset| content.get(offset..)?.get(..buffer.len()));
            buffer.copy_from_slice(bytes.ok_or(ErrorKind::UnexpectedEof)?);
            Ok(())
        })
    }

    fn write(&self, file: FileId, offset: u64, bytes: &[u8]) -> Result<()> {
        self.disk(|disk| disk.write(file, offset, bytes)).map_err(standard)
    }

    fn set_len(&self, file: FileId, len: u64) -> Result<()> {
        self.disk(|disk| disk.set_len(file, len)).map_err(standard)
    }

    fn sync(&self, target: SyncTarget, call: Running<'_>) -> Result<()> {
        let sync = self.disk(|disk| match target {
            SyncTarget::File(file) => disk.sync(file),
            SyncTarget::Directory => disk.sync_directory(),
        });
        call.wait(|waker| self.poll_sync(sync, waker))?.map_err(standard)
    }
}

fn standard(error: DiskError) -> Error {
    let kind = match error {
        DiskError::NotFound => ErrorKind::NotFound,
        DiskError::Full => ErrorKind::StorageFull,
        DiskError::Io => ErrorKind::Other,
    };
    Error::new(kind, error)
}

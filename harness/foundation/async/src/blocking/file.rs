//! A file whose methods return when they are done.

use std::io::Result;
use std::sync::Arc;

use stormglass_core::disk::{FileId, SyncTarget};

use super::Boot;
use super::call::enter;

/// A file on the simulated disk. It works in every call of [`blocking`](crate::blocking()) of its node, until the node crashes.
///
/// It is `Send` and `Sync` because engines require that. Using it on another thread fails the run.
#[derive(Clone, Debug)]
pub struct File {
    pub(super) boot: Arc<Boot>,
    pub(super) id: FileId,
}

impl File {
    /// The length in bytes.
    pub fn len(&self) -> Result<u64> {
        enter(&self.boot, |call| Ok(call.disk().len(self.id)))
    }

    /// Whether the length is zero.
    pub fn is_empty(&self) -> Result<bool> {
        Ok(self.len()? == 0)
    }

    /// Fills `buffer` with the bytes at `offset`. Fails with `UnexpectedEof` if the file is too short.
    pub fn read(&self, offset: u64, buffer: &mut [u8]) -> Result<()> {
        enter(&self.boot, |call| call.disk().read(self.id, offset, buffer))
    }

    /// Writes all `bytes` at `offset`, into the page cache. The file grows if necessary.
    pub fn write(&self, offset: u64, bytes: &[u8]) -> Result<()> {
        enter(&self.boot, |call| {
            call.count_written(bytes.len());
            call.disk().write(self.id, offset, bytes)
        })
    }

    /// Truncates the file, or extends it with zeros.
    pub fn set_len(&self, len: u64) -> Result<()> {
        enter(&self.boot, |call| call.disk().set_len(self.id, len))
    }

    /// Blocks until the current content and length are durable.
    pub fn sync(&self) -> Result<()> {
        enter(&self.boot, |call| call.disk().sync(SyncTarget::File(self.id), call))
    }
}

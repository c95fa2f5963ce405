//! An open file.

use std::fmt;
use std::io::{self, ErrorKind, SeekFrom};
use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::task::{Context, Poll, ready};

use stormglass_core::disk::SyncTarget;
use tokio::io::{AsyncRead, AsyncSeek, AsyncWrite, ReadBuf};

use super::tree::Entry;
use super::volume::{Files, Volume};
use super::{Metadata, OpenOptions};

/// The simulation keeps files in memory, with their holes.
const MAX_LEN: u64 = 256 << 20;

/// An open file or directory on the disk of a host.
pub struct File {
    volume: Volume,
    entry: Entry,
    options: OpenOptions,
    /// Shared with clones.
    position: Arc<AtomicU64>,
    /// The seek that has been started.
    seek: Option<SeekFrom>,
}

impl File {
    /// Opens a file for reading, or a directory for syncing.
    pub async fn open(path: impl AsRef<Path>) -> io::Result<File> {
        File::options().read(true).open(path).await
    }

    /// Creates or truncates a file, and opens it for writing.
    pub async fn create(path: impl AsRef<Path>) -> io::Result<File> {
        File::options().write(true).create(true).truncate(true).open(path).await
    }

    /// Creates a file for reading and writing. Fails if it exists.
    pub async fn create_new<P: AsRef<Path>>(path: P) -> io::Result<File> {
        File::options().read(true).write(true).create_new(true).open(path).await
    }

    /// The same as [`OpenOptions::new`].
    #[must_use]
    pub fn options() -> OpenOptions {
        OpenOptions::new()
    }

    /// Makes the content and length of a file durable, but not its name. For a directory, makes all names durable.
    pub async fn sync_all(&self) -> io::Result<()> {
        self.volume.sync(self.entry.file().map_or(SyncTarget::Directory, SyncTarget::File)).await
    }

    /// The same as [`sync_all`](File::sync_all), because files have no times.
    pub async fn sync_data(&self) -> io::Result<()> {
        self.sync_all().await
    }

    /// Truncates the file, or extends it with zeros.
    pub async fn set_len(&self, len: u64) -> io::Result<()> {
        if !self.options.writes() {
            return Err(io::Error::new(ErrorKind::InvalidInput, "the file is not open for writing"));
        }
        self.volume.access(|files| files.set_len(self.entry.file()?, within_limit(len)?)).await
    }

    /// The type and length.
    pub async fn metadata(&self) -> io::Result<Metadata> {
        Ok(self.volume.access(|files| Metadata::of(self.entry, files)).await)
    }

    /// Another handle, which shares the position with this one.
    pub async fn try_clone(&self) -> io::Result<File> {
        Ok(File {
            position: self.position.clone(),
            ..File::new(self.volume.clone(), self.entry, self.options.clone())
        })
    }

    pub(super) fn new(volume: Volume, entry: Entry, options: OpenOptions) -> File {
        File { volume, entry, options, position: Arc::default(), seek: None }
    }

    pub(super) fn write_to(&self, files: &mut dyn Files, bytes: &[u8]) -> io::Result<usize> {
        if bytes.is_empty() {
            return Ok(0);
        }
        if !self.options.writes() {
            return Err(io::Error::other("the file is not open for writing"));
        }
        let file = self.entry.file()?;
        let offset = if self.options.append { files.len(file) } else { self.position.load(Relaxed) };
        let end = within_limit(offset + bytes.len() as u64)?;
        files.write(file, offset, bytes)?;
        self.position.store(end, Relaxed);
        Ok(bytes.len())
    }

    fn read_from(&self, files: &mut dyn Files, buffer: &mut ReadBuf<'_>) -> io::Result<()> {
        if !self.options.read {
            return Err(io::Error::other("the file is not open for reading"));
        }
        let content = files.read(self.entry.file()?)?;
        let rest = &content[self.position.load(Relaxed).min(content.len() as u64) as usize..];
        let length = rest.len().min(buffer.remaining());
        buffer.put_slice(&rest[..length]);
        self.position.fetch_add(length as u64, Relaxed);
        Ok(())
    }
}

impl AsyncRead for File {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        ready!(self.as_mut().poll_complete(cx))?;
        self.volume.poll(|files| self.read_from(files, buffer))
    }
}

impl AsyncWrite for File {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        ready!(self.as_mut().poll_complete(cx))?;
        self.volume.poll(|files| self.write_to(files, bytes))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll_flush(cx)
    }
}

impl AsyncSeek for File {
    fn start_seek(mut self: Pin<&mut Self>, to: SeekFrom) -> io::Result<()> {
        if self.seek.is_some() {
            return Err(io::Error::other("another seek has not been completed"));
        }
        self.seek = Some(to);
        Ok(())
    }

    fn poll_complete(mut self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<u64>> {
        let (base, offset) = match self.seek.take().unwrap_or(SeekFrom::Current(0)) {
            SeekFrom::Start(position) => (position, 0),
            SeekFrom::Current(offset) => (self.position.load(Relaxed), offset),
            SeekFrom::End(offset) => {
                (ready!(self.volume.poll(|files| Metadata::of(self.entry, files))).len(), offset)
            }
        };
        let position = base.checked_add_signed(offset).filter(|&position| i64::try_from(position).is_ok());
        let position = position.ok_or(ErrorKind::InvalidInput)?;
        self.position.store(position, Relaxed);
        Poll::Ready(Ok(position))
    }
}

impl fmt::Debug for File {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("File").field("entry", &self.entry).field("position", &self.position).finish()
    }
}

fn within_limit(len: u64) -> io::Result<u64> {
    let why = || format!("a simulated file has at most {MAX_LEN} bytes, not {len}");
    if len <= MAX_LEN { Ok(len) } else { Err(io::Error::new(ErrorKind::FileTooLarge, why())) }
}

//! A file with a position, for code that takes `Read + Write + Seek`.

use std::io::{Error, ErrorKind, Read, Result, Seek, SeekFrom, Write};

use super::File;

/// A [`File`] with a position. As with a file of the standard library, `flush` does not sync.
#[derive(Clone, Debug)]
pub struct Cursor {
    file: File,
    position: u64,
    flush_syncs: bool,
}

impl File {
    /// This file as `Read + Write + Seek`, at position zero.
    #[must_use]
    pub fn cursor(&self) -> Cursor {
        Cursor { file: self.clone(), position: 0, flush_syncs: false }
    }
}

impl Cursor {
    /// Makes `flush` sync the file, for a library that has no other way to ask for that.
    #[must_use]
    pub fn sync_on_flush(self) -> Cursor {
        Cursor { flush_syncs: true, ..self }
    }
}

impl Read for Cursor {
    fn read(&mut self, buffer: &mut [u8]) -> Result<usize> {
        let len = self.file.len()?.saturating_sub(self.position).min(buffer.len() as u64);
        if len > 0 {
            self.file.read(self.position, &mut buffer[..len as usize])?;
        }
        self.position += len;
        Ok(len as usize)
    }
}

impl Write for Cursor {
    fn write(&mut self, bytes: &[u8]) -> Result<usize> {
        if !bytes.is_empty() {
            self.file.write(self.position, bytes)?;
        }
        self.position += bytes.len() as u64;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> Result<()> {
        if self.flush_syncs { self.file.sync() } else { Ok(()) }
    }
}

impl Seek for Cursor {
    fn seek(&mut self, to: SeekFrom) -> Result<u64> {
        let position = match to {
            SeekFrom::Start(position) => Some(position),
            SeekFrom::Current(by) => self.position.checked_add_signed(by),
            SeekFrom::End(by) => self.file.len()?.checked_add_signed(by),
        };
        self.position =
            position.ok_or_else(|| Error::new(ErrorKind::InvalidInput, "the position is out of range"))?;
        Ok(self.position)
    }
}

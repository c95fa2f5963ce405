//! NOR flash in a file. Erasing sets the bits of a page, and writing can only clear bits.
//!
//! The flash fits into one sector and changes word by word. So with `atomic-write = 512`, a crash leaves a prefix of a write or an erasure.

use std::io;

use embedded_storage_async::nor_flash::{
    ErrorType, MultiwriteNorFlash, NorFlash, NorFlashErrorKind, ReadNorFlash,
};

use crate::engine::Medium;

pub(crate) const CAPACITY: usize = 4 * PAGE;
pub(crate) const PAGE: usize = 128;
const WORD: usize = 4;

pub(crate) struct Flash(Medium);

impl Flash {
    pub(crate) fn open(medium: Medium) -> io::Result<Flash> {
        medium.access(|file| {
            if file.is_empty()? {
                file.write(0, &[0xff; CAPACITY])?;
            }
            // Flash has no page cache: what can be read is durable.
            file.sync()
        })?;
        Ok(Flash(medium))
    }

    fn replace(&self, offset: u32, bytes: &[u8]) -> Result<(), NorFlashErrorKind> {
        let replaced = self.0.access(|file| {
            for (offset, word) in (offset..).step_by(WORD).zip(bytes.chunks(WORD)) {
                file.write(offset.into(), word)?;
            }
            file.sync()
        });
        replaced.map_err(|_| NorFlashErrorKind::Other)
    }
}

impl ErrorType for Flash {
    type Error = NorFlashErrorKind;
}

impl ReadNorFlash for Flash {
    const READ_SIZE: usize = 1;

    async fn read(&mut self, offset: u32, bytes: &mut [u8]) -> Result<(), NorFlashErrorKind> {
        self.0.access(|file| file.read(offset.into(), bytes)).map_err(|_| NorFlashErrorKind::Other)
    }

    fn capacity(&self) -> usize {
        CAPACITY
    }
}

impl NorFlash for Flash {
    const WRITE_SIZE: usize = WORD;
    const ERASE_SIZE: usize = PAGE;

    async fn erase(&mut self, from: u32, to: u32) -> Result<(), NorFlashErrorKind> {
        self.replace(from, &[0xff; CAPACITY][from as usize..to as usize])
    }

    async fn write(&mut self, offset: u32, bytes: &[u8]) -> Result<(), NorFlashErrorKind> {
        let cells = &mut [0; CAPACITY][..bytes.len()];
        self.read(offset, cells).await?;
        cells.iter_mut().zip(bytes).for_each(|(cell, byte)| *cell &= byte);
        self.replace(offset, cells)
    }
}

impl MultiwriteNorFlash for Flash {}

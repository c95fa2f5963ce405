//! Pipes and FIFOs.

use std::collections::VecDeque;

use nix::errno::Errno;

use crate::readiness::{Edges, Readiness};

/// Writes up to this size are atomic.
const ATOMIC: usize = 4096;

#[derive(Clone, Debug)]
pub(crate) struct Pipe {
    pub(crate) bytes: VecDeque<u8>,
    pub(crate) capacity: usize,
    pub(crate) readers: u32,
    pub(crate) writers: u32,
    /// How often it was opened for reading and for writing.
    pub(crate) opened: [u64; 2],
    edges: Edges,
}

impl Default for Pipe {
    fn default() -> Pipe {
        Pipe {
            bytes: VecDeque::new(),
            capacity: 1 << 16,
            readers: 0,
            writers: 0,
            opened: [0; 2],
            edges: Edges::default(),
        }
    }
}

impl Pipe {
    pub(super) fn open(&mut self, reads: bool, writes: bool) {
        (self.readers, self.writers) = (self.readers + u32::from(reads), self.writers + u32::from(writes));
        self.opened = [self.opened[0] + u64::from(reads), self.opened[1] + u64::from(writes)];
    }

    /// Returns whether that was the last end.
    pub(super) fn close(&mut self, reads: bool, writes: bool) -> bool {
        (self.readers, self.writers) = (self.readers - u32::from(reads), self.writers - u32::from(writes));
        if self.readers == 0 || self.writers == 0 {
            self.edges.both();
        }
        self.readers + self.writers == 0
    }

    pub(super) fn readiness(&self, reads: bool, writes: bool) -> Readiness {
        Readiness::new(self.edges)
            .with(libc::POLLIN, reads && !self.bytes.is_empty())
            .with(libc::POLLHUP, reads && self.writers == 0 && self.opened[1] > 0)
            .with(libc::POLLOUT, writes && self.space() >= ATOMIC)
            .with(libc::POLLERR, writes && self.readers == 0)
    }

    fn space(&self) -> usize {
        self.capacity.saturating_sub(self.bytes.len())
    }

    pub(crate) fn read(&mut self, most: usize) -> Result<Vec<u8>, Errno> {
        if self.bytes.is_empty() && self.writers > 0 && most > 0 {
            return Err(Errno::EAGAIN);
        }
        if self.space() < ATOMIC {
            self.edges.writable();
        }
        Ok(self.bytes.drain(..most.min(self.bytes.len())).collect())
    }

    /// What a read would return.
    pub(crate) fn peek(&self, most: usize) -> Result<Vec<u8>, Errno> {
        match self.bytes.is_empty() && self.writers > 0 && most > 0 {
            true => Err(Errno::EAGAIN),
            false => Ok(self.bytes.iter().take(most).copied().collect()),
        }
    }

    pub(crate) fn write(&mut self, bytes: &[u8]) -> Result<usize, Errno> {
        let len = bytes.len().min(self.space());
        match self.readers {
            _ if bytes.is_empty() => return Ok(0),
            0 => return Err(Errno::EPIPE),
            _ if len < bytes.len().min(ATOMIC) => return Err(Errno::EAGAIN),
            _ => self.append(&bytes[..len]),
        }
        Ok(len)
    }

    /// Adds bytes, also beyond the capacity.
    pub(crate) fn append(&mut self, bytes: &[u8]) {
        self.bytes.extend(bytes);
        self.edges.readable();
    }
}

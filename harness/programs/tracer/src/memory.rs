//! Copies from and to the memory of a stopped program.

use std::io::{IoSlice, IoSliceMut};

use nix::errno::Errno;
use nix::sys::ptrace;
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};
use nix::unistd::Pid;

use crate::page::PAGE;
use crate::visit::{self, ZONE};

/// The memory of a process. An address that the program could not use gives `EFAULT`.
#[derive(Clone, Copy, Debug)]
pub struct Memory(
    pub(crate) Pid,
    /// If it is prepared for visits, the thread on which the supervisor runs there.
    pub(crate) Option<Pid>,
);

impl Memory {
    /// Fills `buffer` from an address.
    ///
    /// # Errors
    /// If not all of it is readable.
    pub fn read(self, address: u64, buffer: &mut [u8]) -> Result<(), Errno> {
        let (len, place) = (buffer.len(), buffer.as_mut_ptr());
        let remote = [RemoteIoVec { base: address as usize, len }];
        self.copy(address, len, (place, address as _), &mut || {
            process_vm_readv(self.0, &mut [IoSliceMut::new(buffer)], &remote)
        })
    }

    /// Writes `bytes` to an address.
    ///
    /// # Errors
    /// If not all of it is writable.
    pub fn write(self, address: u64, bytes: &[u8]) -> Result<(), Errno> {
        let (len, places) = (bytes.len(), (address as _, bytes.as_ptr()));
        let remote = [RemoteIoVec { base: address as usize, len }];
        self.copy(address, len, places, &mut || process_vm_writev(self.0, &[IoSlice::new(bytes)], &remote))
    }

    /// Copies from the second place to the first. One of them is `address`, and the other one a slice of this length.
    #[allow(unsafe_code, reason = "a visiting supervisor copies without a call")]
    fn copy(
        self,
        address: u64,
        len: usize,
        (to, from): (*mut u8, *const u8),
        by_call: &mut dyn FnMut() -> nix::Result<usize>,
    ) -> Result<(), Errno> {
        if let Some(carrier) = self.1.filter(|_| len > 0) {
            if address < ZONE.end && address.saturating_add(len as u64) > ZONE.start {
                return Err(Errno::EFAULT);
            }
            // SAFETY: the program's bytes lie outside the zone.
            if unsafe { visit::copy(to, from, len, carrier) } {
                return Ok(());
            }
        }
        visit::leave_unless(self.1.filter(|_| len == 0));
        // In Linux, a call can grow the stack.
        let is_whole = len == 0 || by_call() == Ok(len) || self.grow_stack(address) && by_call() == Ok(len);
        is_whole.then_some(()).ok_or(Errno::EFAULT)
    }

    /// Reads a fixed number of bytes.
    ///
    /// # Errors
    /// If they are not readable.
    pub fn array<const N: usize>(self, address: u64) -> Result<[u8; N], Errno> {
        let mut bytes = [0; N];
        self.read(address, &mut bytes).map(|()| bytes)
    }

    /// Reads a structure of 64-bit fields.
    ///
    /// # Errors
    /// If it is not readable.
    pub fn words<const N: usize>(self, address: u64) -> Result<[u64; N], Errno> {
        let mut words = [[0; 8]; N];
        self.read(address, words.as_flattened_mut()).map(|()| words.map(u64::from_ne_bytes))
    }

    /// Writes a structure of 64-bit fields.
    ///
    /// # Errors
    /// If it is not writable.
    pub fn write_words<const N: usize>(self, address: u64, words: [u64; N]) -> Result<(), Errno> {
        self.write(address, words.map(u64::to_ne_bytes).as_flattened())
    }

    /// Reads a string up to its zero byte.
    ///
    /// # Errors
    /// `ENAMETOOLONG` if it has `limit` bytes or more, or `EFAULT`.
    pub fn string(self, address: u64, limit: usize) -> Result<Vec<u8>, Errno> {
        let mut string = Vec::new();
        while string.len() < limit {
            // The next page may not exist.
            let (start, at) = (string.len(), address.wrapping_add(string.len() as u64));
            let len = (PAGE - at % PAGE).min(start.max(256) as u64);
            string.resize(start + len as usize, 0);
            self.read(at, &mut string[start..])?;
            if let Some(end) = memchr::memchr(0, &string).filter(|&end| end < limit) {
                string.truncate(end);
                return Ok(string);
            }
        }
        Err(Errno::ENAMETOOLONG)
    }

    /// Writes bytes, also where the program could not.
    #[doc(hidden)]
    pub fn overwrite(self, address: u64, bytes: &[u8]) -> Result<(), Errno> {
        let by_words = |_| {
            // An aligned word lies in one page.
            (address / 8 * 8..address + bytes.len() as u64).step_by(8).try_for_each(|start| {
                let mut word = ptrace::read(self.0, start as ptrace::AddressType)?.to_ne_bytes();
                for (at, byte) in (start..).zip(&mut word) {
                    *byte = bytes.get(at.wrapping_sub(address) as usize).copied().unwrap_or(*byte);
                }
                self.poke(start, u64::from_ne_bytes(word))
            })
        };
        self.write(address, bytes).or_else(by_words)
    }

    /// Replaces at most eight bytes, also in code. Returns the old word, for [`Memory::poke`].
    pub(crate) fn patch(self, address: u64, bytes: &[u8]) -> Result<u64, Errno> {
        let old = ptrace::read(self.0, address as ptrace::AddressType)? as u64;
        let mut word = old.to_ne_bytes();
        word[..bytes.len()].copy_from_slice(bytes);
        self.poke(address, u64::from_ne_bytes(word)).map(|()| old)
    }

    /// Changes one byte, also in code.
    pub(crate) fn change_byte(self, address: u64, change: impl FnOnce(&mut u8)) -> Result<(), Errno> {
        // An aligned word lies in one page.
        let start = address / 8 * 8;
        let mut word = ptrace::read(self.0, start as ptrace::AddressType)?.to_ne_bytes();
        change(&mut word[(address - start) as usize]);
        self.poke(start, u64::from_ne_bytes(word))
    }

    /// Writes a word, also in code.
    pub(crate) fn poke(self, address: u64, word: u64) -> Result<(), Errno> {
        ptrace::write(self.0, address as ptrace::AddressType, word as libc::c_long)
    }

    /// Lets the stack of the first thread grow down to an address. Only a request of ptrace does that. Returns whether the address exists.
    fn grow_stack(self, address: u64) -> bool {
        ptrace::read(self.0, address as ptrace::AddressType).is_ok()
    }

    /// The bytes of real memory that the process uses, without files and shared memory.
    #[must_use]
    pub fn resident(self) -> u64 {
        let text = std::fs::read_to_string(format!("/proc/{}/statm", self.0)).unwrap_or_default();
        let pages =
            |index| text.split(' ').nth(index).and_then(|field| field.parse::<u64>().ok()).unwrap_or(0);
        pages(1).saturating_sub(pages(2)) * PAGE
    }
}

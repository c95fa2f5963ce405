//! The buffers of a program that one call reads or fills.

use nix::errno::Errno;
use stormglass_tracer::Memory;

const MOST_BUFFERS: u64 = 1024;
/// Linux transfers at most this many bytes in one call.
const LONGEST_TRANSFER: u64 = 0x7fff_f000;

/// Addresses and lengths.
pub(super) struct Buffers(Vec<[u64; 2]>);

impl Buffers {
    pub(super) fn one(address: u64, len: u64) -> Buffers {
        Buffers(vec![[address, len.min(LONGEST_TRANSFER)]])
    }

    /// Reads an array of `struct iovec`.
    pub(super) fn vector(memory: Memory, address: u64, count: u64) -> Result<Buffers, Errno> {
        if count > MOST_BUFFERS {
            return Err(Errno::EINVAL);
        }
        let mut words = vec![[[0; 8]; 2]; count as usize];
        memory.read(address, words.as_flattened_mut().as_flattened_mut())?;
        let buffers = words.into_iter().map(|pair| pair.map(u64::from_ne_bytes));
        let valid = buffers.map(|[address, len]| {
            if (len as i64) < 0 { Err(Errno::EINVAL) } else { Ok([address, len.min(LONGEST_TRANSFER)]) }
        });
        valid.collect::<Result<_, _>>().map(Buffers)
    }

    pub(super) fn len(&self) -> usize {
        self.0.iter().map(|[_, len]| len).sum::<u64>().min(LONGEST_TRANSFER) as usize
    }

    pub(super) fn are_aligned(&self, unit: u64) -> bool {
        self.0.as_flattened().iter().all(|number| number.is_multiple_of(unit))
    }

    /// Copies `len` bytes out of the program, after the first `skip`.
    pub(super) fn read(&self, memory: Memory, skip: usize, len: usize) -> Result<Vec<u8>, Errno> {
        let mut bytes = vec![0; len];
        self.parts(skip, len).try_for_each(|(address, range)| memory.read(address, &mut bytes[range]))?;
        Ok(bytes)
    }

    /// Copies bytes into the program, after the first `skip`.
    pub(super) fn write(&self, memory: Memory, skip: usize, bytes: &[u8]) -> Result<(), Errno> {
        self.parts(skip, bytes.len()).try_for_each(|(address, range)| memory.write(address, &bytes[range]))
    }

    /// The address of each part of a copy, and its place among the copied bytes.
    fn parts(&self, mut skip: usize, len: usize) -> impl Iterator<Item = (u64, std::ops::Range<usize>)> {
        let mut copied = 0;
        self.0.iter().map(move |&[address, size]| {
            let skipped = skip.min(size as usize);
            let part = (size as usize - skipped).min(len - copied);
            (skip, copied) = (skip - skipped, copied + part);
            (address.wrapping_add(skipped as u64), copied - part..copied)
        })
    }
}

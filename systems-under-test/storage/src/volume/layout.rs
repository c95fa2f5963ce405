//! How a block of data becomes a stripe with one chunk on each drive. Only this file knows the difference between the levels.

use super::{Level, Settings};
use crate::sealed::HEADER;

/// The size of a chunk on a drive. It is small, so that short runs fill many stripes.
pub(super) const CHUNK: usize = 256;
/// The bytes of data or parity in a chunk.
const PAYLOAD: usize = CHUNK - HEADER;

/// The bytes of data in a stripe.
pub(super) fn block_size(settings: &Settings) -> usize {
    settings.data_width() * PAYLOAD
}

/// Which part of the block a drive has. `None` if it has the parity, which moves to another drive with each stripe.
pub(super) fn part(settings: &Settings, stripe: usize, drive: usize) -> Option<usize> {
    match settings.level {
        Level::Mirror => Some(0),
        Level::Parity => {
            Some((stripe + drive) % settings.width()).filter(|&part| part < settings.data_width())
        }
    }
}

/// The payload of one drive's chunk.
pub(super) fn split(settings: &Settings, stripe: usize, drive: usize, block: &[u8]) -> [u8; PAYLOAD] {
    match part(settings, stripe, drive) {
        Some(part) => block.as_chunks().0[part],
        None => xor(block.chunks(PAYLOAD)),
    }
}

/// The block, from the payload of each drive that has one. `None` if too many are missing.
pub(super) fn join(settings: &Settings, stripe: usize, payloads: &[Option<&[u8]>]) -> Option<Vec<u8>> {
    if payloads.iter().flatten().count() < settings.data_width() {
        return None;
    }
    let mut block = Vec::with_capacity(block_size(settings));
    for wanted in 0..settings.data_width() {
        let mut drives = (0..payloads.len()).filter(|&drive| part(settings, stripe, drive) == Some(wanted));
        match drives.find_map(|drive| payloads[drive]) {
            Some(payload) => block.extend_from_slice(payload),
            None => block.extend_from_slice(&xor(payloads.iter().flatten().copied())),
        }
    }
    Some(block)
}

fn xor<'a>(payloads: impl Iterator<Item = &'a [u8]>) -> [u8; PAYLOAD] {
    let mut sum = [0; PAYLOAD];
    for payload in payloads {
        for (sum, bytes) in sum.as_chunks_mut().0.iter_mut().zip(payload.as_chunks().0) {
            *sum = (u128::from_le_bytes(*sum) ^ u128::from_le_bytes(*bytes)).to_le_bytes();
        }
    }
    sum
}

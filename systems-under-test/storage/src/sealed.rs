//! The format of everything that this crate writes to a disk.
//!
//! ```text
//!  bytes  0..8    checksum   of the other bytes, and of the place where they belong
//!         8..16   version    the index of a log entry, or the generation of a volume
//!        16..     payload
//! ```

use stormglass_core::random::mix;

/// The bytes before the payload.
pub(crate) const HEADER: usize = 16;

/// Puts a header before `payload`. The result is valid only at `place`, which reveals misdirected writes.
pub(crate) fn seal(place: u64, version: u64, payload: &[u8]) -> Vec<u8> {
    [&hash(mix(place, version), payload).to_le_bytes(), &version.to_le_bytes(), payload].concat()
}

/// The version and the payload. `None` if the checksum is wrong.
pub(crate) fn verified(place: u64, bytes: &[u8]) -> Option<(u64, &[u8])> {
    unverified(bytes).filter(|&(version, payload)| word(bytes, 0) == hash(mix(place, version), payload))
}

/// The version and the payload, whatever the checksum is.
pub(crate) fn unverified(bytes: &[u8]) -> Option<(u64, &[u8])> {
    bytes.get(HEADER..).map(|payload| (word(bytes, 1), payload))
}

/// A hash of 64 bits. It reads whole words, so it is several times as fast as a CRC with a table.
pub(crate) fn hash(seed: u64, mut bytes: &[u8]) -> u64 {
    let mut hash = mix(seed, bytes.len() as u64 + 1);
    while let Some((word, rest)) = bytes.split_first_chunk() {
        // The words are mixed independently, so that the processor can do this in parallel.
        hash ^= mix(u64::from_le_bytes(*word), bytes.len() as u64);
        bytes = rest;
    }
    bytes.iter().fold(hash, |hash, &byte| mix(hash, byte.into()))
}

/// Encodes words of 64 bits.
pub(crate) fn words(words: &[u64]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(8 * words.len());
    words.iter().for_each(|word| bytes.extend_from_slice(&word.to_le_bytes()));
    bytes
}

/// Decodes the word with this index.
pub(crate) fn word(bytes: &[u8], index: usize) -> u64 {
    u64::from_le_bytes(*bytes[8 * index..].first_chunk().expect("the caller knows the length"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flipped_bits_wrong_places_and_zeros_are_detected() {
        let sealed = seal(3, 7, b"eleven byte");
        assert_eq!(verified(3, &sealed), Some((7, &b"eleven byte"[..])));
        assert_eq!(verified(4, &sealed), None);
        assert_eq!(verified(0, &[0; HEADER]), None);
        for bit in 0..sealed.len() * 8 {
            let mut bytes = sealed.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(verified(3, &bytes), None, "bit {bit}");
        }
    }
}

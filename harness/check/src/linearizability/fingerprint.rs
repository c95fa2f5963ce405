//! 128-bit fingerprints of states and of sets of operations.
//!
//! The search remembers a visited configuration in 16 bytes: the xor of one pseudorandom key per linearized operation
//! (Zobrist 1970) and the fingerprint of the state. Adding or removing an operation is one xor, however many there are.
//!
//! # Probability of a collision
//! Two different configurations have the same fingerprint with probability 2⁻¹²⁸. Among N visited ones, any two collide
//! with probability below N²/2¹²⁹: for a hundred million, below 2⁻⁷⁵. A collision can only hide a legal order, never
//! invent one.
//!
//! Fingerprints use no secret and no external seed: the same history gives the same fingerprints everywhere.

use std::hash::{Hash, Hasher};

use stormglass_core::random::mix;

/// The key of operation `index` in the set of linearized operations.
#[inline]
pub(crate) fn operation(index: u32) -> u128 {
    let low = mix(0x0A11_CE5E_ED00_0001, u64::from(index) + 1);
    let high = mix(0x0B0B_5EED_0000_0002, u64::from(index) + 1);
    u128::from(high) << 64 | u128::from(low)
}

/// The fingerprint of a state.
#[inline]
pub(crate) fn state<S: Hash>(state: &S) -> u128 {
    let mut lanes = Lanes { low: 0x2545_F491_4F6C_DD1D, high: 0x9E6C_63D0_876A_9A47 };
    state.hash(&mut lanes);
    u128::from(mix(lanes.high, 3)) << 64 | u128::from(mix(lanes.low, 5))
}

/// Two 64-bit hashes of the same input. Each word is mixed in by a multiplication.
struct Lanes {
    low: u64,
    high: u64,
}

#[inline]
fn fold(lane: u64, word: u64, factor: u64) -> u64 {
    let product = u128::from(lane ^ word).wrapping_mul(u128::from(factor));
    // Adding the old lane keeps earlier input even if the product is zero.
    ((product >> 64) as u64 ^ product as u64).wrapping_add(lane.rotate_left(23))
}

impl Hasher for Lanes {
    #[inline]
    fn write_u64(&mut self, word: u64) {
        self.low = fold(self.low, word, 0xD6E8_FEB8_6659_FD93);
        self.high = fold(self.high, word, 0xA076_1D64_78BD_642F);
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        let (chunks, rest) = bytes.as_chunks();
        for &chunk in chunks {
            self.write_u64(u64::from_le_bytes(chunk));
        }
        if !rest.is_empty() {
            let mut word = [0; 8];
            word[..rest.len()].copy_from_slice(rest);
            self.write_u64(u64::from_le_bytes(word) ^ (rest.len() as u64) << 56);
        }
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.write_u64(u64::from(word));
    }

    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.write_u64(u64::from(word));
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    fn finish(&self) -> u64 {
        self.low
    }
}

/// A set of fingerprints: open addressing, 16 bytes per slot, at most three quarters full.
pub(crate) struct Visited {
    slots: Vec<u128>,
    used: usize,
}

impl Visited {
    /// Marks an empty slot. A fingerprint of zero is stored as one.
    const EMPTY: u128 = 0;

    pub(crate) fn new() -> Visited {
        Visited { slots: vec![Visited::EMPTY; 64], used: 0 }
    }

    /// Adds `fingerprint`. Returns whether it was new.
    #[inline]
    pub(crate) fn insert(&mut self, fingerprint: u128) -> bool {
        let fingerprint = fingerprint.max(1);
        if self.is_full() {
            self.grow();
        }
        let mask = self.slots.len() - 1;
        let mut at = fingerprint as usize & mask;
        loop {
            match self.slots[at] {
                Visited::EMPTY => {
                    self.slots[at] = fingerprint;
                    self.used += 1;
                    return true;
                }
                known if known == fingerprint => return false,
                _ => at = (at + 1) & mask,
            }
        }
    }

    /// Bytes that one more entry needs. While the set grows, it holds the old and the new slots.
    pub(crate) fn bytes(&self) -> usize {
        let slots = self.slots.len() * size_of::<u128>();
        if self.is_full() { 3 * slots } else { slots }
    }

    fn is_full(&self) -> bool {
        self.used * 4 >= self.slots.len() * 3
    }

    #[cold]
    fn grow(&mut self) {
        let doubled = vec![Visited::EMPTY; self.slots.len() * 2];
        let mask = doubled.len() - 1;
        for fingerprint in std::mem::replace(&mut self.slots, doubled) {
            if fingerprint != Visited::EMPTY {
                let mut at = fingerprint as usize & mask;
                while self.slots[at] != Visited::EMPTY {
                    at = (at + 1) & mask;
                }
                self.slots[at] = fingerprint;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fingerprint_is_new_only_once() {
        let mut visited = Visited::new();
        assert!((0..10_000).all(|index| visited.insert(operation(index))));
        assert!(!(0..10_000).any(|index| visited.insert(operation(index))));
        assert!(visited.insert(0) && !visited.insert(0));
    }

    /// States that differ in value, in length or in how they are split have different fingerprints.
    #[test]
    fn different_states_have_different_fingerprints() {
        let lists: [&[u64]; 6] = [&[], &[0], &[0, 0], &[1], &[1, 0], &[0, 1]];
        let mut seen = Visited::new();
        assert!(lists.iter().all(|list| seen.insert(state(list))));
        assert_ne!(state(&"ab"), state(&"ab\0"));
        assert_ne!(state(&None::<u64>), state(&Some(0u64)));
    }
}

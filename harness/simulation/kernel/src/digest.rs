//! The digest of a run: a rolling hash of all events and outcomes.

use std::hash::{Hash, Hasher};

use stormglass_core::random::{CausalId, Seed, mix};
use stormglass_core::time::Time;
use stormglass_plan::engine::Digest;

#[derive(Clone, Copy, Debug)]
pub(crate) struct RollingDigest(u64);

impl RollingDigest {
    pub(crate) fn new(seed: Seed, hosts: usize) -> RollingDigest {
        RollingDigest(mix(seed.0, hosts as u64))
    }

    /// Adds an event: its id, its time and its host.
    #[inline(always)]
    pub(crate) fn add_event(&mut self, host: u32, id: CausalId, now: Time) {
        self.0 = mix(self.0 ^ id.as_u64(), now.as_nanos() ^ (u64::from(host) << 40));
    }

    pub(crate) fn add(&mut self, value: &impl Hash) {
        let mut hasher = PortableHasher(0);
        value.hash(&mut hasher);
        self.0 = mix(self.0, hasher.finish());
    }

    pub(crate) fn finish(self) -> Digest {
        Digest(self.0)
    }
}

/// A hasher with the same result on every platform. It does not resist attacks, so it is not suitable for hash tables.
struct PortableHasher(u64);

impl Hasher for PortableHasher {
    fn finish(&self) -> u64 {
        self.0
    }
    fn write(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            self.0 = mix(self.0, u64::from(byte));
        }
    }
    fn write_u64(&mut self, word: u64) {
        self.0 = mix(self.0, word);
    }
    // The default methods depend on the byte order and on the size of pointers.
    fn write_u8(&mut self, word: u8) {
        self.write_u64(u64::from(word));
    }
    fn write_u16(&mut self, word: u16) {
        self.write_u64(u64::from(word));
    }
    fn write_u32(&mut self, word: u32) {
        self.write_u64(u64::from(word));
    }
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }
}

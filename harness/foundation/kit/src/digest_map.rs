//! A map with a digest of its content. Monitors use it to compare the states of replicas after every applied entry.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fmt;
use std::ops::RangeBounds;

use postcard::ser_flavors::Flavor;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use stormglass_core::op::kv::KvRet;
use stormglass_core::random::mix;

use crate::machine_command::Word;

/// A key or value of a [`DigestMap`].
pub trait Digest: Copy {
    /// A hash. Two different values have the same hash with a probability of 2⁻⁶⁴.
    fn digest(self) -> u64;
}

/// An ordered map with a digest of its content. Maps with equal content have equal digests, whatever the order of the insertions.
#[derive(Clone)]
pub struct DigestMap<K, V> {
    entries: BTreeMap<K, V>,
    digest: u64,
}

impl<K: Digest + Ord, V: Digest> DigestMap<K, V> {
    /// The value of `key`.
    #[must_use]
    pub fn get(&self, key: K) -> Option<V> {
        self.entries.get(&key).copied()
    }

    /// Sets the value of `key`.
    pub fn insert(&mut self, key: K, value: V) {
        self.update(key, |_| ((), Some(value)));
    }

    /// Removes `key`, and returns the value that it had.
    pub fn remove(&mut self, key: K) -> Option<V> {
        let value = self.entries.remove(&key)?;
        self.digest = self.digest.wrapping_sub(digest_entry(key, value));
        Some(value)
    }

    /// The entries, in the order of their keys.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (K, V)> {
        self.entries.iter().map(|(&key, &value)| (key, value))
    }

    /// The entries with keys in `range`, in order.
    pub fn range(&self, range: impl RangeBounds<K>) -> impl DoubleEndedIterator<Item = (K, V)> {
        self.entries.range(range).map(|(&key, &value)| (key, value))
    }

    /// Calls `change` with the current value of `key`. It returns a result for the caller and the new value, or `None` to keep the
    /// current one.
    #[inline]
    pub fn update<R>(&mut self, key: K, change: impl FnOnce(Option<V>) -> (R, Option<V>)) -> R {
        let entry = self.entries.entry(key);
        let held = match &entry {
            Entry::Occupied(entry) => Some(*entry.get()),
            Entry::Vacant(_) => None,
        };
        let (result, value) = change(held);
        if let Some(value) = value {
            let before = held.map_or(0, |held| digest_entry(key, held));
            self.digest = self.digest.wrapping_sub(before).wrapping_add(digest_entry(key, value));
            entry.insert_entry(value);
        }
        result
    }

    /// The digest of the content.
    #[must_use]
    pub const fn digest(&self) -> u64 {
        self.digest
    }
}

#[inline]
fn digest_entry(key: impl Digest, value: impl Digest) -> u64 {
    // Without the negation an entry of zeros would not change the digest.
    mix(!key.digest(), value.digest())
}

impl<W: Word> Digest for W {
    #[inline]
    fn digest(self) -> u64 {
        self.to_word()
    }
}

impl Digest for () {
    #[inline]
    fn digest(self) -> u64 {
        0
    }
}

impl<A: Digest, B: Digest> Digest for (A, B) {
    #[inline]
    fn digest(self) -> u64 {
        mix(!self.0.digest(), self.1.digest())
    }
}

/// A hash of the encoding of a value. Slower than a [`Digest`] written by hand, and shorter.
#[must_use]
pub fn digest_encoded(value: &impl Serialize) -> u64 {
    postcard::serialize_with_flavor(value, Hasher(0)).expect("a value without borrowed data can be encoded")
}

/// Hashes the bytes that it receives.
struct Hasher(u64);

impl Flavor for Hasher {
    type Output = u64;

    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        self.0 = mix(self.0, u64::from(byte) + 1);
        Ok(())
    }

    fn finalize(self) -> postcard::Result<u64> {
        Ok(self.0)
    }
}

impl Digest for KvRet {
    #[inline]
    fn digest(self) -> u64 {
        match self {
            KvRet::Written => 1,
            KvRet::Swapped(swapped) => 2 + u64::from(swapped),
            KvRet::Value(None) => 4,
            KvRet::Value(Some(value)) => mix(5, value),
        }
    }
}

impl<K, V> Default for DigestMap<K, V> {
    fn default() -> DigestMap<K, V> {
        DigestMap { entries: BTreeMap::new(), digest: 0 }
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for DigestMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.entries.fmt(f)
    }
}

/// As a map. The digest is computed again when the map is read.
impl<K: Serialize, V: Serialize> Serialize for DigestMap<K, V> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.entries.serialize(to)
    }
}

impl<'de, K: Digest + Ord + Deserialize<'de>, V: Digest + Deserialize<'de>> Deserialize<'de>
    for DigestMap<K, V>
{
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<DigestMap<K, V>, D::Error> {
        let entries = BTreeMap::<K, V>::deserialize(from)?;
        let digest =
            entries.iter().fold(0u64, |sum, (&key, &value)| sum.wrapping_add(digest_entry(key, value)));
        Ok(DigestMap { entries, digest })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn map(entries: &[(u64, u64)]) -> DigestMap<u64, u64> {
        let mut map = DigestMap::default();
        entries.iter().for_each(|&(key, value)| map.insert(key, value));
        map
    }

    #[test]
    fn the_digest_depends_only_on_the_content() {
        let digest = map(&[(1, 5), (2, 6)]).digest();
        assert_eq!(map(&[(2, 9), (1, 5), (2, 6)]).digest(), digest);
        let mut shrunk = map(&[(3, 7), (1, 5), (2, 6)]);
        assert_eq!(shrunk.remove(3), Some(7));
        assert_eq!(shrunk.digest(), digest);
        for other in [&[(1, 5)][..], &[(1, 6), (2, 5)], &[(1, 5), (2, 7)], &[(1, 5), (2, 6), (0, 0)]] {
            assert_ne!(map(other).digest(), digest, "{other:?}");
        }
    }
}

//! The visited configurations of a search.
//!
//! A configuration consists of the linearized operations that returned, the state, and the pending operations that
//! took effect. The first two are its *key*. Of two configurations with the same key, the one that used more pending
//! operations can do nothing that the other one cannot: it is *dominated*. Configurations with the same key are
//! compared only up to a limit, so the work per configuration does not grow with the search.

use crate::linearizability::fingerprint::Visited;

/// With more pending operations than this, configurations are not compared.
pub(super) const MAX_PENDING: usize = 128;

/// The maximum number of configurations per key that are compared. Others are only recognized when they are equal.
const MAX_COMPARED: usize = 16;

/// The visited configurations.
pub(super) enum Memory {
    /// Finds equal configurations.
    Exact(Visited),
    /// Finds dominated configurations too.
    Dominance(Dominance),
}

impl Memory {
    pub(super) fn new(optional: usize, dominance: bool) -> Memory {
        if optional == 0 || optional > MAX_PENDING || !dominance {
            Memory::Exact(Visited::new())
        } else {
            Memory::Dominance(Dominance::new())
        }
    }

    /// Inserts a configuration. Returns false if an earlier one was equal or better.
    #[inline]
    pub(super) fn insert(&mut self, key: u128, used_pending: &UsedPending) -> bool {
        match self {
            Memory::Exact(visited) => visited.insert(key ^ used_pending.fingerprint),
            Memory::Dominance(dominance) => dominance.insert(key, used_pending),
        }
    }

    /// The memory for one more configuration, in bytes.
    pub(super) fn bytes(&self) -> usize {
        match self {
            Memory::Exact(visited) => visited.bytes(),
            Memory::Dominance(dominance) => dominance.bytes(),
        }
    }
}

/// The pending operations that took effect.
#[derive(Clone, Copy, Default)]
pub(super) struct UsedPending {
    pub(super) fingerprint: u128,
    /// One bit per operation, if there are at most [`MAX_PENDING`].
    pub(super) bits: u128,
}

/// For each key the first [`MAX_COMPARED`] configurations, none of which dominates another, and the fingerprints of
/// all others.
pub(super) struct Dominance {
    /// A hash table with open addressing. All slots of one key are in one probe sequence.
    slots: Vec<(u128, u128)>,
    used: usize,
    rest: Visited,
    #[cfg(test)]
    probes: usize,
}

impl Dominance {
    fn new() -> Dominance {
        Dominance {
            slots: vec![(0, 0); 64],
            used: 0,
            rest: Visited::new(),
            #[cfg(test)]
            probes: 0,
        }
    }

    /// While the table grows, its old and new slots exist at the same time.
    fn bytes(&self) -> usize {
        let slots = self.slots.len() * size_of::<(u128, u128)>();
        self.rest.bytes() + if self.is_full() { 3 * slots } else { slots }
    }

    fn is_full(&self) -> bool {
        self.used * 4 >= self.slots.len() * 3
    }

    fn insert(&mut self, key: u128, used_pending: &UsedPending) -> bool {
        let key = key.max(1);
        if self.is_full() {
            self.grow();
        }
        let mask = self.slots.len() - 1;
        let mut at = key as usize & mask;
        let mut rivals = 0;
        while rivals < MAX_COMPARED {
            #[cfg(test)]
            (self.probes += 1);
            let (known, least) = self.slots[at];
            if known == 0 {
                self.slots[at] = (key, used_pending.bits);
                self.used += 1;
                return true;
            }
            if known == key {
                if least & !used_pending.bits == 0 {
                    return false;
                }
                if used_pending.bits & !least == 0 {
                    self.slots[at].1 = used_pending.bits;
                    return true;
                }
                rivals += 1;
            }
            at = (at + 1) & mask;
        }
        self.rest.insert(key ^ used_pending.fingerprint)
    }

    #[cold]
    fn grow(&mut self) {
        let doubled = vec![(0, 0); self.slots.len() * 2];
        let mask = doubled.len() - 1;
        for (key, used_pending) in std::mem::replace(&mut self.slots, doubled) {
            if key != 0 {
                let mut at = key as usize & mask;
                while self.slots[at].0 != 0 {
                    at = (at + 1) & mask;
                }
                self.slots[at] = (key, used_pending);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::linearizability::fingerprint;
    use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

    fn used_pending(operations: impl IntoIterator<Item = u32>) -> UsedPending {
        operations.into_iter().fold(UsedPending::default(), |used_pending, index| UsedPending {
            fingerprint: used_pending.fingerprint ^ fingerprint::operation(index),
            bits: used_pending.bits | 1 << index,
        })
    }

    /// A configuration that used more pending operations is dropped, one that used fewer is new.
    #[test]
    fn dominated_configurations_are_dropped() {
        let mut dominance = Dominance::new();
        assert!(dominance.insert(7, &used_pending([1, 2])) && dominance.insert(8, &used_pending([1, 2])));
        assert!(
            !dominance.insert(7, &used_pending([1, 2, 3])) && !dominance.insert(7, &used_pending([1, 2]))
        );
        assert!(dominance.insert(7, &used_pending([3])) && dominance.insert(7, &used_pending([1])));
        assert!(!dominance.insert(7, &used_pending([1, 2])) && dominance.insert(7, &used_pending([])));
    }

    /// No configuration dominates another here, because each uses half of sixty operations. Each one is new once, and
    /// inserting it takes no more work than the first thousand did.
    #[test]
    fn the_work_per_configuration_does_not_grow() {
        let mut draws = Draws::new(CausalId::root(Seed(4), Purpose::Workload), Purpose::Workload);
        let mut dominance = Dominance::new();
        let mut all: Vec<(u128, UsedPending)> = Vec::new();
        for count in 0..60_000 {
            let key = 1 + u128::from(draws.below(30)) * 0x9E37_79B9_7F4A_7C15;
            all.push((key, used_pending((0..30).map(|pair| 2 * pair + draws.below(2) as u32))));
            let (key, used_pending) = &all[count];
            dominance.insert(*key, used_pending);
        }
        assert!(dominance.probes < 100 * all.len(), "{} probes", dominance.probes);
        assert!(!all.iter().any(|(key, used_pending)| dominance.insert(*key, used_pending)));
    }
}

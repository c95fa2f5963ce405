//! Connection resets.

use fixedbitset::FixedBitSet;

/// A fault that loses all messages in flight between two groups of hosts, in both directions.
#[derive(Clone, Debug)]
pub struct Reset {
    /// The index of the fault in the plan.
    pub fault: usize,
    ends: (FixedBitSet, FixedBitSet),
}

impl Reset {
    pub(crate) const fn new(fault: usize, one: FixedBitSet, other: FixedBitSet) -> Reset {
        Reset { fault, ends: (one, other) }
    }

    /// Whether it breaks the connections between these two hosts.
    #[must_use]
    pub fn affects(&self, from: usize, to: usize) -> bool {
        let (one, other) = &self.ends;
        let there = one.contains(from) && other.contains(to);
        let back = other.contains(from) && one.contains(to);
        from != to && (there || back)
    }
}

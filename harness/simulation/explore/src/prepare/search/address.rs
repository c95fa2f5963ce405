//! The seed of a try. Its 15 digits are an 8, six for its calm run, four for its first fault, and four for its second one.

use stormglass_core::random::Seed;

const FIRST: u64 = 800_000_000_000_000;
const BASES: u64 = 1_000_000;
/// The calm runs from this one on have only one node.
const ONE_NODE: u64 = BASES / 2;
/// A run is the beginning of fewer tries than this.
pub(super) const TRIES: u64 = 10_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    /// The seed of the calm run.
    pub(crate) base: u64,
    /// An index among the tries with one fault; `None` for the calm run itself.
    pub(crate) first: Option<usize>,
    /// An index among the tries that add a fault to that one.
    pub(crate) second: Option<usize>,
}

impl Address {
    pub(crate) fn of(seed: Seed) -> Option<Address> {
        let number = seed.0.checked_sub(FIRST).filter(|&number| number < BASES * TRIES * TRIES)?;
        let index = |digits: u64| (digits % TRIES).checked_sub(1).map(|index| index as usize);
        Some(Address { base: number / TRIES / TRIES, first: index(number / TRIES), second: index(number) })
    }

    pub(crate) fn seed(self) -> Seed {
        let [first, second] = [self.first, self.second].map(|it| it.map_or(0, |index| index as u64 + 1));
        Seed(FIRST + (self.base * TRIES + first) * TRIES + second)
    }

    /// The base of the round that begins with this seed.
    pub(crate) const fn base_of(seed: u64, has_one_node: bool) -> u64 {
        seed % ONE_NODE + if has_one_node { ONE_NODE } else { 0 }
    }

    pub(super) const fn has_one_node(base: u64) -> bool {
        base >= ONE_NODE
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_names_its_try() {
        let address = Address { base: 64, first: Some(16), second: Some(41) };
        assert_eq!(address.seed(), Seed(800_006_400_170_042));
        for address in [address, Address { base: BASES - 1, first: Some(9_998), second: None }] {
            assert_eq!(Address::of(address.seed()), Some(address));
        }
        assert!(
            [0, FIRST - 1, 900_000_000_010_000, u64::MAX]
                .iter()
                .all(|&seed| Address::of(Seed(seed)).is_none())
        );
    }
}

//! Compares both collections with those of the standard library, on random operations.

use std::collections::{BTreeMap, BTreeSet};

use super::{SortedMap, SortedSet};
use crate::random::{CausalId, Draws, Purpose, Seed};

fn draws(seed: u64) -> Draws {
    Draws::new(CausalId::root(Seed(seed), Purpose::Node), Purpose::Node)
}

#[test]
fn a_map_behaves_as_a_btree_map() {
    for seed in 0..200 {
        let mut draws = draws(seed);
        let (mut map, mut model) = (SortedMap::new(), BTreeMap::new());
        for value in 0..60 + seed {
            let key = draws.below(20 + seed);
            match draws.below(8) {
                0..3 => assert_eq!(map.insert(key, value), model.insert(key, value)),
                3 => {
                    *map.entry(key).or_insert(value) += 1;
                    *model.entry(key).or_insert(value) += 1;
                }
                4 => assert_eq!(map.remove(&key), model.remove(&key)),
                5 => assert_eq!(map.pop_first(), model.pop_first()),
                6 => {
                    map.retain(|other, _| other % 7 != key % 7);
                    model.retain(|other, _| other % 7 != key % 7);
                }
                _ => {
                    map.values_mut().for_each(|value| *value += 1);
                    model.values_mut().for_each(|value| *value += 1);
                }
            }
            assert!(map.iter().eq(&model), "{map:?} is not {model:?}");
            assert_eq!(map.get(&key), model.get(&key));
            assert!(map.range(key..).eq(model.range(key..)));
            assert!(map.range(..=key).eq(model.range(..=key)));
            assert_eq!(map.last_key_value(), model.last_key_value());
        }
        assert_eq!(format!("{map:?}"), format!("{model:?}"));
    }
}

#[test]
fn a_set_behaves_as_a_btree_set() {
    for seed in 0..200 {
        let mut draws = draws(seed);
        let (mut set, mut model) = (SortedSet::new(), BTreeSet::new());
        for _ in 0..60 {
            let element = draws.below(20);
            match draws.below(2) {
                0 => assert_eq!(set.insert(element), model.insert(element)),
                _ => assert_eq!(set.remove(&element), model.remove(&element)),
            }
            assert!(set.iter().eq(&model), "{set:?} is not {model:?}");
            assert_eq!(set.contains(&(element + 1)), model.contains(&(element + 1)));
            assert_eq!((set.first(), set.last()), (model.first(), model.last()));
        }
    }
}

//! The operations on each value of each key, in a hash table.

use stormglass_core::random::mix;

use crate::linearizability::table::Table;

/// A moment after all others.
pub(crate) const NEVER: u32 = u32::MAX;

/// The operations on one value of one key.
#[derive(Clone, Copy)]
pub(crate) struct Cluster {
    /// The value; zero for the initial value.
    value: u64,
    pub(crate) key: u32,
    /// The invocation of its write.
    pub(crate) written: u32,
    /// The first return.
    pub(crate) first: u32,
    /// The last invocation of an operation that happened.
    pub(crate) last: u32,
}

impl Cluster {
    fn new(key: u32, value: Option<u64>) -> Cluster {
        // The initial value exists before everything else.
        let (written, first) = if value.is_none() { (0, 0) } else { (NEVER, NEVER) };
        Cluster { value: value.unwrap_or(0), key, written, first, last: 0 }
    }

    /// The same key and value without operations.
    pub(crate) fn emptied(&self) -> Cluster {
        Cluster::new(self.key, self.value())
    }

    /// Whether a read returned before the write was invoked, or the value was never written.
    #[inline]
    pub(crate) fn contradicts_itself(&self) -> bool {
        self.first < self.written
    }

    /// The value; `None` for the initial value.
    #[inline]
    pub(crate) fn value(&self) -> Option<u64> {
        (self.written != 0).then_some(self.value)
    }
}

/// Clusters by key and value.
pub(crate) struct Clusters {
    /// All clusters in order of first use.
    pub(crate) all: Vec<Cluster>,
    table: Table,
    scatter: Scatter,
    /// The number of collisions so far.
    detours: usize,
}

/// How a cluster is hashed.
///
/// Histories are read in order, and values usually count up. With `Near`, neighbouring values have neighbouring
/// slots, which is good for the cache. If that causes many collisions, for example because every key uses the same
/// values, `Mixed` is used.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scatter {
    Near,
    Mixed,
}

impl Scatter {
    #[inline]
    fn place(self, key: u32, value: Option<u64>) -> u64 {
        match (self, value) {
            (_, None) => mix(u64::from(key) + 1, 0),
            (Scatter::Near, Some(value)) => value,
            (Scatter::Mixed, Some(value)) => mix(u64::from(key) + 1, (value >> 4) + 1) << 4 | value & 15,
        }
    }
}

impl Clusters {
    pub(crate) fn new() -> Clusters {
        Clusters { all: Vec::new(), table: Table::new(0), scatter: Scatter::Near, detours: 0 }
    }

    /// A table of these clusters, which have different values.
    pub(crate) fn of_all(all: Vec<Cluster>) -> Clusters {
        let mut table = Table::new(all.len());
        for (number, cluster) in all.iter().enumerate() {
            let place = Scatter::Mixed.place(cluster.key, cluster.value());
            table.find_or_insert(place, number as u32, |_| false);
        }
        Clusters { all, table, scatter: Scatter::Mixed, detours: 0 }
    }

    /// The cluster of a value. It is created if it does not exist.
    #[inline]
    pub(crate) fn of(&mut self, key: u32, value: Option<u64>) -> &mut Cluster {
        let Clusters { all, table, scatter, detours } = self;
        let place = |known: u32| scatter.place(all[known as usize].key, all[known as usize].value());
        table.reserve(all.len(), place);
        let fresh = all.len() as u32;
        let (known, detour) = table.find_or_insert_after(scatter.place(key, value), fresh, |known| {
            let cluster = &all[known as usize];
            cluster.value() == value && cluster.key == key
        });
        if known == fresh {
            all.push(Cluster::new(key, value));
        }
        if detour > 0 {
            *detours += detour;
            if *scatter == Scatter::Near && *detours > 2 * all.len() + 64 {
                self.mix();
            }
        }
        &mut self.all[known as usize]
    }

    /// The index of the cluster of a value.
    #[inline]
    pub(crate) fn number(&self, key: u32, value: Option<u64>) -> Option<u32> {
        self.table.find(self.scatter.place(key, value), |known| {
            let cluster = &self.all[known as usize];
            cluster.value() == value && cluster.key == key
        })
    }

    #[cold]
    fn mix(&mut self) {
        *self = Clusters::of_all(std::mem::take(&mut self.all));
    }
}

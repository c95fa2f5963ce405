//! Classes of interchangeable operations: the same operation with the same result.
//!
//! Of two active operations of a class, the one that returns first can be linearized first. If a legal order has them
//! the other way round, they can be swapped.

use crate::linearizability::fingerprint;
use crate::linearizability::model::Model;
use crate::linearizability::subhistory::{Schedule, Subhistory};
use crate::linearizability::table::Table;

/// The classes of interchangeable operations.
pub(super) struct Classes {
    /// The class of each operation.
    pub(super) of: Vec<u32>,
    /// The number of classes.
    pub(super) count: usize,
}

impl Classes {
    pub(super) fn new<M: Model>(subhistory: &Subhistory<'_, M>) -> Classes {
        let mut table = Table::new(subhistory.entries.len());
        let mut firsts: Vec<u32> = Vec::new();
        let mut of = Vec::with_capacity(subhistory.entries.len());
        for index in subhistory.indexes() {
            let what = |index| (subhistory.op(index), subhistory.result(index), subhistory.is_pending(index));
            let hash = fingerprint::state(&what(index)) as u64;
            let fresh = firsts.len() as u32;
            let class =
                table.find_or_insert(hash, fresh, |class| what(firsts[class as usize]) == what(index));
            if class == fresh {
                firsts.push(index);
            }
            of.push(class);
        }
        Classes { of, count: firsts.len() }
    }

    /// Puts every operation into its own class.
    pub(super) fn distinct(schedule: &Schedule) -> Classes {
        Classes { of: schedule.indexes().collect(), count: schedule.entries.len() }
    }
}

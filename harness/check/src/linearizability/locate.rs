//! Locates a violation: the first return up to which there is no legal order.
//!
//! An illegal subhistory stays illegal when events are added, so a bisection would work. But each of its steps would
//! search almost the whole subhistory. Usually a few of the newest operations contradict each other, whatever the
//! others did. These few operations show where the violation is. One search remains: is everything before it legal?

use crate::linearizability::judge::BrokenKey;
use crate::linearizability::model::Model;
use crate::linearizability::required_values::RequiredValues;
use crate::linearizability::subhistory::Subhistory;
use crate::linearizability::wing_gong::{Budget, SearchResult, ViolationRange};
use crate::linearizability::{Options, rounds};

/// The configurations per trial, plus four for each operation, at most the limit of the check. A trial that needs
/// more counts as legal.
const TRIAL: u64 = 200_000;

/// The number of newest operations that are tried alone.
const NEWEST: usize = 1024;

/// The distances from the lower bound that are tried before the upper bound.
const NEAR: [usize; 2] = [64, 1024];

/// Finds the first return that makes the illegal `subhistory` illegal.
pub(super) fn first_break<'a, M: Model>(
    model: &M,
    subhistory: Subhistory<'a, M>,
    range: ViolationRange,
    options: &Options,
) -> BrokenKey<'a, M> {
    let is_return = |event: &u32| subhistory.events[*event as usize].is_return();
    let returns: Vec<u32> = (range.earliest..subhistory.events.len() as u32).filter(is_return).collect();
    let search = ViolationSearch { model, subhistory: &subhistory, options, returns };
    let event = search.first(range.latest);
    let before = subhistory.events[..event as usize].iter().filter(|event| event.is_return()).count();
    BrokenKey { event, before, all: subhistory.entries.len(), subhistory }
}

struct ViolationSearch<'p, 'a, M: Model> {
    model: &'p M,
    subhistory: &'p Subhistory<'a, M>,
    options: &'p Options,
    /// The returns that may be the first violation.
    returns: Vec<u32>,
}

impl<'a, M: Model> ViolationSearch<'_, 'a, M> {
    /// Finds the first return that makes the subhistory illegal. It is known to be illegal at `most`.
    fn first(&self, most: u32) -> u32 {
        // Legal before `low`, illegal at `high`.
        let (mut low, mut high) = (0, self.returns.len() - 1);
        let most = self.place(most);
        // Whether a specialized algorithm found `high` and a search confirmed it: then it usually is the first
        // violation. The confirmation is needed because the specialized algorithms ignore when pending operations
        // returned later.
        let mut confirmed = most < high && (self.newest(most).is_some() || self.broken(most).is_some());
        if confirmed {
            high = most;
        }
        let mut step = 1;
        while low < high {
            let near = NEAR.iter().map(|near| low + near).filter(|near| *near < high).chain([high]);
            let candidate =
                if confirmed { Some(high) } else { near.into_iter().find_map(|near| self.newest(near)) };
            // If no small set of operations is illegal alone, use a galloping bisection.
            let (place, next) = match candidate {
                Some(place) if place > low => (place, place - 1),
                Some(place) => return self.returns[place],
                None => (high, low + (high - low - 1).min(step) / 2),
            };
            step *= 4;
            match self.broken(next) {
                Some(range) => {
                    let most = self.place(range.latest);
                    confirmed = most < next && self.broken(most).is_some();
                    high = if confirmed { most } else { next };
                    low = low.max(self.place(range.earliest)).min(high);
                }
                None if next + 1 == place => return self.returns[place],
                None => (low, confirmed) = (next + 1, false),
            }
        }
        self.returns[high]
    }

    /// The index of the last candidate return that is not after `event`.
    fn place(&self, event: u32) -> usize {
        self.returns.partition_point(|&other| other <= event).saturating_sub(1)
    }

    /// The range of the violation if the subhistory is known to be illegal up to this return.
    fn broken(&self, place: usize) -> Option<ViolationRange> {
        let prefix = self.subhistory.forgetting(self.model, self.returns[place], &|_| true, &|_| false);
        let ViolationRange { earliest, latest } = self.illegal(&prefix)?;
        Some(ViolationRange { earliest: self.event(&prefix, earliest), latest: self.event(&prefix, latest) })
    }

    /// Maps an event of a smaller subhistory to this one; an event after its end to `u32::MAX`.
    fn event(&self, smaller: &Subhistory<'a, M>, event: u32) -> u32 {
        let Some(&it) = smaller.events.get(event as usize) else { return u32::MAX };
        let same = self.subhistory.find(smaller.id(it.index()));
        let same = &self.subhistory.entries[same.expect("the larger subhistory has the operation") as usize];
        if it.is_return() { same.returned } else { same.called }
    }

    fn illegal(&self, subhistory: &Subhistory<'a, M>) -> Option<ViolationRange> {
        let allowed = TRIAL + 4 * subhistory.entries.len() as u64;
        let configurations = allowed.min(self.options.limits.configurations);
        let mut budget = Budget { configurations, bytes: self.options.limits.bytes };
        match rounds::find(self.model, subhistory, self.options.method.quick(), &mut budget) {
            SearchResult::Illegal(range) => Some(range),
            SearchResult::Legal | SearchResult::OutOfBudget(_) => None,
        }
    }

    /// Finds the return that makes the newest operations up to `place` illegal, whatever the other operations did.
    fn newest(&self, place: usize) -> Option<usize> {
        let until = self.returns[place];
        let returned = |index: &u32| self.subhistory.entries[*index as usize].returned <= until;
        let last = self.subhistory.events[until as usize].index() as usize;
        let begun = self.subhistory.entries[last..].partition_point(|entry| entry.called <= until) + last;
        let mut newest: Vec<u32> = (0..begun as u32).rev().filter(returned).take(NEWEST).collect();
        newest.reverse();
        let required = RequiredValues::new(self.model, self.subhistory, &newest);
        let is_newest = |index| newest.binary_search(&index).is_ok();
        let few = self
            .subhistory
            .forgetting(self.model, until, &is_newest, &|op| required.is_useless(self.model, op));
        self.illegal(&few)?;
        let returns: Vec<u32> =
            (0..few.events.len() as u32).filter(|&event| few.events[event as usize].is_return()).collect();
        let is_legal = |event: &u32| {
            let prefix = few.forgetting(self.model, *event, &|_| true, &|_| false);
            self.illegal(&prefix).is_none()
        };
        let event = *returns.get(returns.partition_point(is_legal))?;
        self.returns.binary_search(&self.event(&few, event)).ok()
    }
}

//! Minimizes a violation: which operations have no legal order together?
//!
//! Removing an operation proves nothing: without the write of 41, no read of 41 is legal. So the minimizer *forgets*
//! an operation instead: the operation becomes pending and may have happened at any time after its invocation, or
//! never. Forgetting can only make a history legal. If the rest is still illegal, it is illegal whatever the
//! forgotten operations did.
//!
//! The method is delta debugging (Zeller and Hildebrandt, 2002) with smaller and smaller chunks, until no single
//! operation can be forgotten.

use stormglass_core::history::OperationId;

use crate::linearizability::model::Model;
use crate::linearizability::required_values::RequiredValues;
use crate::linearizability::subhistory::{Entry, Subhistory};
use crate::linearizability::wing_gong::{Budget, SearchResult};
use crate::linearizability::{Method, rounds};

/// The configurations per trial, plus four for each operation. A trial that needs more keeps its operations.
const TRIAL: u64 = 20_000;
/// The configurations for all trials of one violation, plus a hundred for each operation.
const TRIALS: u64 = 1_000_000;

/// The operations of a minimized violation.
pub(crate) struct Minimized {
    /// In order of invocation.
    pub(crate) ids: Vec<OperationId>,
    /// Whether every one of them is proven to be necessary.
    pub(crate) minimal: bool,
}

/// Minimizes the subhistory up to and including the event `until`, which has no legal order.
///
/// All trials together visit at most `most` configurations.
pub(crate) fn smallest_window<M: Model>(
    model: &M,
    subhistory: &Subhistory<'_, M>,
    until: u32,
    most: u64,
) -> Minimized {
    let mut trials = Trials::new(model, subhistory, until, most);
    // An operation that returned later matters only if it took effect earlier.
    let mut kept = trials.indexes(|entry| entry.returned <= until);
    if !newest(&mut trials, &mut kept) && !trials.impossible(&kept) {
        kept = trials.indexes(|entry| entry.called < until);
        newest(&mut trials, &mut kept);
    }
    trials.narrow(&mut kept);
    // Writes explain more than reads: keep a read only if the writes alone are not enough.
    let last = trials.last();
    let (reads, others): (Vec<u32>, Vec<u32>) =
        kept.iter().partition(|&&index| index != last && trials.subhistory.is_read_only(model, index));
    if !reads.is_empty() && trials.impossible(&others) {
        kept = others;
    }
    let mut stretch = kept.len().div_ceil(2);
    loop {
        trials.undecided = false;
        let before = kept.len();
        forget_stretches(&mut trials, &mut kept, stretch);
        if trials.left == 0 || stretch == 1 && kept.len() == before {
            let ids = kept.iter().map(|&index| trials.subhistory.id(index)).collect();
            return Minimized { ids, minimal: trials.left > 0 && !trials.undecided };
        }
        trials.narrow(&mut kept);
        stretch = (stretch / 2).max(1);
    }
}

/// Keeps only the newest operations if a few of them are enough, and returns whether they are.
fn newest<M: Model>(trials: &mut Trials<'_, '_, M>, kept: &mut Vec<u32>) -> bool {
    let mut count = 16;
    while count < kept.len() {
        let few = kept[kept.len() - count..].to_vec();
        if trials.impossible(&few) {
            *kept = few;
            return true;
        }
        count *= 4;
    }
    false
}

/// Forgets each chunk of operations that is not needed. It starts with the oldest, so that operations close to the
/// violation remain.
fn forget_stretches<M: Model>(trials: &mut Trials<'_, '_, M>, kept: &mut Vec<u32>, stretch: usize) {
    let last = trials.last();
    let mut from = 0;
    while from < kept.len() {
        let to = (from + stretch).min(kept.len());
        let mut without = kept[..from].to_vec();
        without.extend(kept[from..to].iter().filter(|&&index| index == last));
        let next = without.len();
        without.extend_from_slice(&kept[to..]);
        if without.len() < kept.len() && trials.impossible(&without) {
            (*kept, from) = (without, next);
        } else {
            from = to;
        }
    }
}

struct Trials<'p, 'a, M: Model> {
    model: &'p M,
    /// The operations that are not permanently forgotten.
    subhistory: Cow<'p, 'a, M>,
    until: u32,
    each: u64,
    left: u64,
    /// Whether some trial was undecided.
    undecided: bool,
    /// The number of operations when the subhistory was last narrowed.
    narrowed: usize,
}

/// A borrowed or an owned subhistory.
enum Cow<'p, 'a, M: Model> {
    Borrowed(&'p Subhistory<'a, M>),
    Owned(Subhistory<'a, M>),
}

impl<'a, M: Model> std::ops::Deref for Cow<'_, 'a, M> {
    type Target = Subhistory<'a, M>;

    fn deref(&self) -> &Subhistory<'a, M> {
        match self {
            Cow::Borrowed(subhistory) => subhistory,
            Cow::Owned(subhistory) => subhistory,
        }
    }
}

impl<'p, 'a, M: Model> Trials<'p, 'a, M> {
    fn new(model: &'p M, subhistory: &'p Subhistory<'a, M>, until: u32, most: u64) -> Self {
        let size = subhistory.entries.len();
        let left = (TRIALS + 100 * size as u64).min(most);
        let each = TRIAL + 4 * size as u64;
        Trials {
            model,
            subhistory: Cow::Borrowed(subhistory),
            until,
            each,
            left,
            undecided: false,
            narrowed: size,
        }
    }

    /// The operation that returned last.
    fn last(&self) -> u32 {
        self.subhistory.events[self.until as usize].index()
    }

    fn indexes(&self, keep: impl Fn(&Entry) -> bool) -> Vec<u32> {
        self.subhistory.indexes().filter(|&index| keep(&self.subhistory.entries[index as usize])).collect()
    }

    /// The subhistory in which only `kept` operations keep their outcomes.
    fn forgetting(&self, kept: &[u32]) -> Subhistory<'a, M> {
        let required = RequiredValues::new(self.model, &self.subhistory, kept);
        let is_kept = |index| kept.binary_search(&index).is_ok();
        self.subhistory
            .forgetting(self.model, self.until, &is_kept, &|op| required.is_useless(self.model, op))
    }

    /// Permanently forgets all other operations once they are the majority. This makes later trials cheaper.
    fn narrow(&mut self, kept: &mut Vec<u32>) {
        if kept.len() > self.narrowed / 2 {
            return;
        }
        let narrow = self.forgetting(kept);
        // Read-only operations that returned too late are dropped: once forgotten, they might change the state.
        let places: Option<Vec<u32>> =
            kept.iter().map(|&index| narrow.find(self.subhistory.id(index))).collect();
        let Some(places) = places else { return };
        *kept = places;
        self.narrowed = kept.len();
        self.until = narrow.events.len() as u32 - 1;
        self.subhistory = Cow::Owned(narrow);
    }

    /// Whether these operations alone are known to have no legal order.
    fn impossible(&mut self, kept: &[u32]) -> bool {
        let subhistory = self.forgetting(kept);
        let allowed = self.each.min(self.left);
        let mut budget = Budget { configurations: allowed, bytes: usize::MAX };
        let found = rounds::find(self.model, &subhistory, Method::Best, &mut budget);
        self.left -= allowed - budget.configurations;
        self.undecided |= matches!(found, SearchResult::OutOfBudget(_));
        matches!(found, SearchResult::Illegal(_))
    }
}

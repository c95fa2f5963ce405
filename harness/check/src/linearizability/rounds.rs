//! Decides subhistories in rounds with growing budgets.
//!
//! One hard subhistory must not use up the budget of the others. So each round gives every undecided subhistory the
//! same budget, and the next round gives eight times as much. The check stops after the first round that finds a
//! violation. The verdict does not depend on the order within a round.

use crate::linearizability::model::Model;
use crate::linearizability::subhistory::Subhistory;
use crate::linearizability::wing_gong::{self, Budget, Progress, SearchResult, ViolationRange};
use crate::linearizability::{Method, Options, Reductions, search, special};

/// The configurations per subhistory in the first round, plus four for each operation of the largest subhistory.
const FIRST: u64 = 4096;
/// The growth of the budget from round to round.
const GROWTH: u64 = 8;

/// The subhistories that are not known to be legal.
pub(crate) struct Decided {
    /// Subhistories without a legal order.
    pub(crate) broken: Vec<(usize, ViolationRange)>,
    /// Subhistories that could not be decided.
    pub(crate) undecided: Vec<(usize, Progress)>,
}

/// Decides as many subhistories as the limits allow.
pub(crate) fn decide<M: Model>(model: &M, subhistories: &[Subhistory<'_, M>], options: &Options) -> Decided {
    let mut decided = Decided { broken: Vec::new(), undecided: Vec::new() };
    let mut undecided: Vec<usize> = (0..subhistories.len()).collect();
    let mut left = options.limits.configurations;
    let largest = subhistories.iter().map(|subhistory| subhistory.entries.len()).max().unwrap_or(0);
    let (mut wanted, mut before) = (FIRST + 4 * largest as u64, 0);
    // Configurations visited in earlier rounds, per subhistory.
    let mut visited = vec![0; subhistories.len()];
    while !undecided.is_empty() {
        // Another round is useless unless its budget is larger. So if the rest is not enough for two rounds, this one
        // gets all of it.
        let share = left / undecided.len() as u64;
        let allowed = if share / 2 < wanted { share } else { wanted };
        if allowed <= before && before > 0 {
            break;
        }
        decided.undecided.retain(|(index, _)| !undecided.contains(index));
        for index in std::mem::take(&mut undecided) {
            let mut budget = Budget { configurations: allowed, bytes: options.limits.bytes };
            let found = find(model, &subhistories[index], options.method, &mut budget);
            left -= allowed - budget.configurations;
            match found {
                SearchResult::Legal => {}
                SearchResult::Illegal(range) => decided.broken.push((index, range)),
                SearchResult::OutOfBudget(progress) => {
                    visited[index] += progress.visited;
                    decided.undecided.push((index, Progress { visited: visited[index], ..progress }));
                    // After running out of memory, another attempt would do the same.
                    if budget.configurations == 0 {
                        undecided.push(index);
                    }
                }
            }
        }
        if !decided.broken.is_empty() {
            break;
        }
        (before, wanted) = (allowed, wanted.saturating_mul(GROWTH));
    }
    decided
}

/// Searches for a legal order of one subhistory.
pub(crate) fn find<M: Model>(
    model: &M,
    subhistory: &Subhistory<'_, M>,
    method: Method,
    budget: &mut Budget,
) -> SearchResult {
    match method {
        Method::Best => match special::decide(model, subhistory) {
            Some(special::Answer::Legal) => SearchResult::Legal,
            Some(special::Answer::Illegal(most)) => {
                SearchResult::Illegal(ViolationRange { earliest: 0, latest: most })
            }
            None => search::search(model, subhistory, Reductions::ALL, budget),
        },
        Method::General(reductions) => search::search(model, subhistory, reductions, budget),
        Method::Plain => wing_gong::search(model, subhistory, budget),
    }
}

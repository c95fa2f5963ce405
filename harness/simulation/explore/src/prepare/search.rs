//! The plans of the tries of the systematic search.

mod address;
mod recipes;
mod round;
mod tries;

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use stormglass_core::random::Seed;

pub(crate) use address::Address;
pub(crate) use round::{Outcome, Round};

/// Workers are never further apart than this many calm runs.
const REMEMBERED: usize = 6;

/// `None` if the scenario has no plan for the calm run.
type Place = Arc<OnceLock<Option<Round>>>;

/// The recent rounds of a case, which all workers share.
#[derive(Default)]
pub(crate) struct Rounds(Mutex<VecDeque<(u64, Place)>>);

impl Rounds {
    pub(crate) fn place(&self, base: u64) -> Place {
        let mut rounds = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = rounds.iter().position(|(own, _)| *own == base).and_then(|index| rounds.remove(index));
        let round = known.map_or_else(Arc::default, |(_, round)| round);
        rounds.push_front((base, round.clone()));
        rounds.truncate(REMEMBERED);
        round
    }
}

/// Whether this is the seed of a try.
#[must_use]
pub fn is_try(seed: Seed) -> bool {
    Address::of(seed).is_some()
}

//! The plans of the experiments of a survey. Each has the seed of a try.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use stormglass_core::random::Seed;
use stormglass_core::sorted::SortedMap;
use stormglass_plan::plan::Plan;

use super::Trial;
use super::lab::Survey;
use super::search::Address;

/// `None` if there is no such experiment.
type Place = Arc<OnceLock<Option<Arc<Plan>>>>;

/// A survey with the plans that it has chosen.
pub(crate) struct Surveyed {
    pub(crate) survey: Box<dyn Survey>,
    pub(crate) calm: OnceLock<Option<Trial>>,
    plans: Mutex<SortedMap<usize, Place>>,
}

impl Surveyed {
    pub(crate) fn new(survey: Box<dyn Survey>) -> Surveyed {
        Surveyed { survey, calm: OnceLock::new(), plans: Mutex::default() }
    }

    pub(crate) fn plan(&self, index: usize) -> Place {
        self.plans.lock().unwrap_or_else(PoisonError::into_inner).entry(index).or_default().clone()
    }
}

/// The search has no second fault without a first one, so experiments have those seeds.
pub(crate) fn seed_of(index: usize) -> Seed {
    Address { base: 0, first: None, second: Some(index) }.seed()
}

pub(crate) fn index_of(seed: Seed) -> Option<usize> {
    Address::of(seed).filter(|it| it.base == 0 && it.first.is_none())?.second
}

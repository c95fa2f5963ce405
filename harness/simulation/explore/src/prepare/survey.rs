//! The experiments that a system designs itself, such as those of a resilience report. Each has the seed of a try.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use stormglass_core::random::Seed;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;

use super::Trial;
use super::search::Address;
use super::watch::Look;
use crate::report::Report;
use crate::resilience::{Experiment, Resilience};

/// Designs and judges experiments. Equal calls must have equal results, on any thread and in any order.
pub trait Survey: Send + Sync {
    /// The result before the first experiment; `None` if there is nothing to survey.
    fn begin(&self, lab: &dyn Lab) -> Option<Resilience>;

    /// Runs the experiment with this index, and whatever confirms its result.
    fn conduct(&self, lab: &dyn Lab, index: usize) -> Option<Conducted>;
}

/// Runs plans of one scenario.
pub trait Lab {
    /// A plan without faults, on a network that loses nothing.
    fn calm_plan(&self) -> Option<Plan>;

    /// Runs a plan with the same settings. Others are likely to be the same until `shared`. `look` gets the run at its end.
    fn run(&self, plan: &Plan, shared: Time, look: Look) -> Report;
}

/// An experiment with the plan that counts for it.
pub struct Conducted {
    pub plan: Plan,
    pub report: Report,
    pub experiment: Experiment,
}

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

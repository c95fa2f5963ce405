//! What a scenario promises, and which run therefore counts for each of its recent seeds.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::random::Seed;
use stormglass_plan::diagnosis::BeyondPromise;
use stormglass_plan::hazard::Hazard;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;

use crate::report::Report;

/// A case remembers this many seeds. An older one is decided again, with the same result.
const REMEMBERED: usize = 256;

/// The promised hazards, with those that they include. Empty if every failure counts.
pub(super) fn read(scenario: &Scenario, warnings: &mut Vec<String>) -> Arc<[Hazard]> {
    let mut promises = scenario.promises.clone();
    if !promises.is_empty() && !scenario.expect.is_ok() {
        warnings.push(
            "`promises` has no effect, because it could hide the violation that the scenario expects"
                .to_owned(),
        );
        promises.clear();
    }
    promises.extend(promises.contains(&Hazard::HarshDisk).then_some(Hazard::PowerLoss));
    promises.into()
}

/// The run that counts for a seed.
#[derive(Clone)]
pub(crate) enum Counted {
    /// The run that the seed has drawn.
    Drawn,
    /// A gentler run, which fails too.
    Gentler(Arc<Plan>),
    /// The gentler run passes. `failure` is that of the `drawn` one, with its kind.
    Beyond { gentler: Arc<Plan>, drawn: Arc<Report>, failure: Box<(String, BeyondPromise)> },
}

/// Saves the search when a seed runs again: for its audit, its timeline, or its page.
pub(crate) struct RecentSeeds<T>(Mutex<VecDeque<(Seed, T)>>);

impl<T> Default for RecentSeeds<T> {
    fn default() -> Self {
        RecentSeeds(Mutex::default())
    }
}

impl<T: Clone> RecentSeeds<T> {
    pub(crate) fn get(&self, seed: Seed) -> Option<T> {
        let all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.iter().rfind(|(own, _)| *own == seed).map(|(_, counted)| counted.clone())
    }

    pub(crate) fn add(&self, seed: Seed, counted: T) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() == REMEMBERED {
            all.pop_front();
        }
        all.push_back((seed, counted));
    }
}

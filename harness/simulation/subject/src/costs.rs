//! Lets the command show which program has cost most. No result depends on this.

use std::sync::{Mutex, MutexGuard, PoisonError};

use stormglass_core::sorted::SortedMap;

/// The work of each program in all runs of this process, once the command has asked for it.
static COSTS: Mutex<Option<SortedMap<String, u64>>> = Mutex::new(None);

fn costs() -> MutexGuard<'static, Option<SortedMap<String, u64>>> {
    COSTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Counts from zero.
pub fn begin() {
    *costs() = Some(SortedMap::new());
}

/// The program with this description has worked.
pub fn add(program: &dyn Fn() -> String, work: u64) {
    costs().iter_mut().for_each(|all| *all.entry(program()).or_default() += work);
}

/// The program with the most work, and its percentage of all work.
#[must_use]
pub fn largest() -> Option<(String, u64)> {
    let costs = costs();
    let (program, work) = costs.as_ref()?.iter().max_by_key(|(_, work)| **work)?;
    Some((program.clone(), work * 100 / costs.as_ref()?.values().sum::<u64>().max(1)))
}

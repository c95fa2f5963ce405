//! A bounded number of workers share the tasks of a sweep, because schedulers limit the number of jobs.

use std::collections::BTreeMap;

use crate::fleet::{FleetError, Folder, Task};

/// A number of workers. Of 100 workers, worker 7 runs the tasks 7, 107, 207 and so on.
///
/// The folder does not store this number, and no result depends on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Workers(u64);

impl Workers {
    /// Far more machines than a sweep gets, and far fewer than the 100,000 pods that an Indexed Job may run at once.
    const MAX: u64 = 10_000;

    /// So many workers.
    ///
    /// # Errors
    /// If the number is not from 1 to 10,000.
    pub fn new(count: u64) -> Result<Workers, FleetError> {
        if (1..=Workers::MAX).contains(&count) {
            return Ok(Workers(count));
        }
        Err(FleetError::new(format!("a sweep has 1 to {} workers, not {count}", Workers::MAX)))
    }

    /// The number of workers.
    #[must_use]
    pub const fn count(self) -> u64 {
        self.0
    }

    /// The unfinished tasks of one worker, in order.
    ///
    /// # Errors
    /// If there is no such worker, or the results cannot be listed.
    pub fn tasks_of(self, worker: u64, folder: &Folder) -> Result<Vec<Task>, FleetError> {
        if worker >= self.0 {
            return Err(FleetError::new(format!(
                "there is no worker {worker}: the {} workers are numbered from 0",
                self.0
            )));
        }
        Ok(folder.unfinished_tasks()?.filter(|task| self.owner(task) == worker).collect())
    }

    /// The workers that have unfinished tasks, each with the number of these tasks.
    ///
    /// # Errors
    /// If the results cannot be listed.
    pub fn unfinished(self, folder: &Folder) -> Result<BTreeMap<u64, usize>, FleetError> {
        let mut workers = BTreeMap::new();
        for task in folder.unfinished_tasks()? {
            *workers.entry(self.owner(&task)).or_default() += 1;
        }
        Ok(workers)
    }

    /// No more workers than `limit`, but at least one.
    pub(crate) fn at_most(self, limit: u64) -> Workers {
        Workers(self.0.min(limit).max(1))
    }

    const fn owner(self, task: &Task) -> u64 {
        task.index % self.0
    }
}

impl Default for Workers {
    /// 100 workers.
    fn default() -> Workers {
        Workers(100)
    }
}

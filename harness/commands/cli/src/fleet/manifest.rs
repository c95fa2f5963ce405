//! The manifest of a folder: what its sweep consists of. It is written once and never changes.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use stormglass_files::program_tables::seeds_per_boot;
use stormglass_files::variables;
use stormglass_plan::scenario::Scenario;

use crate::fleet::canary::Canary;

/// Each task starts the stack, and runs it without faults. That costs about as much as ten tries.
const TRIES_OF_TASK: u64 = 32;

/// A sweep over the seeds of one or more scenarios.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Manifest {
    /// The [build](crate::fleet::build::identity) that runs it. Seeds mean something else in another one.
    pub build: String,
    /// One sweep for each scenario.
    pub sweeps: Vec<PlannedSweep>,
}

/// The sweep of one scenario.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct PlannedSweep {
    /// What the user asked for.
    pub request: SweepRequest,
    /// How many seeds a task has.
    pub task_seeds: u64,
    /// The seeds of the tries of a stack. Their tasks follow those of its storms.
    #[serde(default, skip_serializing_if = "Range::is_empty")]
    pub tries: Range<u64>,
    /// The planted bug that every worker must find first; `None` if the system has none that this scenario finds soon.
    pub canary: Option<Canary>,
}

/// What the user asked for: a scenario and its seeds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct SweepRequest {
    /// The scenario. Workers read it from here, so that editing its file changes nothing halfway.
    #[serde(with = "stormglass_files::scenario_text")]
    pub scenario: Scenario,
    /// What the user calls it: its name, or the path of its file.
    pub called: String,
    /// The path of its file, if it has one.
    pub file: Option<String>,
    /// The seeds.
    pub seeds: Range<u64>,
}

/// A range of seeds that one machine runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Task {
    /// Its number in the manifest, by which schedulers call it.
    pub index: u64,
    /// The index of its sweep.
    pub sweep: usize,
    /// The seeds.
    pub seeds: Range<u64>,
}

impl Manifest {
    /// All tasks, in order.
    pub fn tasks(&self) -> impl Iterator<Item = Task> + '_ {
        let ranges = self.sweeps.iter().enumerate().flat_map(|(sweep, planned)| {
            (0..planned.task_count()).map(move |task| (sweep, planned.seeds_of(task)))
        });
        (0..).zip(ranges).map(|(index, (sweep, seeds))| Task { index, sweep, seeds })
    }

    /// The number of tasks.
    #[must_use]
    pub fn task_count(&self) -> u64 {
        self.sweeps.iter().map(PlannedSweep::task_count).fold(0, u64::saturating_add)
    }

    /// The task with this number, if there is one.
    #[must_use]
    pub fn task(&self, index: u64) -> Option<Task> {
        let mut task = index;
        for (sweep, planned) in self.sweeps.iter().enumerate() {
            if task < planned.task_count() {
                return Some(Task { index, sweep, seeds: planned.seeds_of(task) });
            }
            task -= planned.task_count();
        }
        None
    }

    /// The first difference between these requests and those of the manifest, as a path with both values. The same scenario may be
    /// called by its name or by the path of its file.
    #[must_use]
    pub fn difference(&self, requests: &[SweepRequest]) -> Option<String> {
        let value = |request: &SweepRequest| json!({ "scenario": variables::concealed(&request.scenario), "seeds": request.seeds });
        let old = self.sweeps.iter().map(|sweep| value(&sweep.request)).collect();
        difference("sweeps", &old, &requests.iter().map(value).collect())
    }
}

impl PlannedSweep {
    pub(crate) const fn seed_count(&self) -> u64 {
        (self.request.seeds.end - self.request.seeds.start)
            .saturating_add(self.tries.end.saturating_sub(self.tries.start))
    }

    /// Where the first task would begin if it were whole. Tasks that are whole groups of seeds begin where groups do.
    fn origin(&self) -> u64 {
        let (start, group) = (self.request.seeds.start, self.request.group());
        if self.task_seeds.is_multiple_of(group) { start - start % group } else { start }
    }

    fn task_count(&self) -> u64 {
        self.tasks_of_storms()
            .saturating_add(self.tries.end.saturating_sub(self.tries.start).div_ceil(TRIES_OF_TASK))
    }

    fn tasks_of_storms(&self) -> u64 {
        (self.request.seeds.end - self.origin()).div_ceil(self.task_seeds.max(1))
    }

    /// The seeds of a task, counted from the first task of this sweep.
    fn seeds_of(&self, task: u64) -> Range<u64> {
        if let Some(task) = task.checked_sub(self.tasks_of_storms()) {
            let start = self.tries.start + task * TRIES_OF_TASK;
            return start..(start + TRIES_OF_TASK).min(self.tries.end);
        }
        let (seeds, size) = (&self.request.seeds, self.task_seeds.max(1));
        let start = self.origin() + task * size;
        start.max(seeds.start)..start.saturating_add(size).min(seeds.end)
    }
}

impl SweepRequest {
    /// The number of seeds that share a boot.
    pub(crate) fn group(&self) -> u64 {
        seeds_per_boot(&self.scenario)
    }
}

fn difference(path: &str, old: &Value, new: &Value) -> Option<String> {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            let keys = old.keys().chain(new.keys().filter(|key| !old.contains_key(*key)));
            let value =
                |object: &serde_json::Map<String, Value>, key| object.get(key).cloned().unwrap_or_default();
            keys.into_iter()
                .find_map(|key| difference(&format!("{path}.{key}"), &value(old, key), &value(new, key)))
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            let pairs = old.iter().zip(new).enumerate();
            pairs
                .into_iter()
                .find_map(|(index, (old, new))| difference(&format!("{path}[{index}]"), old, new))
        }
        (Value::Array(old), Value::Array(new)) => {
            Some(format!("`{path}` has {} entries there, and {} now", old.len(), new.len()))
        }
        _ => (old != new).then(|| format!("`{path}` is {old} there, and {new} now")),
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use stormglass_core::time::Duration;

    use super::*;

    pub(crate) fn manifest() -> Manifest {
        let sweep = |name: &str, seeds: Range<u64>| PlannedSweep {
            request: SweepRequest {
                scenario: Scenario::named(name),
                called: name.to_owned(),
                file: None,
                seeds,
            },
            task_seeds: 10,
            tries: 0..0,
            canary: None,
        };
        Manifest {
            build: "1".to_owned(),
            sweeps: vec![sweep("a/b", 5..30), sweep("c", u64::MAX - 12..u64::MAX)],
        }
    }

    #[test]
    fn tasks_cover_every_seed_once() {
        let tasks: Vec<(u64, usize, Range<u64>)> =
            manifest().tasks().map(|task| (task.index, task.sweep, task.seeds)).collect();
        let last = u64::MAX - 2;
        let expected =
            [(0, 0, 5..15), (1, 0, 15..25), (2, 0, 25..30), (3, 1, last - 10..last), (4, 1, last..u64::MAX)];
        assert_eq!(tasks, expected);
        assert!((0..9).filter_map(|index| manifest().task(index)).eq(manifest().tasks()));
        assert_eq!(manifest().task_count(), 5);
    }

    #[test]
    fn tasks_of_programs_keep_the_seeds_of_a_boot_together() {
        let mut manifest = manifest();
        manifest.sweeps.truncate(1);
        let planned = &mut manifest.sweeps[0];
        (planned.request.scenario.system, planned.request.seeds) = ("programs".to_owned(), 21..100);
        planned.task_seeds = 32;
        assert_eq!(Vec::from_iter(manifest.tasks().map(|task| task.seeds)), [21..48, 48..80, 80..100]);
    }

    #[test]
    fn the_tries_of_a_stack_follow_its_storms() {
        let mut manifest = manifest();
        manifest.sweeps[0].tries = 100..170;
        let tasks = Vec::from_iter(manifest.tasks().filter(|it| it.sweep == 0).map(|it| it.seeds));
        assert_eq!(tasks, [5..15, 15..25, 25..30, 100..132, 132..164, 164..170]);
    }

    /// A changed scenario, other seeds and another number of scenarios are named.
    #[test]
    fn a_difference_is_named() {
        let manifest = manifest();
        let mut requests: Vec<SweepRequest> =
            manifest.sweeps.iter().map(|sweep| sweep.request.clone()).collect();
        assert_eq!(manifest.difference(&requests), None);
        requests[0].scenario.phases.chaos = Duration::from_secs(7);
        let difference = manifest.difference(&requests).unwrap();
        assert_eq!(difference, "`sweeps[0].scenario.phases.chaos` is \"20s\" there, and \"7s\" now");
        requests.pop();
        assert_eq!(manifest.difference(&requests).unwrap(), "`sweeps` has 2 entries there, and 1 now");
    }
}

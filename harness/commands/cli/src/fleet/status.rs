//! How far a sweep is, and what it has found: read from the results in its folder.

use std::collections::BTreeMap;
use std::time::Duration;

use stormglass_report::columns;
use stormglass_report::results::long_time;
use stormglass_report::summary::Summary;

use crate::fleet::{FleetError, Folder};

/// The merged results of a folder.
#[derive(Clone, Debug, Default)]
pub struct Status {
    /// The sweeps, in the order of the manifest.
    pub sweeps: Vec<SweepStatus>,
    /// The machines, by name.
    pub machines: BTreeMap<String, Machine>,
    /// What makes the results doubtful, in one sentence each.
    pub alarms: Vec<String>,
}

/// The merged results of one scenario.
#[derive(Clone, Debug, Default)]
pub struct SweepStatus {
    /// The name of the scenario.
    pub scenario: String,
    /// The number of seeds that were asked for.
    pub seeds: u64,
    /// The number of seeds in finished ranges.
    pub done: u64,
    /// The results. If the scenario has a planted bug, they end with the first seed that found it, as those of `run` do.
    pub summary: Summary,
}

/// What one machine has done.
#[derive(Clone, Copy, Debug, Default)]
pub struct Machine {
    /// The number of seeds.
    pub seeds: u64,
    /// The real time that they took.
    pub busy: Duration,
    /// When the last range was finished, in seconds since 1970.
    pub last: u64,
}

impl Machine {
    /// Its speed in seeds per second.
    #[must_use]
    pub fn speed(&self) -> f64 {
        self.seeds as f64 / self.busy.as_secs_f64().max(1e-3)
    }
}

impl Status {
    /// Reads and merges all results.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub fn read(folder: &Folder) -> Result<Status, FleetError> {
        let mut status = Status::default();
        for (index, planned) in folder.manifest().sweeps.iter().enumerate() {
            let request = &planned.request;
            let mut sweep = SweepStatus {
                scenario: request.scenario.name.clone(),
                seeds: planned.seed_count(),
                ..SweepStatus::default()
            };
            for range in folder.finished(index)? {
                let result = folder.result(index, &range)?;
                let seeds = result.outcome.summary.seeds;
                let machine = status.machines.entry(result.machine).or_default();
                machine.seeds += seeds;
                machine.busy += Duration::from_millis(result.millis);
                machine.last = machine.last.max(result.finished);
                sweep.done += range.end - range.start;
                if sweep.summary.found.is_none() {
                    sweep.summary.merge(result.outcome.summary);
                }
            }
            sweep.summary.skipped = sweep.seeds - sweep.summary.seeds;
            status.sweeps.push(sweep);
            status.alarms.extend(folder.conflicts(index)?.iter().map(|range| folder.conflict(index, range)));
        }
        Ok(status)
    }

    /// The status as tables.
    #[must_use]
    pub fn page(&self) -> String {
        let sweeps = self.sweeps.iter().map(|sweep| {
            let Summary { violated, unknown, .. } = sweep.summary;
            let left = sweep.seeds - sweep.done;
            [
                sweep.scenario.clone(),
                sweep.done.to_string(),
                left.to_string(),
                violated.to_string(),
                unknown.to_string(),
            ]
        });
        let mut page = columns(["scenario", "seeds done", "left", "violated", "undecided"], sweeps);
        if self.sweeps.iter().any(|sweep| !sweep.summary.kinds.is_empty()) {
            let kinds = self.sweeps.iter().flat_map(|sweep| {
                sweep.summary.kinds.iter().map(|kind| {
                    let first: Vec<String> = kind.first.iter().map(ToString::to_string).collect();
                    let failure = format!("{}: {}", kind.signature.check, kind.signature.shape);
                    [sweep.scenario.clone(), kind.seeds.to_string(), first.join(", "), failure]
                })
            });
            page = page + "\n\n" + &columns(["scenario", "failures", "first seeds", "kind"], kinds);
        }
        if !self.machines.is_empty() {
            let machines = self.machines.iter().map(|(name, machine)| {
                [name.clone(), machine.seeds.to_string(), format!("{:.0}", machine.speed())]
            });
            page = page + "\n\n" + &columns(["machine", "seeds", "per second"], machines);
        }
        let left: u64 = self.sweeps.iter().map(|sweep| sweep.seeds - sweep.done).sum();
        let speed: f64 = self.machines.values().map(Machine::speed).sum();
        // The seeds of several scenarios can differ a thousand times in cost, so one speed predicts nothing.
        if left > 0 && speed > 0.0 && self.sweeps.len() == 1 {
            let time = long_time(Duration::from_secs_f64((left as f64 / speed).min(1e12)));
            page = page + "\n\n" + &format!("{left} seeds left: about {time} if these machines continue");
        }
        self.alarms.iter().fold(page, |page, alarm| page + "\n\nALARM  " + alarm)
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::Seed;
    use stormglass_report::summary::Found;

    use super::*;
    use crate::fleet::folder::tests::result;
    use crate::fleet::manifest::tests::manifest;

    #[test]
    fn the_status_shows_what_is_done_and_left() {
        let place = tempfile::tempdir().unwrap();
        let folder = Folder::create(place.path(), &manifest()).unwrap();
        assert!(
            Status::read(&folder).unwrap().page().contains("a/b       0           25    0"),
            "nothing is done"
        );
        folder.publish(0, &(5..15), &result(2)).unwrap();
        let mut status = Status::read(&folder).unwrap();
        assert_eq!((status.sweeps[0].summary.skipped, status.machines["n1"].speed()), (15, 20.0));
        assert!(!status.page().contains("seeds left"), "the speed of the other scenario is not known");
        status.sweeps.truncate(1);
        let page = status.page();
        assert!(page.contains("15 seeds left: about 0 s if"), "{page}");
    }

    /// As in `run`, seeds after the one that found the planted bug do not count. Which range was finished first does not matter.
    #[test]
    fn a_sweep_ends_where_its_planted_bug_is_found() {
        let place = tempfile::tempdir().unwrap();
        let folder = Folder::create(place.path(), &manifest()).unwrap();
        for (start, seeds, found) in [(25, 5, None), (15, 3, Some(17)), (5, 10, None)] {
            let mut result = result(0);
            result.outcome.summary.seeds = seeds;
            result.outcome.summary.found =
                found.map(|seed| Found { seed: Seed(seed), check: "c".to_owned() });
            folder.publish(0, &(start..(start + 10).min(30)), &result).unwrap();
        }
        let sweep = &Status::read(&folder).unwrap().sweeps[0];
        assert_eq!((sweep.done, sweep.summary.seeds, sweep.summary.skipped), (25, 13, 12));
    }
}

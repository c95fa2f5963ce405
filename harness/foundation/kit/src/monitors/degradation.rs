//! A degraded system serves its clients well, until the next fault.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;

/// How often a system is sampled within the time that it may stay degraded.
const SAMPLES: u64 = 32;

/// Finds a system that is still degraded at the end of a run, long after its faults have ended.
///
/// Networks also lose messages without a fault, so one sample proves nothing: the system must be degraded in all of the last samples.
#[derive(Clone, Debug)]
pub struct Degradation {
    within: Duration,
    next_sample: Time,
    /// Since when all samples were degraded.
    since: Option<Time>,
    cases: Coverage,
}

impl Degradation {
    /// The system may stay degraded for this long without a fault.
    #[must_use]
    pub const fn at_most(within: Duration) -> Degradation {
        Degradation { within, next_sample: Time::ZERO, since: None, cases: Coverage::new("recoveries", 0, 0) }
    }

    /// Whether it is time for the next sample.
    #[inline]
    #[must_use]
    pub fn is_due(&self, at: Time) -> bool {
        self.next_sample <= at
    }

    /// Records whether the system is degraded now.
    pub fn sample(&mut self, at: Time, is_degraded: bool) {
        self.next_sample = at + self.within / SAMPLES;
        self.since = is_degraded.then(|| self.since.unwrap_or(at));
    }

    /// The verdict of the check `name`, from what is `degraded` at the end. `calm` is when the last fault ended, or `None` if the system cannot
    /// recover. A run without faults is no case, and one that ends degraded before the time is over is excused.
    pub fn end(&mut self, name: &str, at: Time, calm: Option<Time>, degraded: Option<String>) -> Verdict {
        self.sample(at, degraded.is_some());
        let had_time = calm.is_some_and(|calm| at.since(self.since.unwrap_or(calm).max(calm)) >= self.within);
        let is_judged = calm != Some(Time::ZERO) && self.cases.count(had_time || degraded.is_none());
        let Some(degraded) = degraded.filter(|_| is_judged) else { return Verdict::Ok };
        let summary = format!("after {} without faults, {degraded}", self.within.rounded());
        Violation { at: Some(at), ..Violation::new(name, summary) }.into()
    }

    /// Whether the run was judged.
    #[must_use]
    pub const fn coverage(&self) -> Coverage {
        self.cases
    }
}

/// When the last fault ended; `None` while one is active, or if a node is down or has stopped for good.
pub fn intact_since<S: System>(world: &dyn View<S>) -> Option<Time> {
    let runs = |&id: &NodeId| world.node(id).is_some_and(|node| node.role() != Role::STOPPED);
    world.calm_since().filter(|_| world.cluster().nodes().iter().all(runs))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each sample is a second, and whether the system is degraded. It has three seconds to recover, and is degraded at the `end`.
    fn accepts(calm: Option<u64>, samples: &[(u64, bool)], end: u64) -> bool {
        let time = |seconds| Time::ZERO + Duration::from_secs(seconds);
        let mut degradation = Degradation::at_most(Duration::from_secs(3));
        samples.iter().for_each(|&(at, is_degraded)| degradation.sample(time(at), is_degraded));
        degradation.end("restored", time(end), calm.map(time), Some(String::new())).is_ok()
    }

    #[test]
    fn the_time_begins_when_faults_end() {
        assert!(accepts(None, &[(1, true)], 9));
        assert!(accepts(Some(5), &[(1, true)], 7));
        assert!(!accepts(Some(5), &[(1, true)], 8));
    }

    #[test]
    fn a_relapse_gets_the_whole_time_again() {
        let samples = [(2, true), (3, false), (6, true)];
        assert!(accepts(Some(1), &samples, 8));
        assert!(!accepts(Some(1), &samples, 9));
    }
}

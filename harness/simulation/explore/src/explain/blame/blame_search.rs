//! Explains one failing run: finds its decisive event, and tests which faults it needs.

use std::sync::Arc;

use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record};
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::{Plan, PlannedFault};

use super::bisection::{Bisection, first_certain};
use super::fork_pool::{ForkPool, with_fork_pool};
use super::fork_worker::{ForkRequest, ForkWorker};
use super::forks::{Forks, Passes};
use super::{Blame, Decided, FailureRate, FaultImpact, ForkMode, Moment};
use crate::explain::shrink::effort::{USUAL_WORK, slowness};
use crate::explain::timeline;
use crate::prepare::Trial;
use crate::run::fresh_thread;
use crate::run::panics::catch_panic;
use crate::run::probing::observe;

/// On other engines, each fork repeats the run from its beginning, so the effort is this many times the usual one.
const OTHER_ENGINES: u64 = 4;
/// The number of points of the curve.
const POINTS: usize = 12;

/// A failing run, and how to explain it.
pub(crate) struct BlameSearch<'i> {
    trial: &'i Trial,
    check: &'i str,
    forks: &'i Forks<'i>,
    /// When events happened, up to the violation.
    event_times: Vec<Time>,
    /// The trace of a run on another engine than the kernel, which cannot be paused.
    trace: Option<Vec<Record>>,
}

/// The search with its running threads.
struct ActiveSearch<'a> {
    search: &'a BlameSearch<'a>,
    pool: &'a ForkPool<'a, ForkRequest>,
}

impl<'i> BlameSearch<'i> {
    /// Runs the plan once and notes the times of its events. `violated` is when the violation was complete.
    pub(crate) fn new(
        trial: &'i Trial,
        check: &'i str,
        violated: Option<Time>,
        forks: &'i Forks<'i>,
    ) -> BlameSearch<'i> {
        let mut event_times = Vec::new();
        let until = violated.unwrap_or(trial.plan.timeline.end);
        if trial.setup.engine.is_some() {
            let (mut trace, run) = observe(trial, Vec::new(), |all, _, new| all.extend(new.records));
            trace.extend(run.and_then(|run| run.trace).unwrap_or_default().records);
            event_times.extend(trace.iter().map(|record| record.at).filter(|&at| at <= until));
            event_times.dedup();
            return BlameSearch {
                trial,
                check,
                forks,
                event_times,
                trace: Some(trace.into_iter().collect()),
            };
        }
        let mut walk = || {
            let mut simulation = trial.system.start(&trial.plan, Tracing::Off);
            let (mut events, mut more) = (0, true);
            while more {
                more = simulation.step(until);
                let (now, happened) = (simulation.now(), simulation.stats().events);
                // A timer that was cancelled or replaced is not counted as an event.
                if happened > events && event_times.last() != Some(&now) {
                    event_times.push(now);
                }
                events = happened;
            }
        };
        // If the run panics, the times up to the panic are kept.
        drop(catch_panic(|| fresh_thread::run(&*trial.system, &mut walk)));
        BlameSearch { trial, check, forks, event_times, trace: None }
    }

    /// Finds out when the failure became inevitable.
    #[allow(
        clippy::redundant_closure_for_method_calls,
        reason = "a method path does not satisfy the lifetimes"
    )]
    pub(crate) fn moment(&self) -> Moment {
        self.with_pool(|active| active.moment())
    }

    /// Finds the decisive event, tests every fault, and computes the curve.
    pub(crate) fn blame(&self) -> Blame {
        self.with_pool(|active| {
            // The forks of other engines often do not suffice to find the moment, so the faults come first then.
            let is_cheap = self.trial.setup.engine.is_none();
            let moment = is_cheap.then(|| active.moment());
            let count = self.trial.plan.faults.len();
            let faults: Vec<FaultImpact> =
                (0..count).map_while(|index| active.without_fault(index)).collect();
            let moment = moment.unwrap_or_else(|| active.moment());
            let (curve, missing) = active.curve(&moment);
            let mut unfinished = Vec::new();
            if faults.len() < count {
                unfinished.push(format!("{} of {count} faults", count - faults.len()));
            }
            if missing > 0 {
                unfinished.push(format!("{missing} points of the curve"));
            }
            Blame { check: self.check.to_owned(), moment, faults, curve, unfinished }
        })
    }

    fn with_pool<R>(&self, main: impl FnOnce(&ActiveSearch<'_>) -> R) -> R {
        let Forks { effort, jobs, stop, .. } = *self.forks;
        let worker = || ForkWorker::new(self.trial, self.check, jobs);
        let facts = self.trial.system.facts();
        let usual = match self.trial.setup.engine {
            Some(_) => OTHER_ENGINES * USUAL_WORK,
            None => USUAL_WORK / slowness(facts),
        };
        with_fork_pool(jobs, effort.of(usual), stop, &worker, |pool| {
            main(&ActiveSearch { search: self, pool })
        })
    }

    /// Describes what happened at `at`, the most important event first. Sends and drops are left out, unless nothing else happened: the
    /// packets of an application leave after its step.
    fn events_between(&self, before: Option<Time>, at: Time) -> Vec<String> {
        let mut records: Vec<Record> = self.trace.clone().unwrap_or_default();
        let traced = || {
            let mut simulation =
                fresh_thread::start_again(&self.trial.system, &self.trial.plan, Tracing::Off);
            if let Some(before) = before {
                simulation.run_until(before);
            }
            simulation.start_trace();
            simulation.run_until(at);
            records = simulation.take_records();
        };
        // A run that panics has no complete trace.
        if self.trace.is_none() && catch_panic(traced).is_err() {
            return Vec::new();
        }
        records.retain(|record| record.at == at);
        sort_by_key(&mut records, importance);
        if self.trace.is_none() || records.iter().any(|record| importance(record) < NOT_SHOWN) {
            records.retain(|record| importance(record) < NOT_SHOWN);
        }
        records.iter().map(timeline::text).collect()
    }
}

pub(super) fn describe(fault: &PlannedFault) -> String {
    match &fault.after {
        Some(trigger) => format!("{} {trigger}", fault.inject),
        None => format!("{} at {}", fault.inject, fault.at),
    }
}

/// Records of this importance are not shown.
const NOT_SHOWN: u8 = 5;

/// How important a record is: 0 is the most important.
pub(super) fn importance(record: &Record) -> u8 {
    match record.kind {
        Kind::Fault if !record.ends_fault() => 0,
        Kind::Crash | Kind::Start => 1,
        Kind::Complete | Kind::Invoke => 2,
        Kind::Event => 3,
        Kind::Deliver | Kind::Timer | Kind::Sync | Kind::Phase | Kind::Fault => 4,
        Kind::Send | Kind::Drop | Kind::Log => NOT_SHOWN,
    }
}

impl ActiveSearch<'_> {
    fn moment(&self) -> Moment {
        let mut moment = self.moment_after_first_events();
        if let Moment::Decided(Decided { mode, before: before @ None, .. }) = &mut moment {
            // The first events also make random choices, such as losing a message.
            let passes = |from, to, max_passes| self.passes(None, *mode, None, from, to, max_passes);
            let counted = self.search.forks.count_until_conclusive(&passes);
            let rate = counted.map(|(fails, runs)| FailureRate { after: Time::ZERO, fails, runs });
            *before = rate.filter(|rate| !rate.is_certain());
        }
        moment
    }

    fn moment_after_first_events(&self) -> Moment {
        let reseeded = self.find_moment(ForkMode::Reseeded);
        let from_the_beginning = reseeded.decided().is_some_and(|decided| decided.before.is_none());
        if !from_the_beginning || self.search.trial.plan.faults.is_empty() {
            return reseeded;
        }
        match self.find_moment(ForkMode::ReseededWithoutFaults) {
            // The failure needs a fault until the end, and this fault always comes. So no event before it was decisive.
            Moment::NeverInevitable => reseeded,
            moment => moment,
        }
    }

    fn find_moment(&self, mode: ForkMode) -> Moment {
        let event_times = &self.search.event_times;
        let mut low = None;
        let found = first_certain(event_times.len(), |index| {
            let after = Some(event_times[index]);
            let passes = |from, to, max_passes| self.passes(after, mode, low, from, to, max_passes);
            let certain = self.search.forks.certain(&passes)?;
            if !certain {
                low = after;
            }
            Some(certain)
        });
        let index = match found {
            Bisection::At(index) => index,
            Bisection::Never => return Moment::NeverInevitable,
            Bisection::Between(low, high) => {
                let before = low.checked_sub(1).map_or(Time::ZERO, |before| event_times[before]);
                return Moment::Between(before, event_times.get(high).copied().unwrap_or(before));
            }
        };
        let at = event_times[index];
        let before = index.checked_sub(1).map(|before| event_times[before]);
        let unknown = Moment::Between(before.unwrap_or(Time::ZERO), at);
        let Some(after) = self.failure_rate(at, mode) else { return unknown };
        let rate_before = before.map(|before| self.failure_rate(before, mode));
        if rate_before == Some(None) {
            return unknown;
        }
        let what = self.search.events_between(before, at);
        Moment::Decided(Decided { mode, after, before: rate_before.flatten(), what })
    }

    /// The curve up to the violation and around the decisive event, and how many points are missing because the effort
    /// was spent.
    fn curve(&self, moment: &Moment) -> (Vec<FailureRate>, usize) {
        let decided = moment.decided();
        let mode = decided.map_or(ForkMode::Reseeded, |decided| decided.mode);
        let mut curve: Vec<FailureRate> =
            decided.iter().flat_map(|decided| decided.before.into_iter().chain([decided.after])).collect();
        let event_times = &self.search.event_times;
        let last = event_times.len().saturating_sub(1);
        let points = (0..POINTS).filter_map(|point| event_times.get(last * point / (POINTS - 1)).copied());
        let mut points: Vec<Time> =
            points.filter(|at| curve.iter().all(|known| known.after != *at)).collect();
        points.dedup();
        let mut missing = 0;
        for at in points {
            let passes = |from, to, max_passes| self.passes(Some(at), mode, None, from, to, max_passes);
            match self.search.forks.count(&passes) {
                Some((fails, runs)) => curve.push(FailureRate { after: at, fails, runs }),
                None => missing += 1,
            }
        }
        sort_by_key(&mut curve, |rate| rate.after);
        (curve, missing)
    }

    fn without_fault(&self, index: usize) -> Option<FaultImpact> {
        let mut plan = Plan::clone(&self.search.trial.plan);
        let removed = plan.faults.remove(index);
        let trial = self.search.trial.with_plan(Arc::new(plan)).expect("the settings are the same");
        let passes: Passes<'_> = &|from, to, max_passes| {
            let request =
                ForkRequest { trial: trial.clone(), after: None, mode: ForkMode::Reseeded, low: None };
            self.pool.count_passes(request, from, to, max_passes)
        };
        let (fails, runs) = self.search.forks.count(passes)?;
        let what = describe(&removed);
        Some(FaultImpact { what, without: FailureRate { after: Time::ZERO, fails, runs } })
    }

    fn failure_rate(&self, at: Time, mode: ForkMode) -> Option<FailureRate> {
        let passes = |from, to, max_passes| self.passes(Some(at), mode, None, from, to, max_passes);
        let (fails, runs) = self.search.forks.count_until_conclusive(&passes)?;
        Some(FailureRate { after: at, fails, runs })
    }

    fn passes(
        &self,
        after: Option<Time>,
        mode: ForkMode,
        low: Option<Time>,
        from: u64,
        to: u64,
        max_passes: u64,
    ) -> Option<u64> {
        let request = ForkRequest { trial: self.search.trial.clone(), after, mode, low };
        self.pool.count_passes(request, from, to, max_passes)
    }
}

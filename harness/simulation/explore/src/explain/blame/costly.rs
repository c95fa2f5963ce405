//! Blames a failure of a [costly](stormglass_core::system::System::COSTLY) system, with a few dozen forks.
//!
//! Each fault is left out once. The failure cannot be inevitable before the last needed fault has begun, so the search for the moment
//! begins there, and its forks cancel all later faults. It looks only at faults, starts and operations, and not at each packet. A moment
//! counts as decisive if all of its forks fail. With few forks that is a strong hint and no proof, so the result has their number.
//!
//! All forks share the run up to its first operation or fault. Those of real programs continue copies.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::Time;
use stormglass_core::trace::Record;
use stormglass_plan::plan::Plan;

use super::blame_search::{describe, importance};
use super::{Blame, Decided, FailureRate, FaultImpact, ForkMode, Forks, Moment};
use crate::explain::timeline;
use crate::prepare::Trial;
use crate::run::copies::{at, on_fitting_thread, varied_from};
use crate::run::panics::catch_panic;
use crate::trying::{Runner, Start, Try};

/// The default effort is as many forks as this many questions take.
const QUESTIONS: u64 = 12;
/// Records of this [`importance`] or a greater one can be decisive.
const NOTABLE: u8 = 2;

pub(crate) struct CostlyBlame<'b> {
    trial: &'b Trial,
    check: &'b str,
    forks: &'b Forks<'b>,
    runner: &'b mut Runner,
    /// The last moment before the first operation or fault.
    start: Time,
    /// What can be decisive, up to the violation.
    notable: Vec<Record>,
    /// When each fault of the plan began.
    began: Vec<Option<Time>>,
    /// The number of forks that may still run.
    left: u64,
    /// What the forks of the plan have shown so far.
    rates: Vec<FailureRate>,
}

impl<'b> CostlyBlame<'b> {
    /// Runs the plan once with a trace. `violated` is when the violation was complete.
    pub(crate) fn new(
        trial: &'b Trial,
        check: &'b str,
        violated: Option<Time>,
        forks: &'b Forks<'b>,
        runner: &'b mut Runner,
    ) -> CostlyBlame<'b> {
        let first = varied_from(&trial.plan).min(violated.unwrap_or(Time::MAX));
        let start = Time::from_nanos(first.as_nanos().saturating_sub(1));
        let (notable, began) = on_fitting_thread(trial, &mut runner.hosts, |copies| {
            let mut began = vec![None; trial.plan.faults.len()];
            let Ok(mut run) = catch_panic(|| at(trial, start, copies)) else {
                return (Vec::new(), began);
            };
            run.start_trace();
            // If the run panics, the records up to the panic are kept.
            drop(catch_panic(|| run.run_until(violated.unwrap_or(Time::MAX))));
            let mut records = run.take_records();
            for injected in run.injected_faults() {
                // The faults of a script are not in the plan.
                if let Some(began) = began.get_mut(injected.fault) {
                    *began = Some(injected.at);
                }
            }
            records.retain(|record| importance(record) <= NOTABLE);
            (records, began)
        });
        let left = forks.effort.of(forks.min * QUESTIONS);
        CostlyBlame { trial, check, forks, runner, start, notable, began, left, rates: Vec::new() }
    }

    /// Tests every fault, and finds the decisive moment. The curve has the moments at which all forks have run.
    pub(crate) fn blame(mut self) -> Blame {
        let faults = self.test_faults();
        let moment = self.moment(&faults, Until::AllHaveRun);
        let untested = self.trial.plan.faults.len() - faults.len();
        let unfinished = (untested > 0).then(|| format!("{untested} of {} faults", faults.len() + untested));
        let mut curve = self.rates;
        curve.retain(|rate| rate.runs == self.forks.min);
        sort_by_key(&mut curve, |rate| rate.after);
        Blame { check: self.check.to_owned(), moment, faults, curve, unfinished: Vec::from_iter(unfinished) }
    }

    /// For a story: how many of the runs without each fault fail, how many there were, and the decisive moment.
    pub(crate) fn summarize(mut self) -> (Vec<(u64, u64)>, Moment) {
        let faults = self.test_faults();
        (
            faults.iter().map(|it| (it.without.fails, it.without.runs)).collect(),
            self.moment(&faults, Until::OnePasses),
        )
    }

    /// Leaves half of the effort for the moment.
    fn test_faults(&mut self) -> Vec<FaultImpact> {
        let (mut tested, reserve) = (Vec::new(), self.left / 2);
        while tested.len() < self.trial.plan.faults.len() && self.left > reserve {
            let mut plan = Plan::clone(&self.trial.plan);
            let removed = plan.faults.remove(tested.len());
            let trial = self.trial.with_plan(Arc::new(plan)).expect("the settings are the same");
            let mut without = FailureRate { after: Time::ZERO, fails: 0, runs: self.forks.min };
            for salt in 1..=self.forks.min {
                let Some(fails) = self.fork(&trial, self.start, ForkMode::Reseeded, salt) else {
                    return tested;
                };
                without.fails += u64::from(fails);
            }
            tested.push(FaultImpact { what: describe(&removed), without });
        }
        tested
    }

    /// `until` says how well the moment before the decisive one is measured.
    fn moment(&mut self, faults: &[FaultImpact], until: Until) -> Moment {
        let needed = faults.iter().zip(&self.began).filter(|(fault, _)| fault.without.fails == 0);
        let earliest = needed.filter_map(|(_, began)| *began).max().unwrap_or(self.start);
        let mut times = vec![earliest];
        times.extend(self.notable.iter().map(|record| record.at).filter(|&at| at > earliest));
        times.dedup();
        // Most often the first one is decisive.
        let (mut low, mut high, mut index) = (0, times.len(), 0);
        while low < high {
            match self.rate(times[index], Until::OnePasses) {
                None => {
                    return Moment::Between(times[low.saturating_sub(1)], times[high.min(times.len() - 1)]);
                }
                Some(rate) if rate.fails == rate.runs => high = index,
                Some(_) => low = index + 1,
            }
            index = low + (high - low) / 2;
        }
        let Some(&decisive) = times.get(high) else { return Moment::NeverInevitable };
        let after = FailureRate { after: decisive, fails: self.forks.min, runs: self.forks.min };
        let earlier = self.notable.iter().map(|record| record.at).filter(|&at| at < decisive).max();
        let before = match decisive > self.start {
            true => self.rate(earlier.unwrap_or(self.start), until).map(Some),
            false => Some(None),
        };
        let Some(before) = before else { return Moment::Between(earlier.unwrap_or(self.start), decisive) };
        let mut records: Vec<&Record> = self.notable.iter().filter(|record| record.at == decisive).collect();
        sort_by_key(&mut records, |record| importance(record));
        let what = records.into_iter().map(timeline::text).collect();
        Moment::Decided(Decided { mode: self.mode(), after, before, what })
    }

    fn mode(&self) -> ForkMode {
        if self.trial.plan.faults.is_empty() { ForkMode::Reseeded } else { ForkMode::ReseededWithoutFaults }
    }

    /// How many forks fail from this moment on; `None` if the effort is spent.
    fn rate(&mut self, after: Time, until: Until) -> Option<FailureRate> {
        let known =
            self.rates.iter().position(|rate| rate.after == after).map(|index| self.rates.remove(index));
        let mut rate = known.unwrap_or(FailureRate { after, fails: 0, runs: 0 });
        while rate.runs < self.forks.min && (until == Until::AllHaveRun || rate.fails == rate.runs) {
            rate.runs += 1;
            rate.fails += u64::from(self.fork(self.trial, after, self.mode(), rate.runs)?);
        }
        self.rates.push(rate);
        Some(rate)
    }

    /// Whether a fork fails; `None` if the effort is spent.
    fn fork(&mut self, trial: &Trial, after: Time, mode: ForkMode, salt: u64) -> Option<bool> {
        self.left = self.left.checked_sub(1).filter(|_| !self.forks.stop.load(Ordering::Relaxed))?;
        let check = self.check;
        let (salt, cancels_faults) = (Some(salt), mode == ForkMode::ReseededWithoutFaults);
        Some(
            self.runner.run(
                Try { salt, cancels_faults, ..Try::new(trial, check, Start::unless_zero(after)) },
                |run| run.violates(check),
            ),
        )
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Until {
    OnePasses,
    AllHaveRun,
}

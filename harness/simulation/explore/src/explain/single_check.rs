//! Runs a plan for one check only: the run ends when the check is violated, and its cost is counted.

use stormglass_async::Progress;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kernel::Answer;
use stormglass_plan::engine::Tracing;
use stormglass_plan::probe::Probe;
use stormglass_subject::Simulation;

use crate::explain::shrink::effort::RUN_COST;
use crate::judging::{JudgedRun, known};
use crate::names::PANIC;
use crate::prepare::Trial;
use crate::run::panics::{Panic, catch_panic};
use crate::run::watchdog;

/// The cost of an event on another engine, relative to the kernel. A millisecond of virtual time costs the same,
/// because these engines poll for due timers.
const OTHER_ENGINE_FACTOR: u64 = 32;

/// The cost of a call of blocking code, in events. A storage engine reads or writes a page with it, and does much in one event.
const CALL_COST: u64 = 16;

/// The result of one run, and its cost.
pub(crate) struct SingleCheckRun {
    /// The judged run, or its panic.
    pub(crate) judged: Result<JudgedRun, Panic>,
    /// The cost in simulated events. Equal for equal runs.
    pub(crate) work: u64,
    /// The answers to operations, if the kernel has recorded them.
    pub(crate) answers: Vec<Answer>,
    pub(crate) preemptions: Vec<stormglass_kernel::Preempted>,
    /// When it panicked, if that was in the kernel.
    pub(crate) panicked: Option<Time>,
}

impl SingleCheckRun {
    /// Whether the check of this name was violated.
    pub(crate) fn violates(&self, check: &str) -> bool {
        match &self.judged {
            Ok(judged) => judged.violation(check).is_some(),
            Err(_) => check == PANIC,
        }
    }
}

/// Runs a plan until the check of this name is violated, or to the end.
pub(crate) fn run_single_check(trial: &Trial, check: &str) -> SingleCheckRun {
    if trial.setup.engine.is_none() {
        return continue_single_check(trial, check, || trial.system.start(&trial.plan, Tracing::Off));
    }
    run_on_other_engine(trial, Probe::default())
}

/// Runs a plan to its end, because only the kernel can stop at a violation.
pub(crate) fn run_on_other_engine(trial: &Trial, probe: Probe) -> SingleCheckRun {
    let judged = catch_panic(|| trial.run_and_judge(probe));
    // A run that panicked has no statistics.
    let (events, end) = judged
        .as_ref()
        .map_or((0, trial.plan.timeline.end), |judged| (judged.run.stats.events, judged.run.stats.ended));
    SingleCheckRun {
        judged,
        work: RUN_COST + OTHER_ENGINE_FACTOR * (events + end.since(Time::ZERO).as_millis()),
        answers: Vec::new(),
        preemptions: Vec::new(),
        panicked: None,
    }
}

/// Continues a simulation in the same way. Only events from now on count.
pub(crate) fn continue_single_check(
    trial: &Trial,
    check: &str,
    begin: impl FnOnce() -> Box<dyn Simulation>,
) -> SingleCheckRun {
    observe_single_check(trial, check, begin, &mut |_| {})
}

/// The same, and `observe` sees the simulation when it has stopped, even at a panic.
pub(crate) fn observe_single_check(
    trial: &Trial,
    check: &str,
    begin: impl FnOnce() -> Box<dyn Simulation>,
    observe: &mut dyn FnMut(&dyn Simulation),
) -> SingleCheckRun {
    let (mut before, mut after) = (0, 0);
    let calls = Progress::calls();
    let (mut running, mut answers, mut preemptions) = (None, Vec::new(), Vec::new());
    let judged = catch_panic(|| {
        let watched = watchdog::watch(trial);
        let simulation = running.insert(begin());
        before = simulation.stats().events;
        let can_stop = !known::is_listed(trial, check);
        let is_wanted =
            |verdict: &Verdict| can_stop && verdict.violation().is_some_and(|it| it.check == check);
        let mut violated = simulation.verdicts().iter().any(is_wanted);
        while !violated && let Some(verdict) = simulation.run_to_verdict() {
            violated = is_wanted(&verdict);
        }
        after = simulation.stats().events;
        (answers, preemptions) = (simulation.answers().to_vec(), simulation.preemptions());
        let simulation = running.take().expect("the simulation was stored above");
        observe(&*simulation);
        let scripted = simulation.scripted_plan();
        let run = if violated { simulation.stop() } else { simulation.finish() };
        drop(watched);
        let mut judged = trial.as_run(scripted.as_deref()).judge(run, trial);
        if !can_stop {
            known::remove(trial, &mut judged.verdicts, &mut judged.run.counts);
        }
        judged
    });
    // After a panic the simulation is still here.
    running.iter().for_each(|simulation| observe(&**simulation));
    let panicked = running.as_ref().map(|simulation| simulation.now());
    let after = running.map_or(after, |simulation| simulation.stats().events);
    SingleCheckRun {
        judged,
        work: RUN_COST + after - before + CALL_COST * (Progress::calls() - calls),
        answers,
        preemptions,
        panicked,
    }
}

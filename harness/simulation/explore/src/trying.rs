//! Tries a changed plan, for minimizing, blame, stories and kept failures. Only one check counts: the run ends when it is violated, and its cost
//! is counted. It continues a copy of an earlier run if it can, which changes nothing but the time that it takes.

mod checkpoints;
pub(crate) mod pool;

use stormglass_async::Progress;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kernel::Answer;
use stormglass_plan::engine::Tracing;
use stormglass_plan::probe::{ForkPoint, Probe};
use stormglass_subject::Simulation;

use crate::judging::{JudgedRun, known};
use crate::names::PANIC;
use crate::prepare::Trial;
use crate::run::copies::{Copies, at, on_fitting_thread};
use crate::run::panics::{Panic, catch_panic};
use crate::run::{fresh_thread, watchdog};
use checkpoints::Checkpoints;
pub(crate) use checkpoints::{Best, are_copies_faithful};

/// The cost of a run besides its events: copying the plan, starting nodes, and judging the history.
pub(crate) const RUN_COST: u64 = 100;

/// The cost of an event on another engine, relative to the kernel. A millisecond of virtual time costs the same,
/// because these engines poll for due timers.
const OTHER_ENGINE_FACTOR: u64 = 32;

/// The cost of a call of blocking code, in events. A storage engine reads or writes a page with it, and does much in one event.
const CALL_COST: u64 = 16;

/// One run of a plan.
#[derive(Clone, Copy)]
pub(crate) struct Try<'t> {
    pub(crate) trial: &'t Trial,
    pub(crate) check: &'t str,
    pub(crate) start: Start,
    /// From its start on, it has other random choices, which depend on this salt.
    pub(crate) salt: Option<u64>,
    /// Whether the faults that have not begun at its start are cancelled.
    pub(crate) cancels_faults: bool,
    /// Whether it has a trace from its start on.
    pub(crate) traces: bool,
}

/// Where a try begins.
#[derive(Clone, Copy)]
pub(crate) enum Start {
    /// Before the first event.
    Beginning,
    /// At the last moment that it shares with the [best plan](Runner::follow).
    Best,
    /// At the end of a boot, which is just before this time.
    Booted(Time),
    /// After all events up to this time.
    After(Time),
}

impl Start {
    /// After this time, unless it is zero: the events of that instant begin the run, so they belong to the try.
    pub(crate) fn unless_zero(time: Time) -> Start {
        if time > Time::ZERO { Start::After(time) } else { Start::Booted(Time::from_nanos(1)) }
    }
}

/// The runs of one thread, with the copies that they share.
#[derive(Default)]
pub(crate) struct Runner {
    checkpoints: Checkpoints,
    /// The copies of real programs. They also stay if they have left the way of the best plan, because other candidates begin alike.
    pub(crate) hosts: Copies,
}

impl Runner {
    /// A runner that keeps this many copies of real programs.
    pub(crate) fn new(copies: usize) -> Runner {
        Runner { hosts: Copies::new(copies), ..Runner::default() }
    }

    /// Sets the plan from which the next ones are derived.
    pub(crate) fn follow(&mut self, best: Option<Best>) {
        self.checkpoints.follow(best);
    }

    /// Runs a try on a fitting thread, where `read` gets its result.
    pub(crate) fn run<T: Send>(&mut self, it: Try<'_>, read: impl FnOnce(Tried) -> T + Send) -> T {
        self.observe(it, &mut |_| {}, read)
    }

    /// The same, and `look` sees a simulation in the kernel when it has stopped, even at a panic.
    pub(crate) fn observe<T: Send>(
        &mut self,
        it: Try<'_>,
        look: &mut (dyn FnMut(&dyn Simulation) + Send),
        read: impl FnOnce(Tried) -> T + Send,
    ) -> T {
        let trial = it.trial;
        if trial.setup.engine.is_some() {
            return fresh_thread::run(&*trial.system, || read(it.on_other_engine()));
        }
        let resumed = match it.start {
            Start::Best if trial.system.facts().is_costly => {
                self.checkpoints.resume_hosts(trial, &mut self.hosts)
            }
            Start::Best => self.checkpoints.resume(trial),
            _ => None,
        };
        if let Some(simulation) = resumed {
            return read(it.continued(Box::new(|| simulation), look));
        }
        on_fitting_thread(trial, &mut self.hosts, |copies| {
            let begin = || match it.start {
                Start::Beginning | Start::Best => trial.system.start(&trial.plan, Tracing::Off),
                Start::Booted(time) => copies.resume(trial, &[time], time),
                Start::After(time) => {
                    let mut run = at(trial, time, copies);
                    run.run_until(time);
                    run
                }
            };
            read(it.continued(Box::new(begin), look))
        })
    }
}

/// The result of one run, and its cost.
pub(crate) struct Tried {
    /// The judged run, or its panic.
    pub(crate) judged: Result<JudgedRun, Panic>,
    /// The cost in simulated events. Equal for equal runs.
    pub(crate) work: u64,
    /// The events before its start, which are not in `work`.
    pub(crate) skipped: u64,
    /// The answers to operations, if the kernel has recorded them.
    pub(crate) answers: Vec<Answer>,
    pub(crate) preemptions: Vec<stormglass_kernel::Preempted>,
    /// When it panicked, if that was in the kernel.
    pub(crate) panicked: Option<Time>,
}

impl Tried {
    /// Whether the check of this name was violated.
    pub(crate) fn violates(&self, check: &str) -> bool {
        match &self.judged {
            Ok(judged) => judged.violation(check).is_some(),
            Err(_) => check == PANIC,
        }
    }
}

impl<'t> Try<'t> {
    pub(crate) const fn new(trial: &'t Trial, check: &'t str, start: Start) -> Try<'t> {
        Try { trial, check, start, salt: None, cancels_faults: false, traces: false }
    }

    /// Runs the plan to its end, because only the kernel can stop at a violation.
    fn on_other_engine(self) -> Tried {
        let (trial, mut probe) = (self.trial, Probe::default());
        if let Some(salt) = self.salt {
            let after = if let Start::After(time) = self.start { Some(time) } else { None };
            probe.fork.insert(ForkPoint::new(after, salt)).cancels_faults = self.cancels_faults;
        }
        let judged = catch_panic(|| trial.run_and_judge(probe));
        // A run that panicked has no statistics.
        let (events, end) = judged
            .as_ref()
            .map_or((0, trial.plan.timeline.end), |judged| (judged.run.stats.events, judged.run.stats.ended));
        Tried {
            judged,
            work: RUN_COST + OTHER_ENGINE_FACTOR * (events + end.since(Time::ZERO).as_millis()),
            skipped: 0,
            answers: Vec::new(),
            preemptions: Vec::new(),
            panicked: None,
        }
    }

    /// Continues the simulation that `begin` returns, which is at the start of this try.
    pub(crate) fn continued(
        self,
        begin: Box<dyn FnOnce() -> Box<dyn Simulation> + '_>,
        observe: &mut dyn FnMut(&dyn Simulation),
    ) -> Tried {
        let Try { trial, check, .. } = self;
        let (mut before, mut after) = (0, 0);
        let calls = Progress::calls();
        let (mut running, mut answers, mut preemptions) = (None, Vec::new(), Vec::new());
        let judged = catch_panic(|| {
            let watched = watchdog::watch(trial);
            let simulation = running.insert(begin());
            self.salt.into_iter().for_each(|salt| simulation.fork(salt));
            if self.cancels_faults {
                simulation.cancel_faults();
            }
            if self.traces {
                simulation.start_trace();
            }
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
                known::remove(trial, &mut judged);
            }
            judged
        });
        // After a panic the simulation is still here.
        running.iter().for_each(|simulation| observe(&**simulation));
        let panicked = running.as_ref().map(|simulation| simulation.now());
        let after = running.map_or(after, |simulation| simulation.stats().events);
        Tried {
            judged,
            work: RUN_COST + after - before + CALL_COST * (Progress::calls() - calls),
            skipped: before,
            answers,
            preemptions,
            panicked,
        }
    }
}

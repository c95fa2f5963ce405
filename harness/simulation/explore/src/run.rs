//! Runs a trial: on its engine, on a fitting thread, and under the eyes of the watchdog.

pub(crate) mod boots;
pub(crate) mod copies;
pub(crate) mod fresh_thread;
pub(crate) mod panics;
pub(crate) mod repeat;
pub(crate) mod probing;
mod residents;
mod waits;
#[cfg(feature = "command")]
pub mod walk;
pub mod watchdog;

use std::borrow::Cow;
use std::sync::Arc;

#[cfg(feature = "command")]
use crate::logging::Listener;
use stormglass_core::time::Time;
use stormglass_core::trace::{Logs, Record, Trace};
use stormglass_core::verdict::Verdict;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;

use stormglass_subject::{FinishedRun, Simulation};

use crate::prepare::{Trial, survey};
use panics::catch_panic;

/// The story of a system is about its first fault, so it fits a plan with at most this many.
const TOLD: usize = 2;

/// What only a run with a trace has.
pub(crate) struct Traced {
    pub(crate) events: Vec<Record>,
    /// As [`RealPrograms::story`](crate::RealPrograms::story).
    pub(crate) story: Vec<(Time, String)>,
}

/// Runs the plan to its end. Also returns its trace, and the plan as its script has left it. The probe is only for other engines than the kernel.
pub(crate) fn run(trial: &Trial, tracing: Tracing, probe: Probe) -> (FinishedRun, Traced, Option<Arc<Plan>>) {
    let Trial { setup, system, plan, .. } = trial;
    let watch = || watchdog::watch(trial);
    let (mut scripted, mut story) = (None, Vec::new());
    let mut run = match &setup.engine {
        Some(engine) => {
            let _watched = watch();
            system.run_on(engine.name, plan, tracing, probe)
        }
        None => with_logs(trial, tracing, |logs| {
            fresh_thread::finish(&**system, || {
                let _watched = watch();
                let mut simulation = boots::start(trial, tracing);
                logs.into_iter().for_each(|logs| simulation.record_logs(logs));
                if let Some(watch) = trial.watch.as_ref().filter(|watch| watch.lists_from.is_some()) {
                    simulation.run_until(trial.plan.timeline.settle);
                    watch.set_classes(simulation.listed_points());
                }
                if trial.plan.script.is_some() {
                    simulation.run_until(Time::MAX);
                    scripted = simulation.scripted_plan();
                }
                if let Some(look) = trial.watch.as_ref().and_then(|watch| watch.look.as_ref()) {
                    simulation.run_until(Time::MAX);
                    look(&mut *simulation);
                }
                let is_experiment = trial.watch.is_none() && setup.tried.and_then(survey::index_of).is_some();
                if (tracing != Tracing::Off || is_experiment)
                    && system.facts().has_operating_system
                    && trial.plan.faults.len() <= TOLD
                {
                    simulation.run_until(Time::MAX);
                    let violations = simulation.verdicts().iter().filter_map(Verdict::violation);
                    let until = violations
                        .filter(|it| setup.checks.as_ref().is_none_or(|names| names.contains(&it.check)))
                        .find_map(|it| it.at);
                    story = setup.subject.programs.story(&mut *simulation, until.unwrap_or(Time::MAX));
                }
                simulation.finish()
            })
        }),
    };
    let events = run.trace.as_mut().map(|trace| std::mem::take(&mut trace.records)).unwrap_or_default();
    (run, Traced { events, story }, scripted)
}

/// The trial that [describes](Trial::as_run) the run of this one. With a script, that takes a run.
pub(crate) fn described(trial: &Trial) -> Cow<'_, Trial> {
    let scripted = || {
        let mut simulation = catch_panic(|| trial.system.start(&trial.plan, Tracing::Off)).ok()?;
        let _watched = watchdog::watch(trial);
        drop(catch_panic(|| simulation.run_until(Time::MAX)));
        simulation.scripted_plan()
    };
    trial.as_run(
        trial.plan.script.as_ref().and_then(|_| fresh_thread::run(&*trial.system, scripted)).as_deref(),
    )
}

/// Starts a simulation in the kernel that the caller steps through.
pub(crate) fn start(trial: &Trial, tracing: Tracing) -> Box<dyn Simulation> {
    fresh_thread::start(&trial.system, &trial.plan, tracing)
}

/// The trace of a run in the kernel, up to its panic.
pub(crate) fn trace_until_panic(trial: &Trial, tracing: Tracing) -> Option<Trace> {
    let trace = |logs: Option<Arc<dyn Logs>>| {
        let mut simulation = start(trial, tracing);
        logs.into_iter().for_each(|logs| simulation.record_logs(logs));
        drop(catch_panic(|| simulation.run_until(Time::MAX)));
        Trace { records: simulation.take_records() }
    };
    catch_panic(|| with_logs(trial, tracing, trace)).ok()
}

/// Calls `run` with the source of the log lines that the trial selects, if it selects any and the run is traced.
#[cfg_attr(not(feature = "command"), expect(unused_variables, reason = "no trial selects log lines"))]
pub(crate) fn with_logs<T>(
    trial: &Trial,
    tracing: Tracing,
    run: impl FnOnce(Option<Arc<dyn Logs>>) -> T,
) -> T {
    #[cfg(feature = "command")]
    if let Some(listener) = trial.setup.logs.as_ref().filter(|_| tracing != Tracing::Off).map(Listener::new) {
        return listener.capture(|| run(Some(listener.logs())));
    }
    run(None)
}

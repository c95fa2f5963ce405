//! A run with its monitors. It can be paused, copied, forked and ended early.

use std::sync::Arc;

use stormglass_core::figure::Figure;
use stormglass_core::monitor::Monitor;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_plan::engine::{Recovery, Run, Tracing};
use stormglass_plan::plan::Plan;
use stormglass_threads::StepCounter;

use crate::single_thread;
use crate::user_values::UserValues;
use crate::world::{Observation, World};

/// A run with its monitors. A copy continues exactly like the original.
#[derive(Clone)]
pub struct MonitoredRun<S: System> {
    world: World<S>,
    /// The monitors that have not reported a verdict yet.
    monitors: UserValues<Box<dyn Monitor<S>>>,
    verdicts: Vec<Verdict>,
    /// What the monitors that have reported a verdict had measured until then.
    figures: Vec<Figure>,
    /// When the system must have recovered. `None` after this was checked.
    recovers_by: Option<Time>,
    recovery: Option<Recovery>,
    /// Whether the run has reached its limit of events.
    stopped: bool,
}

impl<S: System> MonitoredRun<S> {
    /// A run of the plan, before its first event. Monitors that the plan disables do not run.
    #[must_use]
    pub fn new(system: &S, plan: &Arc<Plan>, tracing: Tracing) -> MonitoredRun<S> {
        let within = system.recovers_within(plan.cluster.nodes().len(), 0);
        let mut monitors = UserValues(system.monitors());
        monitors.retain(|monitor| plan.counts(monitor.name()));
        MonitoredRun {
            world: World::new(system.clone(), plan.clone(), tracing),
            monitors,
            verdicts: Vec::new(),
            figures: Vec::new(),
            recovers_by: within.map(|within| (plan.timeline.heal + within).min(plan.timeline.end)),
            recovery: None,
            stopped: false,
        }
    }

    /// The current state.
    #[must_use]
    pub const fn world(&self) -> &World<S> {
        &self.world
    }

    /// The current state, to change how the run continues.
    pub const fn world_mut(&mut self) -> &mut World<S> {
        &mut self.world
    }

    /// Processes the next event if it is due by `limit`. Returns `false` if there is none, or if the run has reached its limit of
    /// events.
    pub fn step(&mut self, limit: Time) -> bool {
        self.run(limit, 0)
    }

    /// Processes all events that are due by `limit`. Returns `false` if the run has reached its limit of events.
    pub fn run_until(&mut self, limit: Time) -> bool {
        self.run(limit, usize::MAX);
        !self.stopped
    }

    /// Processes all events that are due by `limit`, and sets the clock to it.
    pub fn advance_to(&mut self, limit: Time) {
        self.run_until(limit);
        self.world.advance_clock(limit);
    }

    /// Processes events until a monitor reports a verdict. Returns `None` at the end of the run.
    pub fn run_to_verdict(&mut self) -> Option<&Verdict> {
        let known = self.verdicts.len();
        self.run(Time::MAX, known + 1);
        self.verdicts.get(known)
    }

    /// Ends the run now, without the monitors' final checks.
    #[must_use]
    pub fn stop(mut self) -> Run<S::Op, S::Ret> {
        self.monitors.end();
        Run { figures: self.figures, ..self.world.into_run(self.verdicts, self.recovery) }
    }

    /// Processes all remaining events and ends the run.
    #[must_use]
    pub fn finish(mut self) -> Run<S::Op, S::Ret> {
        self.run_until(Time::MAX);
        self.end()
    }

    /// Ends a run without remaining events, or one that has reached its limit of events.
    pub(crate) fn end(mut self) -> Run<S::Op, S::Ret> {
        let now = self.world.now();
        if self.stopped {
            let reason = format!(
                "the run was stopped at {now} after {} events, its limit; it would have ended at {}",
                self.world.plan().limits.events,
                self.end_time()
            );
            self.verdicts.push(Verdict::unknown("limits", reason));
        }
        let MonitoredRun { monitors, verdicts, figures, world, .. } = &mut self;
        check(monitors, verdicts, figures, |monitor| monitor.on_end(now, world));
        for monitor in monitors.iter_mut() {
            figures.append(&mut monitor.figures());
        }
        self.stop()
    }

    fn end_time(&self) -> Time {
        self.world.plan().timeline.end
    }

    /// Processes events that are due by `limit`. Pauses after an event if there are this many verdicts, and then returns `true`.
    fn run(&mut self, limit: Time, verdicts: usize) -> bool {
        let limit = limit.min(self.end_time());
        if let Some(by) = self.recovers_by.filter(|&by| by <= limit) {
            if self.process_events(by, verdicts) {
                return true;
            }
            if !self.stopped {
                self.check_recovery(by);
            }
        }
        self.process_events(limit, verdicts)
    }

    /// The event loop. Every system compiles it, so there is only one.
    fn process_events(&mut self, limit: Time, verdicts: usize) -> bool {
        let (mut paused, steps) = (false, StepCounter::of_this_thread());
        single_thread::run(&mut || {
            while !self.stopped && self.world.step(limit) {
                self.check_step();
                steps.increment();
                if self.verdicts.len() >= verdicts || stormglass_threads::was_refused() {
                    paused = !self.stopped;
                    break;
                }
            }
        });
        paused
    }

    /// Lets the monitors check the last step, and checks the limit of events.
    #[inline]
    pub(crate) fn check_step(&mut self) {
        if !self.world.observations().is_empty() {
            self.notify_monitors();
        }
        self.stopped = self.world.events() >= self.world.plan().limits.events;
    }

    fn notify_monitors(&mut self) {
        let MonitoredRun { monitors, verdicts, figures, world, .. } = self;
        let now = world.now();
        for observation in world.observations() {
            match observation {
                Observation::Emitted(node, event) => {
                    check(monitors, verdicts, figures, |monitor| monitor.on_event(now, *node, event, world));
                }
                Observation::Crashed(node) => {
                    check(monitors, verdicts, figures, |monitor| monitor.on_crash(now, *node, world));
                }
                Observation::Reset(_) => {}
            }
        }
    }

    /// Adds a verdict that does not come from a monitor.
    pub(crate) fn report_verdict(&mut self, verdict: Verdict) {
        self.verdicts.push(verdict);
    }

    /// Whether the run has reached its limit of events.
    pub(crate) const fn is_stopped(&self) -> bool {
        self.stopped
    }

    /// When [`MonitoredRun::check_recovery`] must be called.
    pub(crate) const fn recovers_by(&self) -> Option<Time> {
        self.recovers_by
    }

    /// Records the state of the nodes at the time `by`, when the system must have recovered.
    pub(crate) fn check_recovery(&mut self, by: Time) {
        self.recovery = Some(self.world.recovery(by));
        self.recovers_by = None;
    }
}

/// Calls all monitors. Removes those that report a verdict.
fn check<S: System>(
    monitors: &mut Vec<Box<dyn Monitor<S>>>,
    verdicts: &mut Vec<Verdict>,
    figures: &mut Vec<Figure>,
    mut call: impl FnMut(&mut dyn Monitor<S>) -> Verdict,
) {
    let mut index = 0;
    while let Some(monitor) = monitors.get_mut(index) {
        match call(&mut **monitor) {
            Verdict::Ok => index += 1,
            verdict => {
                verdicts.push(verdict);
                figures.append(&mut monitors.remove(index).figures());
            }
        }
    }
}

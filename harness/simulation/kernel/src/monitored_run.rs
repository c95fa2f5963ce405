//! A run with its monitors. It can be paused, copied, forked and ended early.

use std::sync::Arc;

use stormglass_core::counts::Counts;
use stormglass_core::system::System;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;
use stormglass_plan::engine::{Digest, Recovery, Run, Tracing};
use stormglass_plan::plan::{Plan, Timeline};
use stormglass_plan::problem::Problem;
use stormglass_threads::StepCounter;
use stormglass_threads::outside::{Real, seeded};

use crate::confinement::NO_HOST;
use crate::monitors::{LIMITS, Monitors};
use crate::world::{Observation, World, placed};

/// A run with its monitors. A copy continues exactly like the original.
#[derive(Clone)]
pub struct MonitoredRun<S: System> {
    world: World<S>,
    monitors: Monitors<S>,
    has_all_monitors: bool,
    /// The time in which the system promises to recover.
    within: Option<Duration>,
    /// When the system must have recovered. `None` after this was checked.
    recovers_by: Option<Time>,
    recovery: Option<Recovery>,
    /// Whether the run has reached its limit of events, or a monitor has reported a limit.
    stopped: bool,
}

impl<S: System> MonitoredRun<S> {
    /// A run of the plan, before its first event. Monitors that the plan disables report no verdict.
    #[must_use]
    pub fn new(system: &S, plan: &Arc<Plan>, tracing: Tracing) -> MonitoredRun<S> {
        MonitoredRun::with_monitors(system, plan, tracing, false)
    }

    /// As [`MonitoredRun::new`]. With `has_all_monitors`, also those that the plan disables run, and report their verdicts.
    #[doc(hidden)]
    #[must_use]
    pub fn with_monitors(
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
        has_all_monitors: bool,
    ) -> MonitoredRun<S> {
        // A `HashMap` of a monitor decides the order of all others on this thread.
        let placed = placed(plan.clone(), has_all_monitors);
        seeded((!system.allows(Real::Randomness)).then_some(placed.first_seed()), || {
            let within = system.recovers_within(plan.cluster.nodes().len(), 0);
            let world = World::new(system.clone(), placed, tracing);
            MonitoredRun {
                monitors: Monitors::new(system, world.plan()),
                world,
                has_all_monitors,
                within,
                recovers_by: within.map(|within| recovery_time(plan.timeline, within)),
                recovery: None,
                stopped: false,
            }
        })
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

    /// Processes the next event if it is due by `limit`. Returns `false` if there is none, or if the run has reached a limit.
    pub fn step(&mut self, limit: Time) -> bool {
        self.run(limit, 0)
    }

    /// Processes all events that are due by `limit`. Returns `false` if the run has reached a limit.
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
        let known = self.monitors.verdicts().len();
        self.run(Time::MAX, known + 1);
        self.monitors.verdicts().get(known)
    }

    /// The verdicts of the monitors so far.
    pub fn verdicts(&self) -> &[Verdict] {
        self.monitors.verdicts()
    }

    /// Continues with another plan. The result equals that of the other plan from the start.
    ///
    /// # Errors
    /// If the plans do not [agree](stormglass_plan::plan::Plan::agrees_until) until after the present time, or the run was forked. It
    /// is then unchanged.
    ///
    /// # Panics
    /// If the plan is invalid.
    pub fn continue_with(&mut self, plan: &Plan) -> Result<(), Problem> {
        // The state of the nodes is recorded when the run is asked to pass this time, also if no event moves the clock there.
        if self.recovery.as_ref().is_some_and(|recovery| recovery.by > self.world.now()) {
            return Err(Problem::new(
                "",
                "the run has passed the time by which the system must have recovered",
            ));
        }
        self.world.continue_with(placed(Arc::new(plan.clone()), self.has_all_monitors))?;
        self.recovers_by =
            self.recovers_by.and(self.within).map(|within| recovery_time(plan.timeline, within));
        Ok(())
    }

    /// Ends the run now, without the monitors' final checks.
    #[must_use]
    pub fn stop(self) -> Run<S::Op, S::Ret> {
        self.into_run(false)
    }

    fn into_run(self, has_ended: bool) -> Run<S::Op, S::Ret> {
        let is_at_limit = self.monitors.is_at_limit();
        let mut counts = Counts::default();
        let (mut verdicts, mut figures, retractions) =
            self.monitors.finish(self.world.plan(), has_ended, &mut counts);
        if let Some(operator) = self.world.operator().filter(|_| has_ended && !self.stopped) {
            verdicts.extend(operator.verdict());
            figures.extend(operator.figures(&mut counts));
        }
        let mut run = Run { figures, ..self.world.into_run(verdicts, counts, self.recovery) };
        retractions.iter().for_each(|retractions| run.history.retract(retractions));
        if is_at_limit {
            run.digest = Digest::NONE;
        }
        run
    }

    /// Processes all remaining events and ends the run.
    #[must_use]
    pub fn finish(mut self) -> Run<S::Op, S::Ret> {
        self.run_until(Time::MAX);
        self.end()
    }

    /// Ends a run without remaining events, or one that has reached a limit.
    pub(crate) fn end(mut self) -> Run<S::Op, S::Ret> {
        self.check_end();
        self.into_run(true)
    }

    fn check_end(&mut self) {
        let now = self.world.now();
        let is_at_limit = self.monitors.is_at_limit();
        if self.stopped && !is_at_limit {
            let reason = format!(
                "the run was stopped at {now} after {} events, its limit; it would have ended at {}",
                self.world.plan().limits.events,
                self.end_time()
            );
            self.monitors.report(Verdict::unknown(LIMITS, reason));
        }
        // Without clients, the last event can come long before the end.
        let is_idle = !self.stopped && self.world.plan().operations.is_empty();
        let now = if is_idle { now.max(self.end_time()) } else { now };
        self.monitors.check(|monitor| match monitor.on_end(now, &self.world) {
            // The system is not to blame for the missing rest of the run.
            _ if is_at_limit => Verdict::Ok,
            verdict => verdict,
        });
        self.world.record_stuck_threads();
    }

    fn end_time(&self) -> Time {
        self.world.plan().timeline.end
    }

    /// Processes events that are due by `limit`. Pauses after an event if there are this many verdicts, and then returns `true`.
    fn run(&mut self, limit: Time, verdicts: usize) -> bool {
        if S::SCRIPT.is_some() && self.world.plan().script.is_some() && self.run_script(limit, verdicts) {
            return true;
        }
        let limit = limit.min(self.end_time());
        while let Some(by) = self.recovers_by.filter(|&by| by <= limit) {
            if self.process_events(by, verdicts) {
                return true;
            }
            if self.stopped {
                break;
            }
            self.check_recovery(by);
        }
        self.process_events(limit, verdicts)
    }

    /// The same until the script has ended, because only then the times of the later phases are known.
    fn run_script(&mut self, limit: Time, verdicts: usize) -> bool {
        let is_paused = self.process_events(limit.min(self.world.plan().timeline.heal), verdicts);
        let timeline = self.world.plan().timeline;
        self.recovers_by = self.recovers_by.and(self.within).map(|within| recovery_time(timeline, within));
        is_paused
    }

    /// The event loop. Every system compiles it, so there is only one.
    fn process_events(&mut self, limit: Time, verdicts: usize) -> bool {
        let (mut paused, steps) = (false, StepCounter::of_this_thread());
        let heal = self.world.plan().timeline.heal;
        self.world.hosts().confinement().shared().run(&mut || {
            while !self.stopped && self.world.process_next(limit) {
                self.check_step();
                steps.increment();
                if self.monitors.verdicts().len() >= verdicts || stormglass_threads::was_refused() {
                    paused = !self.stopped;
                    break;
                }
                if S::SCRIPT.is_some() && self.world.plan().timeline.heal != heal {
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
        self.stopped = self.world.events() >= self.world.plan().limits.events || self.monitors.is_at_limit();
    }

    fn notify_monitors(&mut self) {
        let MonitoredRun { monitors, world, .. } = self;
        let now = world.now();
        world.hosts().confinement().enter(NO_HOST, now);
        if world.is_beyond_budget() {
            monitors.exceed_budget();
        }
        for observation in world.observations() {
            match observation {
                Observation::Emitted(node, event) => {
                    monitors.observe_event(event, |monitor| monitor.on_event(now, *node, event, world));
                }
                Observation::ClientEmitted(client, event) => {
                    monitors.check(|monitor| monitor.on_client_event(now, *client, event, world));
                }
                Observation::Crashed(node) => monitors.observe(|monitor| monitor.on_crash(now, *node, world)),
                Observation::Changed(..) | Observation::Reset(_) => {}
            }
        }
    }

    /// Adds a verdict that does not come from a monitor.
    pub(crate) fn report_verdict(&mut self, verdict: Verdict) {
        self.monitors.report(verdict);
    }

    /// Whether the run has reached a limit.
    pub(crate) const fn is_stopped(&self) -> bool {
        self.stopped
    }

    /// When [`MonitoredRun::check_recovery`] must be called.
    pub(crate) const fn recovers_by(&self) -> Option<Time> {
        self.recovers_by
    }

    /// Records the state of the nodes at the time `by`, when the system must have recovered. A slow sync that has outlasted the faults
    /// postpones that.
    pub(crate) fn check_recovery(&mut self, by: Time) {
        let after_syncs = self.world.last_slow_sync() + self.within.unwrap_or_default();
        self.recovers_by = Some(after_syncs.min(self.end_time())).filter(|&later| later > by);
        if self.recovers_by.is_none() {
            self.recovery = Some(self.world.recovery(by));
        }
    }
}

fn recovery_time(timeline: Timeline, within: Duration) -> Time {
    (timeline.heal + within).min(timeline.end)
}

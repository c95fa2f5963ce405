//! Runs the events of all hosts of a plan, for engines with their own scheduler.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::future::{Future, pending, poll_fn};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;
use std::task::{Poll, Waker};

use stormglass_core::clock::LocalClock;
use stormglass_core::context::Context;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::trace::Record;
use stormglass_core::verdict::Verdict;
use stormglass_kernel::{ByteFate, ExternalWorld, OutgoingMessage, Reset};
use stormglass_plan::engine::{Run, Tracing};
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;

use crate::clock::Clock;
use crate::encoding;
use crate::thread::panic_message;

/// A handle to a run. All tasks of an engine share it, on one thread.
///
/// Each host has a lane: its own queue of events. The nemesis has a lane too.
pub struct HostDriver<S: System> {
    inner: Rc<Inner<S>>,
}

struct Inner<S: System> {
    world: RefCell<Option<ExternalWorld<S>>>,
    end: Time,
    /// The waker of each lane, and the time until which the lane waits.
    waiting: RefCell<Vec<Option<(Time, Waker)>>>,
    over: Cell<bool>,
    /// Which host panicked, when, and the panic message. The run stops at the first panic.
    panicked: RefCell<Option<String>>,
}

impl<S: System> Clone for HostDriver<S> {
    fn clone(&self) -> Self {
        HostDriver { inner: self.inner.clone() }
    }
}

impl<S: System> HostDriver<S> {
    /// A run of the plan, before its first event.
    #[must_use]
    pub fn new(system: &S, plan: &Arc<Plan>, tracing: Tracing) -> HostDriver<S> {
        HostDriver::with_world(ExternalWorld::new(system, plan, tracing), plan.timeline.end)
    }

    /// The same, for a system whose hosts are applications.
    #[must_use]
    pub fn for_applications(system: &S, plan: &Arc<Plan>, tracing: Tracing) -> HostDriver<S> {
        HostDriver::with_world(
            ExternalWorld::new(system, plan, tracing).for_applications(),
            plan.timeline.end,
        )
    }

    /// Adds a probe, before the first event.
    #[must_use]
    pub fn with_probe(self, probe: Probe) -> HostDriver<S> {
        self.with(|world| world.set_probe(probe));
        self
    }

    /// Shows the run to the observer of the probe: see [`ExternalWorld::observe`].
    pub fn observe(&self) {
        self.with(ExternalWorld::observe);
    }

    fn with_world(world: ExternalWorld<S>, end: Time) -> HostDriver<S> {
        let waiting = (0..=world.hosts()).map(|_| None).collect();
        let inner = Inner {
            world: RefCell::new(Some(world)),
            end,
            waiting: RefCell::new(waiting),
            over: Cell::new(false),
            panicked: RefCell::new(None),
        };
        HostDriver { inner: Rc::new(inner) }
    }

    /// The number of hosts. Nodes come first, then clients.
    #[must_use]
    pub fn hosts(&self) -> usize {
        self.with(|world| world.hosts())
    }

    /// The lane of the nemesis, which injects faults.
    #[must_use]
    pub fn nemesis(&self) -> usize {
        self.with(|world| world.nemesis())
    }

    /// Whether the run has finished or reached its event limit.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.inner.over.get()
    }

    /// Ends the run early. Later steps of applications have no effect.
    pub fn stop(&self) {
        self.inner.over.set(true);
    }

    /// Whether no step is running, and none has panicked. Handlers of panics and aborts may use the driver only then.
    #[must_use]
    pub fn is_between_steps(&self) -> bool {
        let has_world = self.inner.world.try_borrow_mut().is_ok_and(|world| world.is_some());
        has_world && self.inner.panicked.borrow().is_none()
    }

    /// Runs the events of the lane that are due by `now`. Returns the messages to send.
    #[must_use = "messages that are not sent are lost"]
    pub fn run_due_events(&self, lane: usize, now: Time) -> Vec<OutgoingMessage> {
        if self.is_over() {
            return Vec::new();
        }
        let turned = catch_unwind(AssertUnwindSafe(|| {
            self.with(|world| {
                world.run_due_events(lane, now.min(self.inner.end));
                (world.is_stopped(), world.take_outgoing())
            })
        }));
        let (is_stopped, messages) = match turned {
            Ok(turned) => turned,
            Err(panic) => {
                self.panicked(lane, now, &*panic);
                return Vec::new();
            }
        };
        if is_stopped || (now > self.inner.end && lane == self.nemesis()) {
            self.inner.over.set(true);
            self.wake(|_, _| true);
        } else {
            self.wake_others(lane);
        }
        messages
    }

    /// Records a panic of the code under test and ends the run. [`HostDriver::finish`] resumes the panic, so that it looks the same on all engines.
    fn panicked(&self, lane: usize, now: Time, panic: &(dyn Any + Send)) {
        let name = self.with(|world| world.name(lane));
        let message = format!("{name} at {}: {}", now.min(self.inner.end), panic_message(panic));
        *self.inner.panicked.borrow_mut() = Some(message);
        self.inner.over.set(true);
        self.wake(|_, _| true);
    }

    /// Wakes lanes whose next event is now due earlier.
    fn wake_others(&self, lane: usize) {
        let rescheduled = self.with(ExternalWorld::take_rescheduled);
        for other in rescheduled.into_iter().filter(|&other| other != lane) {
            self.reschedule(other);
        }
        // The task of the nemesis stops the tasks of crashed hosts.
        let nemesis = self.nemesis();
        if lane != nemesis && self.with(|world| world.has_crashed()) {
            self.wake_host(nemesis);
        }
    }

    /// Lets an application's server execute a step. Returns `None` if it is down or the run is over.
    pub fn step_node<T>(
        &self,
        host: usize,
        now: Time,
        act: impl FnOnce(&mut S::Node, &mut Context<'_, S>) -> T,
    ) -> Option<T> {
        self.step(host, now, |world, now| world.step_node(host, now, act))
    }

    /// Lets an application's client execute a step. Returns `None` if it is dead or the run is over.
    pub fn step_client<T>(
        &self,
        host: usize,
        now: Time,
        act: impl FnOnce(&mut S::Client, &mut Context<'_, S>) -> T,
    ) -> Option<T> {
        self.step(host, now, |world, now| world.step_client(host, now, act))
    }

    /// Calls `act` for an application, and wakes the lanes that it affects. Returns `None` if the run is over.
    pub(crate) fn step<T>(
        &self,
        host: usize,
        now: Time,
        act: impl FnOnce(&mut ExternalWorld<S>, Time) -> Option<T>,
    ) -> Option<T> {
        if self.is_over() {
            return None;
        }
        let acted = self.with(|world| act(world, now.min(self.inner.end)));
        self.wake_others(host);
        // The step may have scheduled earlier events for this host, whose task is asleep.
        self.reschedule(host);
        acted
    }

    /// Accesses the state of a node. Returns `None` if it is down or the run is over.
    pub fn with_node<T>(&self, host: usize, access: impl FnOnce(&mut S::Node) -> T) -> Option<T> {
        if self.is_over() { None } else { self.with(|world| world.node_mut(host).map(access)) }
    }

    /// Accesses the state of a client. Returns `None` if it is dead or the run is over.
    pub fn with_client<T>(&self, host: usize, access: impl FnOnce(&mut S::Client) -> T) -> Option<T> {
        if self.is_over() { None } else { self.with(|world| world.client_mut(host).map(access)) }
    }

    /// Records whether a condition holds, unless the host is gone or the run is over.
    pub(crate) fn sometimes(&self, host: usize, name: &str, holds: bool) {
        if !self.is_over() && !self.is_gone(host) {
            self.with(|world| world.sometimes(name, holds));
        }
    }

    /// The clocks of a host; `None` during a step, and after the run. This neither allocates nor panics.
    #[must_use]
    pub fn clock(&self, host: usize) -> Option<LocalClock> {
        Some(self.inner.world.try_borrow().ok()?.as_ref()?.clock(host))
    }

    /// Whether the node is down or the client is dead.
    #[must_use]
    pub fn is_gone(&self, host: usize) -> bool {
        self.with(|world| world.is_gone(host))
    }

    /// What the network does to this number of bytes, sent now from one host to another.
    #[must_use]
    pub fn byte_fate(&self, from: usize, to: usize, bytes: u64, now: Time) -> ByteFate {
        self.with(|world| world.byte_fate(from, to, bytes, now))
    }

    /// Adds something that only the engine sees to the trace, such as a packet.
    pub fn add_record(&self, record: Record) {
        self.with(|world| world.add_record(record));
    }

    /// Whether a fault blocks all traffic from one host to another.
    #[must_use]
    pub fn is_cut(&self, from: usize, to: usize) -> bool {
        self.with(|world| world.is_cut(from, to))
    }

    /// Whether a fault currently pauses the host. The engine that asks must then pause it.
    #[must_use]
    pub fn is_paused(&self, host: usize) -> bool {
        self.with(|world| world.is_paused(host))
    }

    /// Whether the fault with this index in the plan is still active.
    #[must_use]
    pub fn is_fault_active(&self, fault: usize) -> bool {
        self.with(|world| world.is_fault_active(fault))
    }

    /// Connection resets since the last call. The engine must break the affected connections.
    #[must_use]
    pub fn resets(&self) -> Vec<Reset> {
        self.with(ExternalWorld::take_resets)
    }

    /// Records how many connections a reset has broken.
    pub fn record_reset(&self, reset: &Reset, connections: u64) {
        self.with(|world| world.record_reset(reset, connections));
    }

    /// Adds a verdict that the engine has found during the run.
    pub fn report_verdict(&self, verdict: Verdict) {
        if !self.is_over() {
            self.with(|world| world.report_verdict(verdict));
        }
    }

    /// Accepts the bytes of a message for a host. If the message is due, it is processed immediately; otherwise at its due time.
    #[must_use = "messages that are not sent are lost"]
    pub fn receive(&self, host: usize, bytes: &[u8], now: Time) -> Vec<OutgoingMessage> {
        let Some(message) = encoding::decode(bytes).filter(|message| message.to as usize == host) else {
            return Vec::new();
        };
        if self.is_over() {
            return Vec::new();
        }
        self.with(|world| world.receive(&message, now));
        let outgoing = if message.due <= now { self.run_due_events(host, now) } else { Vec::new() };
        // The message may have scheduled an earlier event, such as a completed sync, while the host's task is asleep.
        if !self.is_over() {
            self.reschedule(host);
        }
        outgoing
    }

    /// Runs all events of a lane until the run is over. Calls `send` for each outgoing message and `after_events` after each batch of events.
    pub async fn drive(
        &self,
        lane: usize,
        clock: &impl Clock,
        mut send: impl FnMut(OutgoingMessage),
        mut after_events: impl FnMut(),
    ) {
        loop {
            self.run_due_events(lane, clock.now()).into_iter().for_each(&mut send);
            after_events();
            if self.is_over() {
                return;
            }
            // The run is over only after its end time has passed, so wake up one nanosecond later.
            let end = Time::from_nanos(self.inner.end.as_nanos() + 1);
            let next = self.with(|world| world.next_event_at(lane)).unwrap_or(end).min(end);
            if lane != self.nemesis() && next == end && clock.now() >= end {
                // The clock of this host is ahead. A sleep would end at once, and the nemesis could never end the run.
                self.wait(lane, next, pending()).await;
            } else {
                self.wait(lane, next, clock.sleep_until(next)).await;
            }
        }
    }

    /// Hosts that have crashed since the last call.
    #[must_use]
    pub fn crashed_hosts(&self) -> Vec<usize> {
        self.with(ExternalWorld::take_crashed)
    }

    /// Hosts that must restart. The engine starts them, and they call [`drive`](HostDriver::drive) again.
    #[must_use]
    pub fn restarting_hosts(&self) -> Vec<usize> {
        self.with(ExternalWorld::take_restarting)
    }

    /// Whether the node is down.
    #[must_use]
    pub fn is_down(&self, host: usize) -> bool {
        self.with(|world| world.is_down(host))
    }

    /// Ends the run and returns its result.
    ///
    /// # Panics
    /// If it is called twice. If the code under test panicked, resumes that panic with the name of the host.
    #[must_use]
    pub fn finish(&self) -> Run<S::Op, S::Ret> {
        if let Some(message) = self.inner.panicked.borrow_mut().take() {
            resume_unwind(Box::new(message));
        }
        self.inner.world.borrow_mut().take().expect("a run finishes once").finish()
    }

    /// Wakes the lane if its next event is due earlier than its task expects.
    pub fn reschedule(&self, lane: usize) {
        let next = self.with(|world| world.next_event_at(lane));
        self.wake(|waiting, until| waiting == lane && next.is_some_and(|next| next < until));
    }

    /// Wakes the lane unconditionally.
    pub fn wake_host(&self, lane: usize) {
        self.wake(|waiting, _| waiting == lane);
    }

    fn wake(&self, matches: impl Fn(usize, Time) -> bool) {
        let mut woken = Vec::new();
        for (lane, waiting) in self.inner.waiting.borrow_mut().iter_mut().enumerate() {
            woken.extend(waiting.take_if(|(until, _)| matches(lane, *until)));
        }
        woken.into_iter().for_each(|(_, waker)| waker.wake());
    }

    /// Waits until the sleep ends or the lane is woken. Polls the sleep only when woken, because some engines leak a timer at every poll.
    async fn wait(&self, lane: usize, until: Time, sleep: impl Future<Output = ()>) {
        let mut sleep = pin!(sleep);
        let mut begun = false;
        poll_fn(|cx| {
            let waits = self.inner.waiting.borrow()[lane].is_some();
            if begun && !waits {
                return Poll::Ready(());
            }
            begun = true;
            self.inner.waiting.borrow_mut()[lane] = Some((until, cx.waker().clone()));
            sleep.as_mut().poll(cx)
        })
        .await;
        self.inner.waiting.borrow_mut()[lane] = None;
    }

    fn with<T>(&self, access: impl FnOnce(&mut ExternalWorld<S>) -> T) -> T {
        access(self.inner.world.borrow_mut().as_mut().expect("the run has not finished"))
    }
}

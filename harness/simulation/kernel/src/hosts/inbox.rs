//! The inbox of a host: inputs wait here while the host is busy or paused.
//!
//! A host is busy for some time after a step that does work. The end of work is an event only if an input waits for it, because
//! most hosts are free again long before the next input arrives.

use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::system::{HostEvent, System};
use stormglass_core::time::{Duration, Time};

use super::{Gate, Hosts, Machines};
use crate::injected_faults::InjectedFaults;
use crate::queue::Key;

/// Something that a host processes in a step.
#[derive(Clone)]
pub(crate) enum Input<S: System> {
    Start,
    Message { from: Address, message: S::Message },
    Timer(S::Timer, Key),
    Synced(SyncId, Result<(), DiskError>),
    Invoke(S::Op),
    Host(HostEvent),
}

#[derive(Clone)]
pub(crate) struct Inbox {
    /// The faults that pause the host.
    paused_by: Vec<usize>,
    /// The faults that slow the host down.
    slow: Vec<Slowdown>,
    /// The last of them that has made a step longer.
    slowed_by: Option<usize>,
    /// How much earlier the host would have finished its work without these faults.
    delay: Duration,
    /// The end of work for which a wake-up is scheduled.
    wakes_at: Time,
}

#[derive(Clone)]
pub(super) struct WaitingInput<S: System> {
    arrived: Time,
    id: CausalId,
    input: Input<S>,
}

#[derive(Clone, Copy, Debug)]
struct Slowdown {
    /// The index of the fault in the plan.
    fault: usize,
    /// Multiplies the work of each step.
    factor: u32,
    /// Is added to each step.
    step: Duration,
}

/// Whether a host can process the next input in its inbox.
#[derive(Clone, Copy, Debug)]
pub(crate) enum NextInput {
    /// The host can process it now.
    Ready,
    /// The host is busy. It must wake up at this time, unless the wake-up is already scheduled.
    Busy(Option<Time>),
    /// No input waits, or the host is paused or down.
    None,
}

impl Inbox {
    pub(super) const fn new() -> Inbox {
        Inbox {
            paused_by: Vec::new(),
            slow: Vec::new(),
            slowed_by: None,
            delay: Duration::ZERO,
            wakes_at: Time::ZERO,
        }
    }

    #[inline]
    pub(crate) fn is_paused(&self) -> bool {
        !self.paused_by.is_empty()
    }

    /// The last fault that pauses the host.
    #[inline]
    pub(crate) fn paused_by(&self) -> Option<usize> {
        self.paused_by.last().copied()
    }

    pub(super) const fn reset_delay(&mut self) {
        self.delay = Duration::ZERO;
    }

    /// Returns the end of work if no wake-up is scheduled for it yet.
    #[inline]
    fn wake_after_work(&mut self, busy_until: Time, now: Time) -> Option<Time> {
        (busy_until > now && self.wakes_at != busy_until).then(|| {
            self.wakes_at = busy_until;
            busy_until
        })
    }
}

impl Machines {
    /// Keeps a host busy after a step: for the time `work`, or longer if a fault slows it down.
    #[inline(always)]
    pub(super) fn occupy(&mut self, host: u32, now: Time, work: Duration) {
        if self.slowed {
            self.occupy_slowed(host, now, work);
        } else if !work.is_zero() {
            let until = &mut self.activity[host as usize].busy_until;
            *until = (*until).max(now) + work;
        }
    }

    #[cold]
    #[inline(never)]
    fn occupy_slowed(&mut self, host: u32, now: Time, work: Duration) {
        let inbox = &mut self.machines[host as usize].inbox;
        if self.activity[host as usize].gate == Gate::Open {
            // No input has waited.
            inbox.delay = Duration::ZERO;
        }
        let factor = inbox.slow.iter().map(|slow| slow.factor).max().unwrap_or(1);
        let steps = inbox.slow.iter().fold(Duration::ZERO, |sum, slow| sum + slow.step);
        let longer = work * u64::from(factor) + steps;
        if longer > work {
            inbox.delay += longer - work;
            inbox.slowed_by = inbox.slow.last().map(|slow| slow.fault);
        }
        let until = &mut self.activity[host as usize].busy_until;
        *until = (*until).max(now) + longer;
    }

    pub(crate) fn begin_slowdown(&mut self, host: u32, fault: usize, factor: u32, step: Duration) {
        self.slowed = true;
        self.machines[host as usize].inbox.slow.push(Slowdown { fault, factor, step });
    }

    /// Ends a slowdown. The inputs that already wait are still late.
    pub(crate) fn end_slowdown(&mut self, host: u32, fault: usize) {
        self.machines[host as usize].inbox.slow.retain(|slow| slow.fault != fault);
    }

    pub(crate) fn begin_pause(&mut self, host: u32, fault: usize) {
        self.machines[host as usize].inbox.paused_by.push(fault);
        let gate = &mut self.activity[host as usize].gate;
        if *gate == Gate::Open {
            *gate = Gate::Shut;
        }
    }

    /// Ends a pause. Returns whether it was the last one.
    fn resume(&mut self, host: u32, fault: usize, now: Time) -> bool {
        let inbox = &mut self.machines[host as usize].inbox;
        inbox.paused_by.retain(|&other| other != fault);
        if inbox.is_paused() {
            return false;
        }
        // From now on, the inputs wait for work and not for the pause.
        let busy_until = &mut self.activity[host as usize].busy_until;
        let free = earlier(*busy_until, inbox.delay).max(now);
        *busy_until = (*busy_until).max(now);
        inbox.delay = busy_until.since(free);
        true
    }
}

impl<S: System> Hosts<S> {
    /// The inputs in the inbox of a host, in order of arrival.
    pub(crate) fn inputs(&self, host: usize) -> impl Iterator<Item = &Input<S>> {
        self.inputs[host].iter().map(|waiting| &waiting.input)
    }

    pub(super) fn take_inputs(&mut self, host: u32) -> Vec<(CausalId, Input<S>)> {
        self.inputs[host as usize].drain(..).map(|waiting| (waiting.id, waiting.input)).collect()
    }

    /// Ends a pause that has begun at `began`. Returns how long the inputs have waited for it in total.
    pub(crate) fn end_pause(&mut self, host: u32, fault: usize, began: Time, now: Time) -> Duration {
        let (mut waited, mut index) = (Duration::ZERO, 0);
        if self.resume(host, fault, now) {
            while let Some(input) = self.inputs[host as usize].get(index) {
                (waited, index) = (waited + now.since(input.arrived.max(began)), index + 1);
            }
        }
        waited
    }

    /// Adds an input to the inbox. Returns when the host must wake up, unless this is already scheduled.
    pub(crate) fn enqueue_input(
        &mut self,
        host: u32,
        now: Time,
        id: CausalId,
        input: Input<S>,
        faults: &mut InjectedFaults,
    ) -> Option<Time> {
        self.common.0.activity[host as usize].gate = Gate::Shut;
        let inbox = &mut self.common.0.machines[host as usize].inbox;
        self.inputs[host as usize].push_back(WaitingInput { arrived: now, id, input });
        if let Some(fault) = inbox.paused_by() {
            faults.effect(fault).inputs += 1;
            return None;
        }
        inbox.wake_after_work(self.common.0.activity[host as usize].busy_until, now)
    }

    /// Whether the host can process the next input in its inbox. Opens the gate if the inbox is empty.
    pub(crate) fn next_input(&mut self, host: u32, now: Time) -> NextInput {
        let busy_until = self.common.0.activity[host as usize].busy_until;
        let (gate, inbox) = (
            &mut self.common.0.activity[host as usize].gate,
            &mut self.common.0.machines[host as usize].inbox,
        );
        if *gate != Gate::Shut || inbox.is_paused() {
            NextInput::None
        } else if self.inputs[host as usize].is_empty() {
            *gate = Gate::Open;
            NextInput::None
        } else if busy_until > now {
            NextInput::Busy(inbox.wake_after_work(busy_until, now))
        } else {
            NextInput::Ready
        }
    }

    /// Removes and returns the next input. Adds its delay to the effect of the fault that slows the host down.
    pub(crate) fn take_input(
        &mut self,
        host: u32,
        now: Time,
        faults: &mut InjectedFaults,
    ) -> Option<(CausalId, Input<S>)> {
        let inbox = &mut self.common.0.machines[host as usize].inbox;
        let WaitingInput { arrived, id, input } = self.inputs[host as usize].pop_front()?;
        if self.common.0.slowed {
            let free = earlier(self.common.0.activity[host as usize].busy_until, inbox.delay);
            inbox.delay = now.since(arrived.max(free));
            if let Some(fault) = inbox.slowed_by.filter(|_| !inbox.delay.is_zero()) {
                let effect = faults.effect(fault);
                effect.inputs += 1;
                effect.delay += inbox.delay;
            }
        }
        Some((id, input))
    }
}

#[inline]
fn earlier(at: Time, span: Duration) -> Time {
    Time::from_nanos(at.as_nanos().saturating_sub(span.as_nanos()))
}

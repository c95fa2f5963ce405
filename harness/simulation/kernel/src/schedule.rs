//! The virtual clock and the events that have not happened yet.

use stormglass_core::disk::SyncId;
use stormglass_core::id::Address;
use stormglass_core::random::{CausalId, Seed, mix};
use stormglass_core::system::System;
use stormglass_core::time::Time;

use crate::queue::{Key, Queue};

/// Something that happens at one time.
#[derive(Clone)]
pub(crate) enum Event<S: System> {
    /// A message arrives.
    Deliver { to: u32, from: Address, message: S::Message },
    /// A timer may fire.
    Timer { host: u32, timer: S::Timer },
    /// Anything else.
    Control(ControlEvent),
}

/// All events except messages and timers. They are separate because they are rare: the code for messages and timers stays small.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ControlEvent {
    /// A sync ends.
    EndSync { host: u32, sync: SyncId },
    /// A host starts for the first time.
    Boot { host: u32 },
    /// A node restarts after a crash.
    Restart { host: u32 },
    /// A host continues with the inputs in its inbox.
    Wake { host: u32 },
    /// The operation with this index in the plan is due.
    Operation { index: u32 },
    /// A client is free for its next operation.
    NextOperation { host: u32 },
    /// The fault with this index in the plan is due.
    BeginFault { fault: u32 },
    /// A fault that has waited for the next leader begins.
    BeginWaitingFault { fault: u32 },
    /// A fault ends.
    EndFault { fault: u32 },
    /// A flapping fault cuts its nodes off or reconnects them.
    Flap { fault: u32, turn: u32 },
    /// A rolling restart reaches this host.
    RollingRestart { fault: u32, host: u32 },
    /// An active fault no longer keeps this host down.
    EndDowntime { fault: u32, host: u32 },
    /// The next step of the change with this index is due.
    Change { change: u32 },
    /// A host is told that the commons have changed.
    Woken { host: u32 },
    /// A host has asked for a time without faults.
    Quiet,
    /// The script starts, or a time has come for which it waits.
    Script,
    /// A reset has removed the message that was here.
    Removed,
    /// The boot ends: the seed, the network and the disks of the plan apply.
    EndBoot,
    /// The heal phase begins: all faults end.
    Heal,
}

#[derive(Clone)]
pub(crate) struct Schedule<S: System> {
    now: Time,
    /// Changes all later random choices of a forked run. 0 if the run is not forked.
    salt: u64,
    /// The seed of the plan, from the end of its boot on.
    after_boot: Option<Seed>,
    queue: Queue<Event<S>>,
}

impl<S: System> Schedule<S> {
    pub(crate) fn new(hosts: usize) -> Schedule<S> {
        Schedule { now: Time::ZERO, salt: 0, after_boot: None, queue: Queue::for_hosts(hosts) }
    }

    pub(crate) fn clear(&mut self, hosts: usize) {
        self.queue = Queue::for_hosts(hosts);
    }

    #[inline(always)]
    pub(crate) const fn now(&self) -> Time {
        self.now
    }

    /// Sets the clock to `now`, unless it is already later.
    pub(crate) fn advance_to(&mut self, now: Time) {
        self.now = self.now.max(now);
    }

    #[inline(always)]
    pub(crate) fn push(&mut self, key: Key, event: Event<S>) {
        self.queue.push(key, event);
    }

    /// As [`Schedule::push`], but not inlined: every system compiles each inlined copy.
    #[inline(never)]
    pub(crate) fn push_rare(&mut self, key: Key, event: Event<S>) {
        self.queue.push(key, event);
    }

    pub(crate) fn push_control(&mut self, at: Time, id: CausalId, event: ControlEvent) {
        self.push_rare(Key::new(at, id), Event::Control(event));
    }

    /// Removes the next event if it is due by `limit`, and sets the clock to its time. Calls `prefetch` for events that follow soon.
    #[inline(always)]
    pub(crate) fn next(&mut self, limit: Time, prefetch: impl Fn(&Event<S>)) -> Option<(Key, Event<S>)> {
        let (key, event) = self.queue.pop_prefetching(limit, prefetch)?;
        self.now = key.at();
        Some((key, event))
    }

    /// Removes the next event, whenever it is due, and leaves the clock as it is.
    pub(crate) fn take(&mut self) -> Option<(Key, Event<S>)> {
        self.queue.pop_prefetching(Time::MAX, |_| ())
    }

    /// The cause of everything that follows from the event `id`: the event itself, or a different id in a forked run.
    #[inline(always)]
    pub(crate) fn salted(&self, id: CausalId) -> CausalId {
        if self.salt == 0 {
            return id;
        }
        std::hint::cold_path();
        CausalId::from_u64(mix(id.as_u64(), self.salt))
    }

    pub(crate) fn set_salt(&mut self, salt: u64) {
        self.salt = salt;
    }

    pub(crate) const fn is_forked(&self) -> bool {
        self.salt != 0
    }

    pub(crate) const fn end_boot(&mut self, seed: Seed) {
        self.after_boot = Some(seed);
    }

    /// The id of an effect, which depends on the seed of the plan after its boot. Unlike the salt of a fork, this keeps the id of a message
    /// the same from its sender to its receiver.
    pub(crate) fn effect_id(&self, id: CausalId) -> CausalId {
        self.after_boot.map_or(id, |seed| CausalId::from_u64(mix(id.as_u64(), seed.0)))
    }

    /// Removes the control events for which `is_removed` returns `true`. No trace of them stays, so they do not move the clock.
    pub(crate) fn remove_controls(&mut self, hosts: usize, is_removed: &mut dyn FnMut(ControlEvent) -> bool) {
        let mut old = std::mem::replace(self, Schedule { queue: Queue::for_hosts(hosts), ..*self });
        while let Some((key, event)) = old.take() {
            if !matches!(event, Event::Control(control) if is_removed(control)) {
                self.push_rare(key, event);
            }
        }
    }

    /// Calls `visit` for each message in flight to a host, in an arbitrary order.
    pub(crate) fn messages_to(&self, host: u32, mut visit: impl FnMut(Key, Address, &S::Message)) {
        for (key, event) in self.queue.iter() {
            if let Event::Deliver { to, from, message } = event
                && *to == host
            {
                visit(key, *from, message);
            }
        }
    }

    /// Removes the messages in flight between two hosts for which `is_lost` returns `true`. Returns their number.
    pub(crate) fn remove_messages(&mut self, is_lost: impl Fn(Address, u32) -> bool) -> u64 {
        let mut removed = 0;
        for event in self.queue.iter_mut() {
            if matches!(event, Event::Deliver { to, from, .. } if is_lost(*from, *to)) {
                *event = Event::Control(ControlEvent::Removed);
                removed += 1;
            }
        }
        removed
    }
}

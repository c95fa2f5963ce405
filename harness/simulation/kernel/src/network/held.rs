//! Messages that faults hold until they are released.

use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_core::time::Time;

#[derive(Clone)]
pub(crate) struct HeldMessages<S: System> {
    /// In the order in which they were sent.
    messages: Vec<HeldMessage<S>>,
    /// When the last message arrives that a script has released.
    pub(crate) last_arrival: Time,
}

#[derive(Clone)]
pub(crate) struct HeldMessage<S: System> {
    /// The index of the fault in the plan.
    pub(crate) fault: usize,
    pub(crate) to: u32,
    pub(crate) from: Address,
    pub(crate) message: S::Message,
    pub(crate) id: CausalId,
}

impl<S: System> HeldMessages<S> {
    pub(crate) const fn new() -> HeldMessages<S> {
        HeldMessages { messages: Vec::new(), last_arrival: Time::ZERO }
    }

    #[inline]
    pub(crate) const fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    pub(crate) fn hold(&mut self, message: HeldMessage<S>) {
        self.messages.push(message);
    }

    pub(crate) fn all(&self) -> &[HeldMessage<S>] {
        &self.messages
    }

    pub(crate) fn take(&mut self, id: CausalId) -> Option<HeldMessage<S>> {
        self.messages.extract_if(.., |held| held.id == id).next()
    }

    /// Removes and returns the messages of the faults for which `is_released` returns `true`.
    pub(crate) fn release(&mut self, is_released: impl Fn(usize) -> bool) -> Vec<HeldMessage<S>> {
        self.messages.extract_if(.., |held| is_released(held.fault)).collect()
    }

    /// The messages to a host: their senders and contents.
    pub(crate) fn messages_to(&self, host: u32) -> impl Iterator<Item = (Address, &S::Message)> {
        self.messages.iter().filter(move |held| held.to == host).map(|held| (held.from, &held.message))
    }
}

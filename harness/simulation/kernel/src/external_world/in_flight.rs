//! The messages in flight in the network of an engine.
//!
//! A fault that resets connections must remove them, but the kernel cannot access the engine's network. So it stores which messages
//! are in flight, and ignores a message that arrives after it was removed. This is needed only for plans with such a fault.

use std::collections::BTreeMap;

use stormglass_core::random::CausalId;
use stormglass_core::time::Time;

use crate::network::Reset;

/// The messages that were sent and have not arrived yet, with their time of arrival.
#[derive(Clone, Debug, Default)]
pub(super) struct InFlight {
    messages: BTreeMap<MessageId, Time>,
}

/// The identity of a message. The causal id alone is not unique: the copy of a message has the same id as the first effect of the
/// step that the message causes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct MessageId {
    pub(super) id: CausalId,
    pub(super) from: u32,
    pub(super) to: u32,
}

impl InFlight {
    pub(super) fn insert(&mut self, message: MessageId, due: Time) {
        self.messages.insert(message, due);
    }

    /// A message arrives. Returns `false` if a reset has removed it.
    pub(super) fn remove(&mut self, message: MessageId) -> bool {
        self.messages.remove(&message).is_some()
    }

    /// A host restarts. Messages that should have arrived while it was down never arrive.
    pub(super) fn host_restarted(&mut self, host: u32, now: Time) {
        self.messages.retain(|message, due| message.to != host || *due > now);
    }

    /// Removes the messages that a reset loses. Returns their number, without those that should already have arrived at a host that is
    /// down.
    pub(super) fn reset(&mut self, reset: &Reset, now: Time, is_down: impl Fn(u32) -> bool) -> u64 {
        let is_lost = |message: &MessageId| reset.affects(message.from as usize, message.to as usize);
        let lost = self.messages.extract_if(.., |message, _| is_lost(message));
        lost.filter(|(message, due)| *due > now || !is_down(message.to)).count() as u64
    }
}

//! The faults that wait for a [trigger](stormglass_plan::trigger), and the answers to operations, which are such triggers.
//!
//! A message does not say which operation it answers. So the kernel counts the messages with a payload that nodes send to a client
//! while its operation is open. The latest of them that has arrived when the operation completes is its answer.

use stormglass_core::id::{Address, NodeId};
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::trigger::Trigger;

/// The message that has completed an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Answer {
    /// The id of the operation in the plan.
    pub operation: u64,
    /// The number of the message, as in [`Trigger::answer`].
    pub message: u32,
    /// The node that sent it.
    pub from: NodeId,
    /// When it was sent.
    pub sent: Time,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Triggers {
    /// The faults that wait: their triggers, their indexes in the plan, and the ids of their events.
    waiting: Vec<(Trigger, usize, CausalId)>,
    /// The faults whose triggers have happened in the current step.
    fired: Vec<(usize, CausalId)>,
    /// The open operation of each client.
    open: SortedMap<Address, Exchange>,
    /// The answers to the operations that have completed, in order.
    answers: Vec<Answer>,
}

/// The messages to a client during one operation.
#[derive(Clone, Debug)]
struct Exchange {
    operation: u64,
    sent: Vec<(CausalId, Answer)>,
    /// The index of the latest of them that has arrived.
    arrived: Option<usize>,
}

impl Triggers {
    /// Makes a fault wait for its trigger.
    pub(crate) fn wait(&mut self, trigger: Trigger, fault: usize, id: CausalId) {
        self.waiting.push((trigger, fault, id));
    }

    /// The faults that still wait will never begin.
    pub(crate) fn end_waiting(&mut self) {
        self.waiting.clear();
    }

    /// Removes and returns the faults that must begin now.
    pub(crate) fn take_fired(&mut self) -> Vec<(usize, CausalId)> {
        std::mem::take(&mut self.fired)
    }

    pub(crate) fn answers(&self) -> &[Answer] {
        &self.answers
    }

    /// A client begins the operation with this id in the plan.
    pub(crate) fn invoked(&mut self, client: Address, operation: u64) {
        self.open.insert(client, Exchange { operation, sent: Vec::new(), arrived: None });
    }

    /// A node sends a message with a payload.
    pub(crate) fn sent(&mut self, from: NodeId, to: Address, id: CausalId, now: Time) {
        let Some(Exchange { operation, sent, .. }) = self.open.get_mut(&to) else { return };
        let (operation, message) = (*operation, sent.len() as u32 + 1);
        sent.push((id, Answer { operation, message, from, sent: now }));
        self.fire(&Trigger::answer(operation, message));
    }

    /// A client processes the message that was sent with this id.
    pub(crate) fn received(&mut self, client: Address, id: CausalId) {
        if let Some(Exchange { sent, arrived, .. }) = self.open.get_mut(&client) {
            *arrived = sent.iter().rposition(|(sent, _)| *sent == id).max(*arrived);
        }
    }

    /// The operation of a client has ended, or the client has died.
    pub(crate) fn completed(&mut self, client: Address, has_succeeded: bool) {
        if let Some(Exchange { sent, arrived: Some(index), .. }) = self.open.remove(&client)
            && has_succeeded
        {
            self.answers.push(sent[index].1);
        }
    }

    fn fire(&mut self, event: &Trigger) {
        let fired = self.waiting.extract_if(.., |(trigger, ..)| trigger == event);
        self.fired.extend(fired.map(|(_, fault, id)| (fault, id)));
    }
}

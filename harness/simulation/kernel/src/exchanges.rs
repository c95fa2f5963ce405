//! The messages that answer operations.
//!
//! A message does not say which operation it answers. So the kernel counts the messages with a payload that nodes send to a client
//! while its operation is open. The latest of them that has arrived when the operation completes is its answer.

use stormglass_core::id::{Address, NodeId};
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::points::Point;
use stormglass_plan::trigger::{NodeEvent, Stage};

/// The message that has completed an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Answer {
    /// The id of the operation in the plan.
    pub operation: u64,
    /// The number of the message, as in [`Trigger::answer`](stormglass_plan::trigger::Trigger::answer).
    pub message: u32,
    /// The node that sent it.
    pub from: NodeId,
    /// When it was sent.
    pub sent: Time,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Exchanges {
    /// The open operation of each client.
    open: SortedMap<Address, Exchange>,
    /// The answers to the operations that have completed, in order.
    answers: Vec<Answer>,
}

/// The messages to a client during one operation.
#[derive(Clone, Debug)]
struct Exchange {
    operation: u64,
    kind: &'static str,
    sent: Vec<(CausalId, Answer)>,
    /// The index of the latest of them that has arrived.
    arrived: Option<usize>,
}

impl Exchange {
    const fn acknowledgement(&self) -> [Point; 2] {
        [Point::Step(Stage::Acknowledged, self.operation), Point::Event(NodeEvent::Acknowledged, self.kind)]
    }
}

impl Exchanges {
    pub(crate) fn answers(&self) -> &[Answer] {
        &self.answers
    }

    /// A client begins the operation with this id in the plan.
    pub(crate) fn invoked(&mut self, client: Address, operation: u64, kind: &'static str) {
        self.open.insert(client, Exchange { operation, kind, sent: Vec::new(), arrived: None });
    }

    /// A node sends a message with a payload.
    pub(crate) fn sent(&mut self, from: NodeId, to: Address, id: CausalId, now: Time) -> Option<Point> {
        let Exchange { operation, sent, .. } = self.open.get_mut(&to)?;
        let (operation, message) = (*operation, sent.len() as u32 + 1);
        sent.push((id, Answer { operation, message, from, sent: now }));
        Some(Point::Message(operation, message))
    }

    /// The points to which a message between these hosts can lead. Once an answer has begun, TCP may need the client's packets for the rest.
    pub(crate) fn ahead_of(&self, from: Address, to: Address) -> Option<[Point; 2]> {
        let begun = || self.open.get(&from).filter(|exchange| !exchange.sent.is_empty());
        self.open.get(&to).or_else(begun).map(Exchange::acknowledgement)
    }

    /// A client processes the message that was sent with this id.
    pub(crate) fn received(&mut self, client: Address, id: CausalId) {
        if let Some(Exchange { sent, arrived, .. }) = self.open.get_mut(&client) {
            *arrived = sent.iter().rposition(|(sent, _)| *sent == id).max(*arrived);
        }
    }

    /// The operation of a client has ended, or the client has died. Returns the points of a success, with the node that answered.
    pub(crate) fn completed(&mut self, client: Address, has_succeeded: bool) -> Option<([Point; 2], NodeId)> {
        let exchange = self.open.remove(&client).filter(|_| has_succeeded)?;
        let (_, answer) = exchange.sent[exchange.arrived?];
        self.answers.push(answer);
        Some((exchange.acknowledgement(), answer.from))
    }
}

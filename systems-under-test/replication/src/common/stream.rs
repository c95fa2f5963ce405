//! One replica sends its log to another. At most one message is in flight, and heartbeats repeat it until it is answered.

use stormglass_core::id::NodeId;
use stormglass_kit::{Index, MachineCommand};

use super::Log;

/// The sender's state for one receiver, within one epoch.
#[derive(Clone, Debug)]
pub(crate) struct Stream {
    pub(crate) id: NodeId,
    /// The next entry to send.
    pub(crate) next: Index,
    /// The index up to which the receiver's durable log equals the sender's.
    pub(crate) matched: Index,
    /// The last entry in flight, if there is one.
    in_flight: Option<Index>,
}

impl Stream {
    /// The sender assumes that the logs are equal before `next`, until the receiver reports a mismatch.
    pub(crate) fn new(id: NodeId, next: Index) -> Stream {
        Stream { id, next, matched: Index::ZERO, in_flight: None }
    }

    /// Whether there are entries up to `last` to send now.
    #[inline]
    pub(crate) fn is_due(&self, last: Index) -> bool {
        self.in_flight.is_none() && self.next <= last
    }

    /// Records a message that ends at `last`.
    pub(crate) fn on_sent(&mut self, last: Index) {
        self.in_flight = (last >= self.next).then_some(last);
    }

    pub(crate) fn on_acknowledged(&mut self, matched: Index) {
        self.matched = self.matched.max(matched);
        self.next = self.next.max(self.matched.next());
        // A duplicate response does not end the wait for newer entries, so they are not sent twice.
        self.in_flight = self.in_flight.filter(|&end| end > self.matched);
    }

    /// Goes back to the entry after `until`, because the logs differ at `previous`. Returns false for an old or duplicate response.
    pub(crate) fn on_mismatched(&mut self, previous: Index, until: Index) -> bool {
        let next = until.max(self.matched).next();
        let current = self.next.previous() == previous && next < self.next;
        if current {
            self.next = next;
            self.in_flight = None;
        }
        current
    }
}

/// Where the sender should try next if the receiver's log differs at `index`. If the log has an entry there, all its entries of that
/// epoch may be wrong.
pub(crate) fn common_at_most<C: MachineCommand>(log: &Log<C>, index: Index) -> Index {
    match log.term_at(index) {
        None => log.last_index(),
        Some(epoch) => log.first_index_of(epoch).previous(),
    }
}

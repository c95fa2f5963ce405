//! What a client remembers between the operations of a queue or of logs. It outlasts a restart of the client's program.

use serde_json::{Value, json};
use stormglass_core::history::Outcome;
use stormglass_core::sorted::SortedMap;

use crate::system::workloads::operation::{Operation, Returned};

#[derive(Clone, Default)]
pub(crate) struct Consumer {
    /// The messages that its program has received and can acknowledge.
    held: Vec<u64>,
    /// For each log: the offset at which the next poll begins, and the last one that it has polled.
    next: SortedMap<u64, u64>,
    polled: SortedMap<u64, u64>,
}

impl Consumer {
    /// The keys and offsets that an operation on logs needs.
    pub(crate) fn offsets(&self, op: &Operation) -> Vec<(u64, u64)> {
        match *op {
            Operation::Poll { keys } | Operation::Rewind { keys } => {
                (0..keys).map(|key| (key, self.next.get(&key).copied().unwrap_or(0))).collect()
            }
            _ => self.polled.clone().into_iter().collect(),
        }
    }

    /// The `value` of a request, if it depends on earlier operations.
    pub(super) fn value(&self, op: &Operation) -> Option<Value> {
        match op {
            Operation::Ack => Some(json!(self.held)),
            Operation::Poll { .. } | Operation::Rewind { .. } | Operation::Commit => {
                Some(json!(self.offsets(op)))
            }
            _ => None,
        }
    }

    /// Its program has ended.
    pub(super) fn forget_messages(&mut self) {
        self.held.clear();
    }

    /// Learns from an outcome, and adds to it what the request had.
    pub(crate) fn note(&mut self, op: &Operation, mut outcome: Outcome<Returned>) -> Outcome<Returned> {
        let held = if matches!(op, Operation::Receive | Operation::Ack) {
            std::mem::take(&mut self.held)
        } else {
            Vec::new()
        };
        let Outcome::Ok(returned) = &mut outcome else { return outcome };
        match (op, &mut *returned) {
            (Operation::Receive, Returned::Elements(values)) => self.held.clone_from(values),
            (Operation::Ack, _) => *returned = Returned::Elements(held),
            (Operation::Commit, _) => *returned = Returned::Offsets(self.offsets(op)),
            (Operation::Rewind { .. }, _) => {
                (self.next, self.polled, *returned) = (SortedMap::new(), SortedMap::new(), Returned::Done);
            }
            (Operation::Resume { .. }, Returned::Offsets(offsets)) => {
                (self.next, self.polled) = (offsets.iter().copied().collect(), SortedMap::new());
            }
            (_, Returned::Messages(from, messages)) => {
                *from = self.offsets(op).into_iter().map(|(_, offset)| offset).collect();
                for &(key, offset, _) in &*messages {
                    self.next.insert(key, offset.saturating_add(1));
                    self.polled.insert(key, offset);
                }
            }
            _ => {}
        }
        outcome
    }
}

//! The trace: a list of all events of a run, each with its cause.
//!
//! Timelines are made from it, and two runs can be compared with it. Engines record a trace only on request. Details are text, so a
//! trace does not depend on the types of a system.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::id::Address;

use crate::random::CausalId;
use crate::time::Time;

#[allow(missing_docs, reason = "the text that each item prints describes it")]
mod details;

pub use details::{Details, DropReason, HostState, LostChange, Note, SyncState, Traced, Untimed};

/// The kind of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// A node booted or restarted.
    Start,
    /// A message left its sender.
    Send,
    /// A message reached a node or client.
    Deliver,
    /// A message was lost. The text is the reason.
    Drop,
    /// A timer fired.
    Timer,
    /// A sync completed.
    Sync,
    /// A node reported an event with [`Context::emit`](crate::context::Context::emit).
    Event,
    /// The code of a node or of a library logged a message.
    Log,
    /// A client invoked an operation.
    Invoke,
    /// An operation completed.
    Complete,
    /// A fault began or ended. The text contains the fault and its targets.
    Fault,
    /// A node crashed.
    Crash,
    /// A phase of the run began.
    Phase,
}

/// One event of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The true time of the event.
    pub at: Time,
    /// The node or client on which it happened. `None` for events of the whole run, such as phases.
    pub address: Option<Address>,
    /// The other end of a message.
    pub peer: Option<Address>,
    /// The kind of the event.
    pub kind: Kind,
    /// The id of the event. A `Send` has the id with which its message is later delivered or dropped.
    pub id: CausalId,
    /// The id of the event that caused this one. For a message that arrives: the id with which it was sent. The event's own id if
    /// it has no cause in the run.
    pub cause: CausalId,
    /// The details as text.
    pub text: String,
    /// What else is known about it. Exported traces have only the text.
    #[serde(skip)]
    pub details: Details,
}

/// Captures log messages while the code of a system runs.
///
/// A log message has no virtual time and no node. The engine therefore calls [`Logs::take`] after each step, and adds both.
pub trait Logs: Send + Sync {
    /// Returns the messages that were logged since the last call, in order.
    fn take(&self) -> Vec<String>;
}

/// All events of one run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trace {
    /// The events, in order.
    pub records: Vec<Record>,
}

impl Trace {
    /// The first pair of records in which two traces differ. `None` in the pair means that this trace has ended. Returns `None` if
    /// the traces are equal.
    #[must_use]
    pub fn first_difference<'a>(
        &'a self,
        other: &'a Trace,
    ) -> Option<(Option<&'a Record>, Option<&'a Record>)> {
        let index = self.records.iter().zip(&other.records).position(|(ours, theirs)| ours != theirs);
        let index = index.unwrap_or(self.records.len().min(other.records.len()));
        match (self.records.get(index), other.records.get(index)) {
            (None, None) => None,
            pair => Some(pair),
        }
    }
}

impl Trace {
    /// For each record, the index of the record that caused it. `None` if the cause is unknown.
    ///
    /// The cause of a sent message is the step that sent it. The cause of a delivered or lost message is its `Send` record. The
    /// cause of a timer is the step that set it.
    ///
    /// Ids alone are not unique: the first effect of a step can have the same id as a duplicate of the message that the step
    /// received. Sender and receiver distinguish the two.
    #[must_use]
    pub fn parents(&self) -> Vec<Option<usize>> {
        parents(&self.records)
    }
}

/// As [`Trace::parents`].
#[must_use]
pub fn parents(records: &[Record]) -> Vec<Option<usize>> {
    let mut sends: BTreeMap<u64, usize> = BTreeMap::new();
    let mut steps: BTreeMap<u64, usize> = BTreeMap::new();
    let mut parents = Vec::with_capacity(records.len());
    for (index, record) in records.iter().enumerate() {
        let sent = |id: CausalId| {
            let ends = match record.kind {
                Kind::Drop => (record.address, record.peer),
                _ => (record.peer, record.address),
            };
            let send = sends.get(&id.as_u64()).copied();
            send.filter(|&send| (records[send].address, records[send].peer) == ends)
        };
        parents.push(match record.kind {
            Kind::Deliver | Kind::Drop => sent(record.cause).or_else(|| sent(record.id)),
            _ => steps.get(&record.cause.as_u64()).copied(),
        });
        match record.kind {
            Kind::Send => _ = sends.insert(record.id.as_u64(), index),
            Kind::Drop => {}
            _ => _ = steps.insert(record.id.as_u64(), index),
        }
    }
    parents
}

/// Prints one line. Line breaks in the text are escaped.
impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:>10}  ", self.at)?;
        self.describe(f)
    }
}

impl Record {
    pub(crate) fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.address, self.kind, self.peer) {
            (Some(address), Kind::Send | Kind::Drop, Some(peer)) => write!(f, "{address} → {peer}  ")?,
            (Some(address), Kind::Deliver, Some(peer)) => write!(f, "{address} ← {peer}  ")?,
            (Some(address), ..) => write!(f, "{address}  ")?,
            (None, ..) => {}
        }
        let word = match self.kind {
            Kind::Start => "starts",
            Kind::Send => "sends",
            Kind::Deliver => "receives",
            Kind::Drop if self.is_random_drop() => "the message is",
            Kind::Drop => "the message is lost:",
            Kind::Timer => "timer",
            Kind::Sync => "synced",
            Kind::Event => "emits",
            Kind::Log if self.note().is_some_and(Note::is_added_to_log) => {
                return f.write_str(&self.text.replace('\n', "\\n"));
            }
            Kind::Log => "logs",
            Kind::Invoke => "invokes",
            Kind::Complete => "completes",
            Kind::Fault => "fault",
            Kind::Crash => "crashes",
            Kind::Phase => "phase",
        };
        f.write_str(word)?;
        match self.text.is_empty() {
            true => Ok(()),
            false => write!(f, " {}", self.text.replace('\n', "\\n")),
        }
    }
}

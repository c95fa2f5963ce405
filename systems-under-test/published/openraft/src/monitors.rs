//! Invariants of Raft, checked against what openraft asks its stores to do and what it publishes as metrics.

use std::fmt;

use openraft::LogId;
use serde::Serialize;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_engine_driver::{HostEvent, Hosted};

use crate::OpenraftKv;

type Kv = Hosted<OpenraftKv>;

/// What a server reports.
#[derive(Clone, Debug, Serialize)]
pub(crate) enum Event {
    /// The log is durable up to this entry.
    Stored(EntryId),
    /// A snapshot up to this entry is durable.
    StoredSnapshot(EntryId),
    /// The log is purged up to this entry.
    Purged(EntryId),
    /// The same, read from the disk at boot.
    FoundLogPurged(EntryId),
    /// The leader has committed an entry. A joint configuration has two sets of voters.
    Committed {
        entry: EntryId,
        voters: Vec<Vec<u64>>,
    },
    Applied(EntryId),
    /// The server uses the configuration of this entry, and its state machine has reached that index.
    UsesConfiguration(EntryId),
    OperatorWantsVoters(Vec<u64>),
    OperatorStartsElection,
}

/// Identifies an entry. In openraft, a term can have several leaders, one after another.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct EntryId {
    term: u64,
    leader: u64,
    index: u64,
}

impl From<LogId<u64>> for EntryId {
    fn from(id: LogId<u64>) -> EntryId {
        EntryId { term: id.leader_id.term, leader: id.leader_id.node_id, index: id.index }
    }
}

impl fmt::Debug for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "entry {} of n{} in term {}", self.index, self.leader, self.term)
    }
}

pub(crate) fn all() -> Vec<Box<dyn Monitor<Kv>>> {
    vec![
        Box::new(CommittedOnQuorum::default()),
        Box::new(LogsAgree::default()),
        Box::new(PurgedInSnapshot::default()),
    ]
}

#[derive(Clone, Default)]
struct CommittedOnQuorum {
    /// The highest index that was stored, by server, term and leader. A leader commits only its own entries directly.
    stored: SortedMap<(u64, u64, u64), u64>,
    /// A restarted leader commits entries again, perhaps with other voters. Only the first time counts.
    committed: u64,
}

impl Monitor<Kv> for CommittedOnQuorum {
    fn name(&self) -> &'static str {
        "committed-on-quorum"
    }

    fn about(&self) -> &'static str {
        "a leader commits an entry only after a majority of each set of voters has stored it"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &HostEvent<Event>, _: &dyn View<Kv>) -> Verdict {
        match event {
            HostEvent::Emitted(Event::Stored(entry) | Event::StoredSnapshot(entry)) => {
                let key = (u64::from(node.0), entry.term, entry.leader);
                let before = self.stored.get(&key).copied().unwrap_or(0);
                self.stored.insert(key, before.max(entry.index));
            }
            HostEvent::Emitted(Event::Committed { entry, voters }) if entry.index > self.committed => {
                self.committed = entry.index;
                let holds =
                    |id: &u64| self.stored.get(&(*id, entry.term, entry.leader)) >= Some(&entry.index);
                for voters in voters {
                    let holders: Vec<u64> = voters.iter().copied().filter(holds).collect();
                    if holders.len() * 2 <= voters.len() {
                        let summary = format!(
                            "{node} committed {entry:?}, which only {holders:?} of the voters {voters:?} have stored"
                        );
                        return Violation { at: Some(at), ..Violation::new(self.name(), summary) }.into();
                    }
                }
            }
            _ => {}
        }
        Verdict::Ok
    }
}

#[derive(Clone, Default)]
struct LogsAgree {
    /// The first server that applied each index, and its entry.
    applied: SortedMap<u64, (NodeId, EntryId)>,
}

impl Monitor<Kv> for LogsAgree {
    fn name(&self) -> &'static str {
        "logs-agree"
    }

    fn about(&self) -> &'static str {
        "all servers apply the same entries, and none keeps the configuration of an entry that was replaced"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &HostEvent<Event>, _: &dyn View<Kv>) -> Verdict {
        let (action, entry) = match event {
            HostEvent::Emitted(Event::Applied(entry)) => ("applied", entry),
            HostEvent::Emitted(Event::UsesConfiguration(entry)) => ("still uses the configuration in", entry),
            _ => return Verdict::Ok,
        };
        match self.applied.get(&entry.index) {
            Some((first, other)) if other != entry => {
                let summary = format!("{node} {action} {entry:?}, but {first} applied {other:?}");
                return Violation { at: Some(at), ..Violation::new(self.name(), summary) }.into();
            }
            Some(_) => {}
            None => _ = self.applied.insert(entry.index, (node, *entry)),
        }
        Verdict::Ok
    }
}

#[derive(Clone, Default)]
struct PurgedInSnapshot {
    /// The last index in the durable snapshot of each server.
    snapshots: SortedMap<NodeId, u64>,
}

impl Monitor<Kv> for PurgedInSnapshot {
    fn name(&self) -> &'static str {
        "purged-in-snapshot"
    }

    fn about(&self) -> &'static str {
        "when a server boots, its snapshot contains all entries that were purged from its log"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &HostEvent<Event>, _: &dyn View<Kv>) -> Verdict {
        match event {
            HostEvent::Emitted(Event::StoredSnapshot(entry)) => _ = self.snapshots.insert(node, entry.index),
            HostEvent::Emitted(Event::FoundLogPurged(entry))
                if self.snapshots.get(&node) < Some(&entry.index) =>
            {
                let first = self.snapshots.get(&node).map_or(0, |last| last + 1);
                let summary = format!(
                    "{node} has the entries {first} to {} neither in its log nor in its snapshot",
                    entry.index
                );
                return Violation { at: Some(at), ..Violation::new(self.name(), summary) }.into();
            }
            _ => {}
        }
        Verdict::Ok
    }
}

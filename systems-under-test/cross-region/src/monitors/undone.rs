//! The writes that an operator has undone, by deleting keys or by restoring earlier values.
//!
//! The versions of a key form a tree. A write follows the current version, a delete begins a new root, and a restore returns to the
//! version with its value. The writes on the path to the last version stand, and all others are lost.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::numbered::sort_by_key;
use stormglass_core::op::kv::KvOp;

use super::packed::Packed;
use crate::state::{DELETED, OPERATOR};
use crate::{Acknowledgement, Epoch, Lineage, Record, RecordId, RegionState, Request};

/// Every record that a region has stored, by stream and epoch, with its position. Regions trim and rewind their own.
#[derive(Clone, Default)]
pub(super) struct AllRecords {
    records: BTreeMap<(usize, Epoch), Packed<(u64, Record)>>,
    /// The keys that an operator has written, even if that was lost.
    pub(super) edited: BTreeSet<u64>,
}

impl AllRecords {
    pub(super) fn add(&mut self, state: &RegionState) {
        let (index, stream) = (state.stream_of(state.region), state.own_stream());
        let key = |position| (index, stream.lineage.at(position).epoch);
        let is_new = |&(position, _): &(u64, Record)| {
            self.records
                .get(&key(position))
                .and_then(|known| known.last())
                .is_none_or(|&(last, _)| last < position)
        };
        let known = stream.len() - stream.numbered().rev().take_while(is_new).count() as u64;
        for (position, record) in (known + 1..).zip(stream.after(known)) {
            if let Record::Operation(Request { client: OPERATOR, op, .. }, _) = record {
                self.edited.insert(op.key());
            }
            self.records.entry(key(position)).or_default().push((position, record));
        }
    }

    /// Forgets the records that a stream has lost, because new ones will get their positions.
    pub(super) fn keep(&mut self, stream: usize, lineage: &Lineage) {
        for (&(_, epoch), records) in self.records.iter_mut().filter(|((index, _), _)| *index == stream) {
            records.extract(|&(position, _)| !lineage.contains(RecordId { epoch, position }));
        }
    }

    /// The operations in the streams of a region, with their versions and positions.
    fn of(&self, state: &RegionState) -> impl Iterator<Item = (u64, u64, Request)> {
        self.records.iter().flat_map(move |(&(stream, epoch), records)| {
            records.iter().filter_map(move |(position, record)| {
                let Record::Operation(request, version) = record else { return None };
                state.streams[stream]
                    .lineage
                    .contains(RecordId { epoch, position })
                    .then_some((version, position, request))
            })
        })
    }
}

/// The keys that an operator has written.
#[derive(Clone, Default)]
pub(super) struct Undone(BTreeMap<u64, Key>);

#[derive(Clone)]
struct Key {
    /// In the order of their creation. The first one has no value.
    versions: Vec<Version>,
    /// From which position of the stream on each version was current.
    current: Vec<(u64, usize)>,
    /// The values of the writes that do not stand.
    lost: BTreeSet<u64>,
    /// The versions that stand, in order.
    path: Vec<usize>,
    /// The position at which an operator first wrote it.
    edited: u64,
}

#[derive(Clone, Copy)]
struct Version {
    position: u64,
    value: Option<u64>,
    parent: Option<usize>,
}

impl Undone {
    /// Replays the streams of a region. Concurrent writes of active regions count in the order of their stamps.
    pub(super) fn of(state: &RegionState, records: &AllRecords) -> Undone {
        let requests = || records.of(state);
        let of_operator = requests().filter(|(.., request)| request.client == OPERATOR);
        let mut keys = BTreeMap::new();
        keys.extend(of_operator.map(|(.., request)| (request.op.key(), Key::new())));
        let mut relevant: Vec<_> =
            requests().filter(|(.., request)| keys.contains_key(&request.op.key())).collect();
        sort_by_key(&mut relevant, |&(version, ..)| version);
        for (_, position, request) in relevant {
            keys.entry(request.op.key()).and_modify(|key| key.execute(position, request));
        }
        keys.values_mut().for_each(Key::finish);
        Undone(keys)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether this is a write that does not stand.
    pub(super) fn is_lost(&self, ack: &Acknowledgement) -> bool {
        written(ack).is_some_and(|(key, value)| self.0.get(&key).is_some_and(|key| key.lost.contains(&value)))
    }

    /// Whether the answer came before an operator first wrote its key.
    pub(super) fn precedes_edits(&self, ack: &Acknowledgement) -> bool {
        self.0.get(&ack.request.op.key()).is_none_or(|key| ack.record.position < key.edited)
    }

    /// Whether a restore has brought this write back, after the stream had lost it.
    pub(super) fn is_regained(&self, ack: &Acknowledgement) -> bool {
        written(ack).is_some_and(|(key, value)| {
            self.0.get(&key).is_some_and(|key| key.versions[key.path[0]].value == Some(value))
        })
    }

    /// Whether the answer would have been another one without the writes and deletes that do not stand. It needs a single stream.
    pub(super) fn is_stale(&self, ack: &Acknowledgement) -> bool {
        let Some(key) = self.0.get(&ack.request.op.key()) else { return false };
        let at = ack.record.position;
        let (_, seen) =
            key.current[key.current.partition_point(|&(position, _)| position <= at).saturating_sub(1)];
        key.path[..key.path.partition_point(|&version| key.versions[version].position <= at)].last()
            != Some(&seen)
    }
}

impl Key {
    fn new() -> Key {
        let versions = vec![Version { position: 0, value: None, parent: None }];
        Key { versions, current: vec![(0, 0)], lost: BTreeSet::new(), path: Vec::new(), edited: u64::MAX }
    }

    fn head(&self) -> usize {
        self.current.last().map_or(0, |&(_, version)| version)
    }

    fn execute(&mut self, position: u64, request: Request) {
        let (_, Some(value)) = request.op.step(self.versions[self.head()].value) else { return };
        let (value, by_client) = ((value != DELETED).then_some(value), request.client != OPERATOR);
        if !by_client {
            self.edited = self.edited.min(position);
        }
        let restored =
            (!by_client && value.is_some()).then(|| self.versions.iter().rposition(|old| old.value == value));
        let version = restored.flatten().unwrap_or_else(|| {
            self.versions.push(Version { position, value, parent: by_client.then(|| self.head()) });
            self.versions.len() - 1
        });
        self.current.push((position, version));
    }

    fn finish(&mut self) {
        self.path =
            std::iter::successors(Some(self.head()), |&version| self.versions[version].parent).collect();
        self.path.reverse();
        self.lost = self.versions.iter().filter_map(|version| version.value).collect();
        for value in self.path.iter().filter_map(|&version| self.versions[version].value) {
            self.lost.remove(&value);
        }
    }
}

/// The key and the value that an operation has set.
const fn written(ack: &Acknowledgement) -> Option<(u64, u64)> {
    match ack.request.op {
        KvOp::Write { key, value } | KvOp::Cas { key, value, .. } if ack.is_write() => Some((key, value)),
        _ => None,
    }
}

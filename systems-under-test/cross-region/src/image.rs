//! Copies of the state of a region, for backups.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::mix;

use crate::state::{DELETED, OPERATOR};
use crate::{Record, RecordId, RegionState, Request};

/// The values of a region, or those that have changed since an earlier image. It can also have the records that wrote them.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Image {
    values: BTreeMap<u64, u64>,
    /// In a whole image, the record before its first one.
    pub(crate) after: RecordId,
    pub(crate) records: Vec<Record>,
    /// The last record of the region's own stream.
    pub(crate) last: RecordId,
}

impl Image {
    /// Adds the changes that followed this image.
    pub fn apply(&mut self, changes: Image) {
        self.values.extend(changes.values);
        self.records.extend(changes.records);
        self.last = changes.last;
    }

    /// All keys with their values, in order.
    pub fn values(&self) -> impl Iterator<Item = (u64, u64)> {
        self.values.iter().map(|(&key, &value)| (key, value)).filter(|&(_, value)| value != DELETED)
    }

    /// The keys and values that its records may have written, each with whether a client has asked for it.
    #[doc(hidden)]
    pub fn writes(&self) -> impl Iterator<Item = (u64, Option<u64>, bool)> {
        self.records.iter().filter_map(|record| match *record {
            Record::Operation(
                Request { client, op: KvOp::Write { key, value } | KvOp::Cas { key, value, .. }, .. },
                _,
            ) => Some((key, (value != DELETED).then_some(value), client != OPERATOR)),
            _ => None,
        })
    }

    /// Equal to [`RegionState::values_digest`] if the values are equal.
    #[must_use]
    pub fn digest(&self) -> u64 {
        self.values.iter().fold(0, |digest, (&key, &value)| digest ^ mix(!key, value))
    }
}

/// Takes the images of one region, and remembers where the last one ended.
#[derive(Clone, Debug)]
pub struct Imager {
    with_records: bool,
    /// The last record of each stream; empty before the first image.
    ends: Vec<RecordId>,
}

impl Imager {
    /// Images `with_records` can be [imported](crate::Store::import) by a standby region.
    #[must_use]
    pub const fn new(with_records: bool) -> Imager {
        Imager { with_records, ends: Vec::new() }
    }

    /// The whole state.
    #[must_use]
    pub fn whole(&self, state: &RegionState) -> Image {
        let (values, stream) = (state.data.values.iter(), state.own_stream());
        Image {
            values: values.map(|(&key, &(_, value))| (key, value)).collect(),
            records: stream.after(if self.with_records { 0 } else { stream.len() }).collect(),
            after: stream.lineage.at(stream.trimmed),
            last: stream.lineage.last(),
        }
    }

    /// Whether the state is as at the last call of [`Imager::changes`].
    #[must_use]
    pub fn is_current(&self, state: &RegionState) -> bool {
        ends(state).eq(self.ends.iter().copied())
    }

    /// What has changed since the last call. `None` at the first call, and if the region has rewound its stream.
    pub fn changes(&mut self, state: &RegionState) -> Option<Image> {
        let before = std::mem::replace(&mut self.ends, ends(state).collect());
        let mut changes = Image { last: state.own_stream().lineage.last(), ..Image::default() };
        for (index, stream) in state.streams.iter().enumerate() {
            let end = before
                .get(index)
                .filter(|&&end| end.position >= stream.trimmed && stream.lineage.contains(end))?;
            for record in stream.after(end.position) {
                if let Record::Operation(request, _) = record {
                    let key = request.op.key();
                    changes.values.extend(state.data.values.get(&key).map(|&(_, value)| (key, value)));
                }
                changes.records.extend(self.with_records.then_some(record));
            }
        }
        Some(changes)
    }
}

fn ends(state: &RegionState) -> impl Iterator<Item = RecordId> {
    state.streams.iter().map(|stream| stream.lineage.last())
}

impl Image {
    /// The last record of the region's own stream.
    #[must_use]
    pub const fn last_record(&self) -> RecordId {
        self.last
    }
}

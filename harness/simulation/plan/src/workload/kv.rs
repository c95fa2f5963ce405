//! The workload of a key-value store: reads, writes and compare-and-swaps.
//!
//! Each written value is the id of its operation. So a value in a response identifies the write, in the history and in the plan.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::{Draws, Ratio};

use super::{Numbers, OperationSlot, Operations, Schedule, Workload};
use crate::count::Count;
use crate::plan::Timeline;
use crate::problem::Problem;

/// The number of clients that read each key at the end.
const READERS: u32 = 3;
/// If there would be more final reads than this, only one client reads each key.
const FINAL_READS_MAX: u64 = 96;

/// Reads, writes and compare-and-swaps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Kv {
    /// The number of keys. From a range, each seed draws a number, and all magnitudes are equally likely. Keys are called 0, 1, 2, ….
    pub keys: Count,
    /// Operations per second, for all clients together.
    pub rate: u32,
    /// The proportion of each kind of operation.
    pub mix: Mix,
    /// How the key of an operation is chosen.
    pub choose: Keys,
}

impl Default for Kv {
    /// 1 to 60 keys, 100 operations per second.
    fn default() -> Kv {
        Kv { keys: Count::from(1..=60), rate: 100, mix: Mix::default(), choose: Keys::Uniform }
    }
}

/// The proportion of each kind of operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Mix {
    /// Reads.
    pub read: u32,
    /// Writes.
    pub write: u32,
    /// Compare-and-swaps. Most of them expect the value that the plan wrote last.
    pub cas: u32,
}

impl Default for Mix {
    fn default() -> Mix {
        Mix { read: 2, write: 2, cas: 1 }
    }
}

impl Mix {
    pub(crate) const fn total(&self) -> u64 {
        self.read as u64 + self.write as u64 + self.cas as u64
    }
}

/// How the key of an operation is chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Keys {
    /// All keys are equally likely.
    #[default]
    Uniform,
    /// This share of all operations uses key 0. The others are distributed evenly.
    Hot(Ratio),
}

impl Keys {
    fn draw(self, keys: u64, draws: &mut Draws) -> u64 {
        match self {
            Keys::Hot(share) if keys > 1 && !draws.chance(share) => 1 + draws.below(keys - 1),
            Keys::Hot(_) => 0,
            Keys::Uniform => draws.below(keys),
        }
    }
}

/// The keys that operations have used, each with the last two values that the plan writes to it, newest first.
type UsedKeys = BTreeMap<u64, [u64; 2]>;

impl Kv {
    fn draw_op(&self, keys: u64, slot: OperationSlot, draws: &mut Draws, used: &mut UsedKeys) -> KvOp {
        let value = slot.id;
        let kind = draws.below(self.mix.total());
        let key = self.choose.draw(keys, draws);
        let key = if slot.hot { 0 } else { key };
        let last = used.entry(key).or_default();
        if kind < u64::from(self.mix.read) {
            return KvOp::Read { key };
        }
        let [newest, before] = *last;
        *last = [value, newest];
        if kind < u64::from(self.mix.read) + u64::from(self.mix.write) {
            return KvOp::Write { key, value };
        }
        // Operations can overtake each other. So the value before the newest is sometimes the current one.
        let expect = if draws.chance(Ratio::from_percent(75)) { newest } else { before };
        KvOp::Cas { key, expect, value }
    }
}

/// Turns all operations into reads in the first seven eighths of each third of the chaos phase.
fn add_reading_spells(schedule: &mut Schedule<'_, KvOp>) {
    let Timeline { warm_up, chaos, .. } = *schedule.timeline;
    let eighth = (chaos.since(warm_up) / 24).as_nanos();
    for planned in schedule.operations.iter_mut().filter(|planned| (warm_up..chaos).contains(&planned.at)) {
        if planned.at.since(warm_up).as_nanos() / eighth % 8 < 7 {
            planned.op = KvOp::Read { key: planned.op.get::<KvOp>().key() }.into();
        }
    }
}

/// A write and a compare-and-swap, if the chaos phase has some and the last phase has none. Otherwise faults could make all of them fail.
fn missing_writes(schedule: &Schedule<'_, KvOp>, used: &mut UsedKeys) -> Vec<(ClientId, KvOp)> {
    let mut missing = Vec::new();
    for kind in ["write", "cas"] {
        let Timeline { settle, end, .. } = *schedule.timeline;
        let of_kind = || schedule.operations().iter().filter(|planned| planned.op.kind() == kind);
        let is_missing = settle < end && of_kind().all(|planned| planned.at < settle);
        let Some(first) = of_kind().next().filter(|_| is_missing) else { continue };
        let (key, value) = (first.op.get::<KvOp>().key(), schedule.next_id + missing.len() as u64);
        let written = used.entry(key).or_default();
        let expect = written[0];
        *written = [value, expect];
        let op = if kind == "cas" { KvOp::Cas { key, expect, value } } else { KvOp::Write { key, value } };
        missing.push((first.client, op));
    }
    missing
}

/// Several clients read each used key, or only one if there are many keys.
fn final_reads(used: &UsedKeys, clients: u32) -> Vec<(ClientId, KvOp)> {
    let readers = READERS.min(clients);
    let readers = if used.len() as u64 * u64::from(readers) > FINAL_READS_MAX { 1 } else { readers };
    (0..readers)
        .flat_map(|reader| {
            (0..clients)
                .cycle()
                .skip(reader as usize)
                .zip(used.keys())
                .map(|(client, &key)| (ClientId(client), KvOp::Read { key }))
        })
        .collect()
}

impl Operations for KvOp {
    const WORKLOAD: &'static str = "kv";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, KvOp>) -> Result<(), Problem> {
        let Workload::Kv(kv) = workload else {
            return Err(Problem::wrong_workload(Self::WORKLOAD, workload.name()));
        };
        let mut used = UsedKeys::new();
        let keys = schedule.sizes("keys", kv.keys);
        schedule.traffic_in_parts(kv.rate, |slot, draws, is_in_boot| {
            kv.draw_op(keys[usize::from(is_in_boot)], slot, draws, &mut used)
        });
        if schedule.storm.has_reading_spells && kv.mix.read > 0 {
            add_reading_spells(schedule);
        }
        let mut last = missing_writes(schedule, &mut used);
        last.append(&mut final_reads(&used, schedule.clients()));
        schedule.last(last.into_iter());
        Ok(())
    }

    fn kind(&self) -> &'static str {
        match self {
            KvOp::Read { .. } => "read",
            KvOp::Write { .. } => "write",
            KvOp::Cas { .. } => "cas",
        }
    }

    fn key(&self) -> Option<u64> {
        Some(KvOp::key(self))
    }

    fn wrote(&self, reader: &KvOp, returned: &str) -> bool {
        let (KvOp::Write { key, value } | KvOp::Cas { key, value, .. }) = self else { return false };
        let returned = returned.split_whitespace().nth(1).and_then(|value| value.parse().ok());
        *reader == KvOp::Read { key: *key } && returned == Some(*value)
    }

    /// Numbers keys and values in the order in which they appear. The expected value 0 still means that nothing was written.
    fn simplify(operations: &mut [KvOp]) {
        let (mut keys, mut values) = (Numbers::from(0), Numbers::from(1));
        for op in operations {
            match op {
                KvOp::Read { key } => *key = keys.of(*key),
                KvOp::Write { key, value } => (*key, *value) = (keys.of(*key), values.of(*value)),
                KvOp::Cas { key, expect, value } => {
                    *key = keys.of(*key);
                    *expect = if *expect == 0 { 0 } else { values.of(*expect) };
                    *value = values.of(*value);
                }
            }
        }
    }
}

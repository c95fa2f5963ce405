//! Two passes: the first one indexes the writes; the second one checks every read and keeps the external ones.

use hashbrown::HashTable;
use stormglass_core::op::txn::RegisterOp;

use super::blocks::Blocks;
use super::{ExternalRead, INITIAL, RegisterOperation, Registers, Write};
use crate::isolation::anomaly::Anomaly;
use crate::isolation::common::{CommitStatus, ReadKind, check_size, statuses};
use crate::isolation::findings::Findings;
use crate::isolation::intern::{Interner, hash_write};

/// What a transaction knows about a key. For any other transaction it is outdated.
#[derive(Clone, Copy)]
struct Known {
    transaction: u32,
    value: Option<u64>,
    is_own: bool,
    /// The index of the external read that returned this value, if another transaction wrote it.
    shown: Option<u32>,
    /// The last external read of the key: the transaction would replace its version.
    replaces: Option<u32>,
}

/// One read of a successful transaction.
#[derive(Clone, Copy)]
struct Read {
    transaction: u32,
    key: u32,
    value: Option<u64>,
    /// Whether it is the transaction's first access to the key.
    is_first: bool,
    /// The number of writes, of all transactions, before this read.
    written: u32,
}

pub(super) fn first_pass(operations: &[RegisterOperation]) -> Result<Registers<'_>, String> {
    let mut registers = Registers {
        operations,
        statuses: statuses(operations)?,
        keys: Interner::new(),
        writes: Vec::new(),
        starts: Vec::with_capacity(operations.len() + 1),
        table: HashTable::with_capacity(operations.len()),
        step_keys: Vec::with_capacity(4 * operations.len()),
        reads: Vec::new(),
        blocks: Blocks::default(),
    };
    // The latest write to each key, to find those that are not the last of their transaction.
    let mut latest: Vec<u32> = Vec::new();
    check_size(operations.len(), operations.iter().map(|operation| operation.op.0.len()).sum())?;
    for (index, operation) in operations.iter().enumerate() {
        registers.starts.push(registers.writes.len() as u32);
        let mut reads = 0;
        for step in &operation.op.0 {
            let (RegisterOp::Read { key } | RegisterOp::Write { key, .. }) = *step;
            let number = registers.keys.number(key);
            registers.step_keys.push(number);
            latest.resize(registers.keys.len(), INITIAL);
            match *step {
                RegisterOp::Read { .. } => reads += 1,
                RegisterOp::Write { value, .. } => {
                    let write = Write { value, transaction: index as u32, key: number, is_final: true };
                    registers.enter(write, &mut latest[number as usize])?;
                }
            }
        }
        if operation.outcome.ok().is_some_and(|returned| returned.0.len() != reads) {
            return Err(format!(
                "operation {index} has {reads} reads, but another number of results: it is malformed"
            ));
        }
    }
    registers.starts.push(registers.writes.len() as u32);
    Ok(registers)
}

impl Registers<'_> {
    /// Adds a write. Fails if the same value was already written to the key.
    fn enter(&mut self, write: Write, latest: &mut u32) -> Result<(), String> {
        let Registers { writes, table, .. } = self;
        let fresh = writes.len() as u32;
        let key_and_value = |&known: &u32| (writes[known as usize].key, writes[known as usize].value);
        let new = (write.key, write.value);
        let entry = table.entry(
            hash_write(new),
            |known| key_and_value(known) == new,
            |known| hash_write(key_and_value(known)),
        );
        let number = *entry.or_insert(fresh).get();
        if number != fresh {
            let (value, key) = (write.value, self.keys.name(write.key));
            let (first, second) = (writes[number as usize].transaction, write.transaction);
            return Err(format!(
                "{value} is written to key {key} twice, by operations {first} and {second}, so a read does \
                 not identify its write"
            ));
        }
        writes.push(write);
        if let Some(before) = writes.get_mut(*latest as usize)
            && before.transaction == write.transaction
        {
            before.is_final = false;
        }
        *latest = fresh;
        Ok(())
    }

    /// Checks every read, and keeps those that return versions of other transactions.
    pub(super) fn judge_reads(&mut self, findings: &mut Findings) {
        let nothing =
            Known { transaction: u32::MAX, value: None, is_own: false, shown: None, replaces: None };
        let mut known = vec![nothing; self.keys.len()];
        let mut first_key = 0;
        for (index, operation) in self.operations.iter().enumerate() {
            if let Some(returned) = operation.outcome.ok() {
                let mut returned = returned.0.iter();
                let mut written = self.starts[index];
                for (step, at) in operation.op.0.iter().zip(first_key..) {
                    let key = self.step_keys[at];
                    let known = &mut known[key as usize];
                    let is_first = known.transaction != index as u32;
                    if is_first {
                        *known = Known { transaction: index as u32, ..nothing };
                    }
                    match *step {
                        RegisterOp::Write { value, .. } => {
                            written += 1;
                            (known.value, known.is_own, known.shown) = (Some(value), true, None);
                            if let Some(read) = known.replaces {
                                self.reads[read as usize].updates = true;
                            }
                        }
                        RegisterOp::Read { .. } => {
                            let Some(&value) = returned.next() else { continue };
                            let read = Read { transaction: index as u32, key, value, is_first, written };
                            self.judge_read(read, known, findings);
                        }
                    }
                }
            }
            first_key += operation.op.0.len();
        }
    }

    fn judge_read(&mut self, read: Read, known: &mut Known, findings: &mut Findings) {
        let Read { transaction, key, value, is_first, .. } = read;
        let kind = match is_first {
            true => ReadKind::First,
            false if known.value == value => ReadKind::Repeated,
            false => ReadKind::Contradictory,
        };
        if kind == ReadKind::Repeated {
            if let Some(before) = known.shown {
                self.reads.push(ExternalRead { updates: false, kind, ..self.reads[before as usize] });
            }
            return;
        }
        if kind == ReadKind::Contradictory {
            self.internal(transaction, key, (*known, value), findings);
        }
        (known.value, known.is_own, known.shown) = (value, false, None);
        if let Some(version) = self.external_read(read, findings) {
            known.shown = Some(self.reads.len() as u32);
            known.replaces = known.shown;
            self.reads.push(ExternalRead { transaction, key, version, updates: false, kind });
        }
    }

    /// Returns the version of another transaction that a read shows. Reports the read if it is not allowed.
    fn external_read(&mut self, read: Read, findings: &mut Findings) -> Option<u32> {
        let Read { transaction: reader, key, value, written, .. } = read;
        let Some(value) = value else { return Some(INITIAL) };
        let same = |&known: &u32| {
            let known = &self.writes[known as usize];
            known.key == key && known.value == value
        };
        let name = self.keys.name(key);
        let Some(&version) = self.table.find(hash_write((key, value)), same) else {
            findings.add(Anomaly::UnwrittenRead, &[reader], || {
                vec![format!("T1 read {value} from key {name}, which no transaction wrote: a contradiction")]
            });
            return None;
        };
        let Write { transaction: writer, is_final, .. } = self.writes[version as usize];
        if writer == reader && version < written {
            // The transaction's own write, which it has overwritten since. That is reported as an internal
            // contradiction.
            return None;
        }
        if writer == reader {
            findings.add(Anomaly::FutureRead, &[reader], || {
                vec![format!("T1 read {value} from key {name} before it wrote it: a contradiction")]
            });
            return None;
        }
        let status = &mut self.statuses[writer as usize];
        if *status == CommitStatus::Failed {
            findings.add(Anomaly::G1a, &[writer, reader], || {
                vec![
                    format!("T1 wrote {value} to key {name} and failed"),
                    format!("T2 observed T1's write of {value} to key {name}: a contradiction"),
                ]
            });
            return None;
        }
        *status = CommitStatus::Committed;
        if !is_final {
            findings.add(Anomaly::G1b, &[writer, reader], || {
                vec![
                    format!("T1 wrote {value} to key {name}, and then another value in the same transaction"),
                    format!("T2 observed T1's write of {value} to key {name}: a contradiction"),
                ]
            });
        }
        Some(version)
    }

    /// A later read must return what the transaction already knew about the key.
    fn internal(
        &self,
        transaction: u32,
        key: u32,
        (known, value): (Known, Option<u64>),
        findings: &mut Findings,
    ) {
        if known.is_own {
            findings.missed_own_write.get_or_insert_with(|| (transaction, self.keys.name(key).to_string()));
        }
        findings.add(Anomaly::Internal, &[transaction], || {
            let key = self.keys.name(key);
            let show = |value: Option<u64>| value.map_or("nothing".to_owned(), |value| value.to_string());
            let verb = if known.is_own { "written" } else { "read" };
            vec![
                format!("T1 had {verb} {} on key {key}", show(known.value)),
                format!("T1 then read {} from key {key}: a contradiction", show(value)),
            ]
        });
    }
}

//! Draws the operations of each workload, and makes those of a minimized plan easier to read.

mod commands;
mod logs;
mod queues;
pub(crate) mod of_test;

use std::collections::BTreeMap;

use stormglass_core::id::ClientId;
use stormglass_core::op::bank::BankOp;
use stormglass_core::op::kv::KvOp;
use stormglass_core::op::lock::LockOp;
use stormglass_core::op::txn::{ListOp, RegisterOp};
use stormglass_core::random::{Draws, Ratio};
use stormglass_files::programs::{AddsAndReads, ListAppend, ProgramWorkload};
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::{OperationSlot, Operations, Schedule, Workload};

use super::commands::{FOUND, Kind};
use super::kind::WorkloadKind;
use super::operation::Operation;
use super::stack::{self, StackStep};
use crate::system::output::text::interned;

/// The entry of a custom workload that says that the system is only eventually consistent.
pub(crate) const EVENTUAL: &str = "eventual";
/// A final transaction reads this many lists, or more if there would be too many of them.
const FINAL_KEYS: usize = 4;
const FINAL_TRANSACTIONS_MAX: usize = 32;
/// With `eventual`, the last phase has only this many adds.
const LATE_ADDS: usize = 3;
/// The largest amount that is added to a counter.
const AMOUNT_MAX: u64 = 5;

impl Operations for Operation {
    const WORKLOAD: &'static str = "kv";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, Operation>) -> Result<(), Problem> {
        let mut custom = match workload {
            Workload::Lock(_) => return schedule.embed::<LockOp>("workload", workload, Operation::from),
            Workload::Bank(_) => return schedule.embed::<BankOp>("workload", workload, Operation::Bank),
            Workload::Custom(table) if table.contains_key(of_test::TYPE) => {
                return of_test::draw(table, schedule);
            }
            Workload::Custom(table) if let Some(steps) = table.get(stack::STEPS) => {
                draw_steps(steps.clone().try_into().expect("only the set-up writes this"), schedule);
                return Ok(());
            }
            Workload::Custom(table) => table.clone(),
            _ => return schedule.embed::<KvOp>("workload", workload, Operation::from),
        };
        let is_eventual = custom.remove(EVENTUAL).is_some();
        let found: Vec<[String; 2]> =
            custom.remove(FOUND).and_then(|it| it.try_into().ok()).unwrap_or_default();
        match ProgramWorkload::read(&custom)? {
            ProgramWorkload::RwRegister(settings) => transactions(settings.into(), on_registers, schedule),
            ProgramWorkload::Queue(settings) => queues::draw(settings, schedule),
            ProgramWorkload::Log(settings) => logs::draw(settings, schedule),
            ProgramWorkload::Commands(settings) => commands::draw(&found, settings.rate, schedule)?,
            ProgramWorkload::ListAppend(settings) => transactions(settings, Operation::Txn, schedule),
            ProgramWorkload::Set(mix) => {
                let add = |slot: OperationSlot, _: &mut Draws| Operation::Add { element: slot.id };
                adds_and_reads(mix, add, &Operation::ReadSet, is_eventual, schedule);
            }
            ProgramWorkload::Counter(mix) => {
                let add = |_, draws: &mut Draws| {
                    let amount = draws.between(1, AMOUNT_MAX) as i64;
                    Operation::Increase { amount: if draws.chance(mix.negative) { -amount } else { amount } }
                };
                adds_and_reads(mix, add, &Operation::ReadCounter, is_eventual, schedule);
            }
            ProgramWorkload::Echo(calls) => {
                schedule.traffic(calls.rate, |slot, _| Operation::Echo {
                    text: format!("Please echo {}", slot.id),
                });
            }
            ProgramWorkload::UniqueIds(calls) => schedule.traffic(calls.rate, |_, _| Operation::Generate),
            _ => return Err(Problem::new("workload", "programs cannot execute this workload")),
        }
        Ok(())
    }

    fn kind(&self) -> &'static str {
        match self {
            Operation::Read { .. } | Operation::ReadSet | Operation::ReadCounter => "read",
            Operation::Write { .. } => "write",
            Operation::Cas { .. } => "cas",
            Operation::Acquire { .. } => "acquire",
            Operation::Use { .. } => "use",
            Operation::Release { .. } => "release",
            // A server that can only read must not pass.
            Operation::Txn(steps) if steps.iter().all(|step| matches!(step, ListOp::Read { .. })) => "read",
            Operation::Txn(_) => "append",
            Operation::Add { .. } | Operation::Increase { .. } => "add",
            Operation::Echo { .. } => "echo",
            Operation::Generate => "generate",
            Operation::Registers(steps)
                if steps.iter().all(|step| matches!(step, RegisterOp::Read { .. })) =>
            {
                "read"
            }
            Operation::Registers(_) => "write",
            Operation::Bank(op) => op.kind(),
            Operation::Enqueue { .. } => "enqueue",
            Operation::Receive => "receive",
            Operation::Ack => "ack",
            Operation::Send { .. } => "send",
            Operation::Poll { .. } | Operation::Rewind { .. } => "poll",
            Operation::Commit => "commit",
            Operation::Resume { .. } => "committed",
            Operation::Command { name, .. } => Kind::of(name).map_or("command", Kind::name),
            Operation::Stack(_) => stormglass_explore::evidence::NO_REQUEST,
            Operation::Test { kind, .. } => interned(kind),
        }
    }

    fn key(&self) -> Option<u64> {
        if let Operation::Test { key, .. } = self {
            return *key;
        }
        self.as_kv().map(|op| op.key()).or_else(|| self.as_lock().map(|op| op.lock()))
    }

    fn wrote(&self, reader: &Operation, returned: &str) -> bool {
        let (Operation::Txn(written), Operation::Txn(read)) = (self, reader) else {
            return self.as_kv().zip(reader.as_kv()).is_some_and(|(op, reader)| op.wrote(&reader, returned));
        };
        let keys =
            read.iter().filter_map(|step| if let ListOp::Read { key } = step { Some(*key) } else { None });
        keys.zip(returned.split(']')).any(|(key, list)| {
            let last = list.rsplit(['[', ' ']).next().and_then(|last| last.parse().ok());
            last.is_some_and(|value| written.contains(&ListOp::Append { key, value }))
        })
    }

    fn simplify(operations: &mut [Operation]) {
        match operations.first().map(Operation::workload) {
            Some(WorkloadKind::Kv) => simplify_as(operations, Operation::as_kv),
            Some(WorkloadKind::Lock) => simplify_as(operations, Operation::as_lock),
            _ => renumber(operations),
        }
    }
}

fn adds_and_reads(
    mix: AddsAndReads,
    add: impl Fn(OperationSlot, &mut Draws) -> Operation,
    read: &Operation,
    is_eventual: bool,
    schedule: &mut Schedule<'_, Operation>,
) {
    schedule.traffic(
        mix.rate,
        |slot, draws| if draws.chance(mix.reads) { read.clone() } else { add(slot, draws) },
    );
    if is_eventual {
        schedule.replace_late(read);
    }
    let (clients, unused) = ((0..schedule.clients()).map(ClientId), schedule.operations().len() as u64 + 1);
    let late_add = |element| match read {
        Operation::ReadSet => Operation::Add { element },
        _ => Operation::Increase { amount: 0 },
    };
    let reads = Vec::from_iter(clients.clone().map(|client| (client, read.clone())));
    let mut last = reads.clone();
    if is_eventual {
        last.extend(clients.cycle().zip((unused..).map(late_add)).take(LATE_ADDS).chain(reads));
    }
    schedule.last(last.into_iter());
}

/// Each list in use is a key with the number of its appends. The values of a key are 1, 2, 3, ….
fn transactions(
    settings: ListAppend,
    wrap: fn(Vec<ListOp>) -> Operation,
    schedule: &mut Schedule<'_, Operation>,
) {
    let mut next_key = schedule.size("keys", settings.keys);
    let mut lists: Vec<(u64, u64)> = (0..next_key).map(|key| (key, 0)).collect();
    schedule.traffic(settings.rate, |slot, draws| {
        let steps = (0..draws.between(1, settings.steps.into())).map(|_| {
            let drawn = draws.below(lists.len() as u64) as usize;
            let list = &mut lists[if slot.hot { 0 } else { drawn }];
            if draws.chance(Ratio::from_percent(50)) {
                return ListOp::Read { key: list.0 };
            }
            if list.1 == u64::from(settings.appends_per_key) {
                (*list, next_key) = ((next_key, 0), next_key + 1);
            }
            list.1 += 1;
            ListOp::Append { key: list.0, value: list.1 }
        });
        wrap(steps.collect())
    });
    let reads: Vec<ListOp> = (0..next_key).map(|key| ListOp::Read { key }).collect();
    let groups = reads.chunks(FINAL_KEYS.max(reads.len().div_ceil(FINAL_TRANSACTIONS_MAX)));
    let last = (0..schedule.clients()).map(ClientId).cycle().zip(groups.map(|steps| wrap(steps.to_vec())));
    schedule.last(last.collect::<Vec<_>>().into_iter());
}

/// The same transaction with a write in place of each append.
fn on_registers(steps: Vec<ListOp>) -> Operation {
    let step = |step| match step {
        ListOp::Read { key } => RegisterOp::Read { key },
        ListOp::Append { key, value } => RegisterOp::Write { key, value },
    };
    Operation::Registers(steps.into_iter().map(step).collect())
}

fn simplify_as<O: Operations + Into<Operation>>(
    operations: &mut [Operation],
    convert: fn(&Operation) -> Option<O>,
) {
    let Some(mut converted) = operations.iter().map(convert).collect::<Option<Vec<O>>>() else { return };
    O::simplify(&mut converted);
    operations.iter_mut().zip(converted).for_each(|(operation, simple)| *operation = simple.into());
}

/// Numbers keys from 0 and values from 1, in the order in which they appear.
fn renumber(operations: &mut [Operation]) {
    fn number<K: Ord>(numbers: &mut BTreeMap<K, u64>, of: K) -> u64 {
        let next = numbers.len() as u64;
        *numbers.entry(of).or_insert(next)
    }
    let (mut keys, mut values) = (BTreeMap::new(), BTreeMap::new());
    for operation in operations {
        match operation {
            Operation::Add { element }
            | Operation::Enqueue { value: element }
            | Operation::Send { message: element, .. } => *element = 1 + number(&mut values, (0, *element)),
            Operation::Txn(steps) => {
                for step in steps {
                    if let ListOp::Append { key, value } = step {
                        *value = 1 + number(&mut values, (*key, *value));
                    }
                    let (ListOp::Read { key } | ListOp::Append { key, .. }) = step;
                    *key = number(&mut keys, *key);
                }
            }
            _ => {}
        }
    }
}

fn draw_steps(steps: Vec<StackStep>, schedule: &mut Schedule<'_, Operation>) {
    let (timeline, client) = (schedule.timeline(), ClientId(schedule.clients().saturating_sub(1)));
    for step in steps {
        let at = if matches!(step, StackStep::Recover(_)) { timeline.settle } else { timeline.warm_up };
        schedule.add(at, client, Operation::Stack(step));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn append(key: u64, value: u64) -> ListOp {
        ListOp::Append { key, value }
    }

    #[test]
    fn a_transaction_is_the_source_of_the_last_element_of_a_list() {
        let reader = Operation::Txn(vec![ListOp::Read { key: 4 }, append(9, 1), ListOp::Read { key: 5 }]);
        let wrote = |key, value| Operation::Txn(vec![append(key, value)]).wrote(&reader, "→ [1, 2], [7]");
        assert_eq!([wrote(4, 2), wrote(5, 7), wrote(4, 1), wrote(4, 7)], [true, true, false, false]);
    }

    #[test]
    fn simplified_transactions_keep_their_conflicts() {
        let mut operations = [vec![append(7, 3), ListOp::Read { key: 9 }], vec![append(9, 3), append(7, 5)]]
            .map(Operation::Txn);
        Operation::simplify(&mut operations);
        assert_eq!(
            operations.map(|op| op.to_string()),
            ["{append 0 ← 1, read 1}", "{append 1 ← 2, append 0 ← 3}"]
        );
    }
}

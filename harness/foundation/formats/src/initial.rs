//! Initial values. Models and judges begin with empty objects, so a history is rewritten to begin with other ones.

use std::collections::BTreeSet;

use stormglass_core::history::{History, Operation, Outcome};
use stormglass_core::id::{ClientId, ProcessId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Time;

use crate::steps::{self, Copier};

type KvHistory = History<KvOp, KvRet>;

/// The client that performs the operations that [`preceded_by`] adds: the first number that the history does not use.
#[must_use]
pub fn client<Op, Ret>(history: &History<Op, Ret>) -> ClientId {
    let used: BTreeSet<ClientId> = history.operations().iter().map(|one| one.client).collect();
    (0..).map(ClientId).find(|client| !used.contains(client)).expect("a history has fewer than 2³² clients")
}

/// The history after these operations, which succeed before any other one begins.
#[must_use]
pub fn preceded_by<Op: Clone, Ret: Clone>(
    history: &History<Op, Ret>,
    first: impl IntoIterator<Item = (Op, Ret)>,
) -> History<Op, Ret> {
    let operations = history.operations();
    let process = ProcessId(operations.iter().map(|one| one.process.0 + 1).max().unwrap_or_default());
    let (client, at) = (client(history), operations.first().map_or(Time::ZERO, |one| one.invoked.at));
    let (mut longer, mut copier) = (History::new(), Copier::new(history));
    for (op, ret) in first {
        let id = longer.invoke(process, client, op, at);
        longer.complete(id, Outcome::Ok(ret), None, at);
    }
    steps::of(history).into_iter().for_each(|step| copier.copy(step, &mut longer));
    longer
}

/// Whether a write or a compare-and-set has this value as an argument.
#[must_use]
pub fn mentions(op: KvOp, number: u64) -> bool {
    match op {
        KvOp::Read { .. } => false,
        KvOp::Write { value, .. } => value == number,
        KvOp::Cas { expect, value, .. } => expect == number || value == number,
    }
}

/// The history with other results of reads.
fn with_reads(history: &KvHistory, value: impl Fn(u64, Option<u64>) -> Option<u64>) -> KvHistory {
    let outcome = |one: &Operation<KvOp, KvRet>| {
        one.outcome.map(|&ret| match ret {
            KvRet::Value(read) => KvRet::Value(value(one.op.key(), read)),
            other => other,
        })
    };
    history.map(|one| one.op, outcome)
}

/// The history in which a read of nothing returns `nil`, the number that writes have for nil.
#[must_use]
pub fn nil_as_value(history: &KvHistory, nil: u64) -> KvHistory {
    with_reads(history, |_, read| read.or(Some(nil)))
}

/// For checks of real time: the history in which `initial` is first written to every register that needs it. `nil` is the number
/// of nil. `None` if no register needs it.
#[must_use]
pub fn written_first(history: &KvHistory, initial: u64, nil: u64) -> Option<KvHistory> {
    let ops = history.operations().iter().map(|one| one.op);
    let keys: BTreeSet<u64> =
        ops.filter(|&op| initial != nil || mentions(op, nil)).map(|op| op.key()).collect();
    (!keys.is_empty()).then(|| {
        let history = with_reads(history, |key, read| read.or(keys.contains(&key).then_some(nil)));
        preceded_by(&history, keys.iter().map(|&key| (KvOp::Write { key, value: initial }, KvRet::Written)))
    })
}

/// For checks that need unique values: the history in which a read of `initial` returns nothing. A compare-and-set that replaces it
/// becomes such a read and a write.
///
/// # Errors
/// The key to which `initial` may be written again. A read of it then does not identify its write.
pub fn read_as_nothing(history: &KvHistory, initial: u64, nil: u64) -> Result<KvHistory, u64> {
    let has_no_effect = |one: &Operation<KvOp, KvRet>| {
        matches!(one.outcome, Outcome::Fail(_) | Outcome::Ok(KvRet::Swapped(false)))
    };
    let replaces = |one: &Operation<KvOp, KvRet>| {
        matches!(one.op, KvOp::Cas { expect, .. } if expect == initial) && !has_no_effect(one)
    };
    for one in history.operations().iter().filter(|one| !has_no_effect(one)) {
        if matches!(one.op, KvOp::Write { value, .. } | KvOp::Cas { value, .. } if value == initial) {
            return Err(one.op.key());
        }
    }
    let plain = with_reads(history, |_, read| read.or(Some(nil)).filter(|&read| read != initial)).map(
        |one| match one.op {
            KvOp::Cas { key, value, .. } if replaces(one) => KvOp::Write { key, value },
            op => op,
        },
        |one| one.outcome.map(|&ret| if replaces(one) { KvRet::Written } else { ret }),
    );
    let (mut longer, mut copier) = (History::new(), Copier::new(&plain));
    for step in steps::of(history) {
        let one = history.operation(step.operation);
        // The value never returns, so the register had it when the operation began.
        if !step.completes && replaces(one) && one.outcome.ok().is_some() {
            let read = longer.invoke(one.process, one.client, KvOp::Read { key: one.op.key() }, step.at);
            longer.complete(read, Outcome::Ok(KvRet::Value(None)), None, step.at);
        }
        copier.copy(step, &mut longer);
    }
    Ok(longer)
}

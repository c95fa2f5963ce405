//! The judge and the vocabulary of each model.

use std::collections::BTreeMap;

use stormglass_check::histories::bank::{BankRules, NegativeBalances, bank};
use stormglass_check::histories::locks::{Holding, fenced_resource, fencing_tokens, mutex};
use stormglass_check::histories::logs::consistent_logs;
use stormglass_check::histories::numbers::{GrowingWithin, monotonic, unique_ids};
use stormglass_core::history::{History, OperationId};
use stormglass_core::op::bank::BankOp;
use stormglass_core::op::number::{NumberOp, NumberRet};
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_formats::Position;
use stormglass_formats::names::Names;
use stormglass_formats::node::{Data, Node};
use stormglass_formats::vocabulary::{Bank, Echo, Lock, Logs, Numbers};

use super::arguments::Check;
use super::result::{CheckResult, Judged};
use super::{objects, registers, transactions};
use crate::exit::UsageError;
use crate::history_models::HistoryModel;

/// Reads the history in the vocabulary of the model, and judges it.
///
/// # Errors
/// If the file cannot be read, or is not a history of this model.
pub(super) fn judge(check: &Check) -> Result<CheckResult, UsageError> {
    use HistoryModel as M;
    Ok(match check.model {
        M::Kv | M::Sequential | M::Causal | M::Sessions | M::Staleness | M::Durability | M::Convergence => {
            registers::judge(check)?
        }
        M::ListAppend => transactions::lists(check)?,
        M::RwRegister | M::LongFork => transactions::registers(check)?,
        M::AppendKv => objects::texts(check)?,
        M::Set | M::SetFull | M::LinearizableSet => objects::sets(check)?,
        M::Queue | M::Bag | M::TotalQueue => objects::queues(check)?,
        M::Counter | M::LinearizableCounter | M::EventualCounter => objects::counters(check)?,
        M::Bank => {
            let negative_balances =
                if check.allow_negative { NegativeBalances::Allowed } else { NegativeBalances::Forbidden };
            let rules = BankRules { total: check.total, negative_balances, ..BankRules::default() };
            check.read(Bank)?.judge(|history| {
                let reads = history
                    .operations()
                    .iter()
                    .filter(|one| one.op == BankOp::Read && one.outcome.ok().is_some());
                let total = match reads.count() == 1 && check.total.is_none() {
                    true => Verdict::unknown(
                        "bank",
                        "only one read succeeded, so its total cannot be compared; add --total",
                    ),
                    false => Verdict::Ok,
                };
                Judged::new(history, bank(history, &rules).and(total))
            })
        }
        M::Lock => {
            check.read(Lock)?.judge(|history| Judged::new(history, mutex(history, Holding::UntilReleased)))
        }
        M::FencedLock => check.read(Lock)?.judge(|history| {
            Judged::new(
                history,
                fencing_tokens(history).and(fenced_resource(history, Holding::UntilReleased)),
            )
        }),
        M::UniqueIds => check.read(Numbers)?.judge(|history| Judged::by(history, unique_ids)),
        M::Monotonic => {
            let file = check.read(Numbers)?;
            let names = file.recording.loaded.names.clone();
            file.judge(|history| growing(history, &names))
        }
        M::Kafka => check.read(Logs)?.judge(|history| Judged::by(history, consistent_logs)),
        M::Echo => check.read(Echo)?.judge(|history| Judged::by(history, echoes)),
    })
}

/// Whether numbers grow. Negative, fractional and huge ones have names, which are in the order of the file, so all get new ones.
fn growing(history: &History<NumberOp, NumberRet>, names: &Names) -> Judged {
    let text = |number: u64| names.text(number).map_or_else(|| number.to_string(), str::to_owned);
    let mut values = Vec::new();
    for &NumberRet::Number(number) in history.operations().iter().filter_map(|one| one.outcome.ok()) {
        let text = text(number);
        let Some(value) = decimal(&text) else {
            return Judged::unknown("monotonic", format!("{text} is not a number, so it has no order"));
        };
        values.push((value, text));
    }
    values.sort_unstable();
    let mut sorted = Names::default();
    let mut number =
        |text| sorted.number(&Node { position: Position { line: 1, column: 1 }, data: Data::Other(text) });
    let numbers: BTreeMap<String, u64> =
        values.into_iter().map(|(_, text)| (text.clone(), number(text))).collect();
    let history = history.map(
        |one| one.op,
        |one| one.outcome.map(|&NumberRet::Number(old)| NumberRet::Number(numbers[&text(old)])),
    );
    let mut judged = Judged::new(&history, monotonic(&history, GrowingWithin::AllProcesses));
    judged.translate(|text| sorted.translate(text));
    judged
}

/// The whole part and the decimals of a number, both with its sign.
fn decimal(text: &str) -> Option<(i128, i128)> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    let sign = if text.starts_with('-') { "-" } else { "" };
    Some((
        whole.parse().ok()?,
        format!("{sign}{decimals:0<38}").parse().ok().filter(|_| decimals.len() <= 38)?,
    ))
}

/// Whether every operation returned its argument.
fn echoes(history: &History<u64, u64>) -> Verdict {
    let mut operations = history.operations().iter().enumerate();
    let wrong = operations
        .find_map(|(index, one)| Some((index, one, one.outcome.ok().filter(|&&ret| ret != one.op)?)));
    wrong.map_or(Verdict::Ok, |(index, one, ret)| {
        let violation = Violation::new("echo", format!("{} sent {} and received {ret}", one.client, one.op));
        Violation {
            at: one.completed.map(|completed| completed.at),
            operations: vec![OperationId(index)],
            ..violation
        }
        .into()
    })
}

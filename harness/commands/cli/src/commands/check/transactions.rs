//! The judges of transactions.

use std::fmt::Display;

use stormglass_check::histories::long_fork::long_fork;
use stormglass_check::isolation::{Analysis, Level, analyse_with};
use stormglass_core::history::{History, Outcome};
use stormglass_core::op::txn::{Reads, RegisterOp, RegisterReads, RegisterTxn};
use stormglass_formats::vocabulary::{ListTxns, RegisterTxns};

use super::arguments::{Check, name};
use super::needs::needs_real_time;
use super::result::{CheckResult, Judged};
use crate::exit::UsageError;
use crate::history_models::HistoryModel;

pub(super) fn lists(check: &Check) -> Result<CheckResult, UsageError> {
    let file = check.read(ListTxns)?;
    let has_real_time = file.recording.has_invocations;
    Ok(file.judge(|history| {
        isolation(check, history, analyse_with(history, &check.isolation_options()), has_real_time)
    }))
}

pub(super) fn registers(check: &Check) -> Result<CheckResult, UsageError> {
    let mut file = check.read(RegisterTxns)?;
    let (has_real_time, names) = (file.recording.has_invocations, &mut file.recording.loaded.names);
    let nil = names.nil();
    let initial = check.initial.as_ref().map(|value| names.number(value)).filter(|&initial| initial != nil);
    let judge = |history: &History<RegisterTxn, RegisterReads>| match check.model {
        HistoryModel::LongFork => Judged::by(history, long_fork),
        _ => isolation(check, history, analyse_with(history, &check.isolation_options()), has_real_time),
    };
    Ok(file.judge(|history| {
        let Some(initial) = initial else { return judge(history) };
        let effective = history.operations().iter().filter(|one| !matches!(one.outcome, Outcome::Fail(_)));
        if effective
            .flat_map(|one| &one.op.0)
            .any(|step| matches!(*step, RegisterOp::Write { value, .. } if value == initial))
        {
            let reason = format!(
                "the initial value {initial} is written again, so a read does not identify its write"
            );
            return Judged::unknown(&name(check.model), reason);
        }
        let value = |read: &Option<u64>| read.or(Some(nil)).filter(|&read| read != initial);
        let history = history.map(
            |one| one.op.clone(),
            |one| one.outcome.map(|reads| Reads(reads.0.iter().map(value).collect())),
        );
        let judged = judge(&history);
        let is_shown = judged.verdict.violation().is_some();
        judged.assuming(
            is_shown.then(|| format!("a read of nothing stands for one of the initial value, {initial}")),
        )
    }))
}

/// The verdict for one isolation level, and what the history shows about the others.
fn isolation<O: Display, R: Display>(
    check: &Check,
    history: &History<O, R>,
    mut analysis: Analysis,
    has_real_time: bool,
) -> Judged {
    if !has_real_time {
        let levels = || Level::ALL.into_iter().filter(|&level| !needs_real_time(level));
        analysis.findings.retain(|finding| levels().any(|level| level.forbids(finding.anomaly)));
    }
    let names = |levels: Vec<Level>| {
        let names: Vec<String> = levels.iter().map(ToString::to_string).collect();
        if names.is_empty() { "nothing".to_owned() } else { names.join(", ") }
    };
    let anomalies: Vec<String> =
        analysis.findings.iter().map(|finding| format!("{} ({})", finding.anomaly, finding.count)).collect();
    Judged::new(history, analysis.verdict(check.level())).with([
        ("anomalies", if anomalies.is_empty() { "none".to_owned() } else { anomalies.join(", ") }),
        ("not", names(analysis.weakest_ruled_out())),
        ("possibly", names(analysis.strongest_possible())),
    ])
}

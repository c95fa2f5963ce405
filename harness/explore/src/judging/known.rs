//! Takes the violations that a scenario lists as known out of the verdicts of a run, and counts them.
//!
//! A check reports only its first violation. So a known failure can hide a later one of the same check, and such a run is never called ok.

use std::cell::LazyCell;

use stormglass_core::coverage::Coverage;
use stormglass_core::figure::Figure;
use stormglass_core::id::Address;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Kind;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::engine::Tracing;
use stormglass_plan::probe::Probe;
use stormglass_subject::Detail;

use crate::prepare::{Known, Trial};
use crate::report::KNOWN;
use crate::run;

/// A log line can explain a violation for this long.
const RECENT: Duration = Duration::from_secs(60);

type Line = (Time, Option<Address>, String);

pub(crate) fn remove(trial: &Trial, verdicts: &mut Vec<Verdict>, figures: &mut Vec<Figure>) {
    let log = LazyCell::new(|| log_of(trial));
    let explains = |known: &Known, violation: &Violation| {
        let mut message =
            [&violation.summary].into_iter().chain(&violation.evidence).flat_map(|it| it.lines());
        let is_recent = |at: Time| violation.at.is_none_or(|end| at <= end && end <= at + RECENT);
        let accused: Vec<Address> = violation
            .summary
            .split([' ', ','])
            .filter_map(|word| word.parse().ok())
            .filter(is_node)
            .collect();
        let counts = |&&(at, host, _): &&Line| {
            is_recent(at) && (accused.is_empty() || host.is_some_and(|it| accused.contains(&it)))
        };
        known.check == violation.check
            && (message.any(&known.matches)
                || log.iter().filter(counts).any(|(.., line)| (known.matches)(line)))
    };
    for known in trial.setup.known.iter() {
        let before = verdicts.len();
        verdicts.retain(|verdict| !verdict.violation().is_some_and(|violation| explains(known, violation)));
        let is_shown = verdicts.len() < before;
        Coverage::new(KNOWN, u64::from(!is_shown), u64::from(is_shown)).add_to(&known.label, figures);
    }
}

fn is_node(address: &Address) -> bool {
    address.node().is_some()
}

fn log_of(trial: &Trial) -> Vec<Line> {
    // The verdict must not depend on the filter of `--log`.
    #[cfg(feature = "command")]
    let trial =
        &Trial { setup: crate::prepare::Setup { logs: None, ..trial.setup.clone() }, ..trial.clone() };
    let records = run::run(trial, Tracing::Overview, Probe::default()).trace.unwrap_or_default().records;
    let lines = records.iter().filter_map(|record| match trial.setup.subject.detail(record) {
        Detail::Output(line) => Some((record.at, record.address, line.to_owned())),
        _ => (record.kind == Kind::Log).then(|| (record.at, record.address, record.text.clone())),
    });
    lines.collect()
}

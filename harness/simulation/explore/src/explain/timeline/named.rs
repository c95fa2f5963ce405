//! The faults, operations and moments that a violation names. Its timeline always contains them.
//!
//! If its check has returned only a message, as the monitors of systems do, they are searched for in that message.

use std::cmp::Reverse;

use stormglass_core::history::OperationId;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, Record};
use stormglass_core::verdict::Violation;
use stormglass_plan::engine::InjectedFault;

use super::wording::mentions;
use super::{TracedRun, path};

/// The parts of a run that a violation names.
pub(super) struct Named {
    /// The beginnings of faults, named as `wan-cut at 2.000s`.
    pub(super) faults: Vec<CausalId>,
    /// Operations, named as `write 2 ← 71 of c6`.
    pub(super) operations: SortedSet<OperationId>,
    /// For each time in the summary, the index of the event that it means.
    pub(super) events: SortedSet<usize>,
    /// When the first of them happened.
    pub(super) since: Option<Time>,
}

impl Named {
    pub(super) fn of(violation: &Violation, run: &TracedRun<'_>, violated_at: Time) -> Named {
        if let Some(involved) = &run.details.involved {
            let since =
                run.injected_faults.iter().find(|it| involved.faults.contains(&it.id)).map(|it| it.at);
            return Named {
                faults: involved.faults.clone(),
                operations: SortedSet::new(),
                events: SortedSet::new(),
                since,
            };
        }
        let text = format!("{}\n{}", violation.summary, violation.evidence.join("\n"));
        let is_named = |injected: &&InjectedFault| {
            let words = format!("{} at {}", run.plan.faults[injected.fault].inject.name(), injected.at);
            !injected.on.is_empty() && text.contains(&words)
        };
        let faults: Vec<&InjectedFault> = run.injected_faults.iter().filter(is_named).collect();
        let operations = operations(&violation.summary, run, violated_at);
        let events = events(&violation.summary, run.events, &faults);
        let times = (faults.iter().map(|injected| injected.at))
            .chain(operations.iter().map(|&id| run.outline.operation(id).invoked.at))
            .chain(events.iter().map(|&index| run.events[index].at));
        Named {
            since: times.min(),
            faults: faults.iter().map(|injected| injected.id).collect(),
            operations,
            events,
        }
    }
}

/// Of equal operations of one client, the last is meant.
fn operations(summary: &str, run: &TracedRun<'_>, violated_at: Time) -> SortedSet<OperationId> {
    let mut seen = SortedSet::new();
    let all = run.outline.operations().iter().enumerate().rev();
    let earlier =
        all.filter(|(_, operation)| operation.invoked.at <= violated_at && summary.contains(" of c"));
    let named = earlier.filter(|&(index, operation)| {
        let words = format!("{} of {}", run.history.op(OperationId(index)), operation.client);
        mentions(summary, &words) && seen.insert(words)
    });
    named.map(|(index, _)| OperationId(index)).collect()
}

/// Of the events at a time, the one that shares the most words with the summary is meant. The time of a fault means that fault.
fn events(summary: &str, records: &[Record], faults: &[&InjectedFault]) -> SortedSet<usize> {
    let meant = |word: &String| {
        let is_fault = faults.iter().any(|injected| injected.at.to_string() == *word);
        let at = Time::ZERO + word.parse::<Duration>().ok().filter(|_| !is_fault)?;
        // Times are printed in milliseconds.
        let distance = |record: &Record| record.at.since(at).max(at.since(record.at)).as_millis();
        let from = records.partition_point(|record| record.at < at && distance(record) > 0);
        let near = (from..records.len()).take_while(|&index| distance(&records[index]) == 0);
        let shared = |index: usize| {
            let words = path::words(&records[index]);
            words.split(' ').filter(|word| word.len() > 3 && summary.contains(word)).count()
        };
        let events = near
            .filter(|&index| records[index].kind == Kind::Event && records[index].at.to_string() == *word);
        events.max_by_key(|&index| (shared(index), Reverse(index))).filter(|&index| shared(index) > 0)
    };
    path::tokens(summary).iter().filter_map(meant).collect()
}

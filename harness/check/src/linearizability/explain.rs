//! Describes a violation: the contradiction, the key, the time and the evidence.

use stormglass_core::history::History;
use stormglass_core::verdict::Violation;

use crate::linearizability::judge::{BrokenKey, CHECK};
use crate::linearizability::model::{Model, OperationOf, Window};
use crate::linearizability::picture::{self, describe};
use crate::linearizability::subhistory::Subhistory;
use crate::linearizability::wing_gong::Progress;
use crate::linearizability::{Limits, Options, minimize};

/// The violation of a broken key; `others` is the number of other broken keys.
pub(super) fn violation<M: Model>(
    model: &M,
    history: &History<M::Op, M::Ret>,
    broken: &BrokenKey<'_, M>,
    others: usize,
    options: &Options,
) -> Violation {
    let &BrokenKey { ref subhistory, event, before, all } = broken;
    let minimized = minimize::smallest_window(model, subhistory, event, options.limits.configurations);
    let ids = minimized.ids;
    let operations: Vec<_> = ids.iter().map(|&id| history.operation(id)).collect();
    let last = subhistory.operation(subhistory.events[event as usize].index());
    let picture = picture::draw(&operations);
    let window = Window { operations, last, history: history.operations() };
    let summary = model.explain(&window).unwrap_or_else(|| in_general::<M>(&window));
    let mut violation = Violation::new(CHECK, summary);
    violation.subject = model.subject(&subhistory.key);
    violation.at = last.completed.map(|completed| completed.at);
    violation.operations = ids;
    violation.evidence.push(format!("Longest legal order: {before} of {all} operations."));
    violation.evidence.extend(picture);
    if !minimized.minimal {
        violation
            .evidence
            .push("Some of these operations may not be needed: minimizing ran out of budget.".to_owned());
    }
    match others {
        0 => {}
        1 => violation.evidence.push("One more key is not linearizable. Its violation is later.".to_owned()),
        more => violation
            .evidence
            .push(format!("{more} more keys are not linearizable. Their violations are later.")),
    }
    violation
}

/// The reason for an unknown verdict, with the progress of the search.
pub(crate) fn undecided<M: Model>(
    model: &M,
    subhistory: &Subhistory<'_, M>,
    progress: &Progress,
    options: &Options,
) -> String {
    let subject = model.subject(&subhistory.key).map_or(String::new(), |subject| format!("{subject}: "));
    let Limits { configurations, bytes } = options.limits;
    format!(
        "{subject}undecided after {} configurations (limits: {configurations} configurations, {} MiB); \
         the longest legal order held {} of {} operations",
        progress.visited,
        bytes >> 20,
        progress.longest,
        subhistory.entries.len()
    )
}

fn in_general<M: Model>(window: &Window<'_, OperationOf<M>>) -> String {
    let last = describe(window.last);
    match window.operations.len() {
        0 | 1 => format!("{last}: no earlier operation can explain it"),
        count => format!("{last}: no order of these {count} operations can explain it"),
    }
}

//! Draws operations as text: one line per operation, with a bar from its invocation to its completion.
//!
//! ```text
//! c0 write 1 ← 41  ├──┤
//! c0 write 1 ← 58        ├──┤
//! c2 read 1 → 41               ├──┤
//! ```
//!
//! The order of invocations and completions is exact, the distances are not. Concurrent operations have overlapping
//! bars.

use std::fmt::Display;

use stormglass_core::history::{Operation, Outcome};
use stormglass_core::numbered::sort_numbers;

/// The maximum number of operations that are shown.
const MAX_LINES: usize = 12;

/// Returns the lines of the drawing.
pub(crate) fn draw<O: Display, R: Display>(operations: &[&Operation<O, R>]) -> Vec<String> {
    let shown = &operations[..operations.len().min(MAX_LINES)];
    let end = |operation: &Operation<O, R>| match (&operation.outcome, operation.completed) {
        (Outcome::Ok(_), Some(completed)) => Some(completed.rank),
        _ => None,
    };
    let mut bars = Vec::new();
    for one in shown {
        let label = format!("{} {}", one.client, describe(one));
        bars.push(Bar { label, from: one.invoked.rank, to: end(one) });
    }
    let mut lines = draw_bars(&bars);
    match operations.len() - shown.len() {
        0 => {}
        more => lines.push(format!("… and {more} more")),
    }
    lines
}

/// An operation, and the ranks of its invocation and return.
struct Bar {
    label: String,
    from: u64,
    to: Option<u64>,
}

fn draw_bars(bars: &[Bar]) -> Vec<String> {
    let mut moments: Vec<u64> = Vec::new();
    for bar in bars {
        moments.push(bar.from);
        moments.extend(bar.to);
    }
    sort_numbers(&mut moments);
    moments.dedup();
    let column = |rank: u64| 3 * moments.partition_point(|&moment| moment < rank);
    let widest = bars.iter().map(|bar| bar.label.chars().count()).max().unwrap_or(0);
    let mut lines: Vec<String> = Vec::new();
    for Bar { label, from, to } in bars {
        let (from, to) = (column(*from), to.map(column));
        let bar = "─".repeat(to.unwrap_or(3 * moments.len()) - from - 1);
        let cap = if to.is_some() { "┤" } else { "┄" };
        lines.push(format!("{label:widest$}  {}├{bar}{cap}", " ".repeat(from)));
    }
    lines
}

/// An operation with its result: `read 1 → 41`.
pub(crate) fn describe<O: Display, R: Display>(operation: &Operation<O, R>) -> String {
    match operation.outcome.ok().map(ToString::to_string) {
        Some(ret) if !ret.is_empty() => format!("{} {ret}", operation.op),
        _ => operation.op.to_string(),
    }
}

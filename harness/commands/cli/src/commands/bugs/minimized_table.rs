//! `bugs --shrink`: how small the failure of each planted bug becomes.

use std::io::Write;
use std::time::Duration;

use stormglass_core::numbered::sort_by;
use stormglass_core::random::Seed;
use stormglass_explore::Minimized;
use stormglass_explore::shrink::{EndReason, Size};
use stormglass_report::columns;

use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// A minimized failure should have at most this many faults and operations.
const FAULTS: usize = 3;
const OPERATIONS: usize = 8;

/// One planted bug with its minimized failure.
pub(super) struct Row {
    pub(super) bug: String,
    /// The first seed that found the bug.
    pub(super) seed: Option<Seed>,
    pub(super) minimized: Option<Minimized>,
    pub(super) cpu: Duration,
}

/// Prints the table, and how many failures are small enough.
///
/// # Errors
/// If `out` cannot be written to.
pub(super) fn print_table(rows: &[Row], out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
    let titles =
        ["bug", "seed", "check", "faults", "operations", "nodes", "time", "runs", "CPU", "faults left"];
    let table = columns(titles, rows.iter().map(Row::cells));
    let small = rows.iter().filter(|row| row.is_small()).count();
    // A run without a plan, such as a calculation, cannot be minimized.
    let rows: Vec<&Row> = rows.iter().filter(|row| row.minimized.is_some() || row.seed.is_none()).collect();
    let mut times: Vec<Duration> = rows.iter().map(|row| row.cpu).collect();
    sort_by(&mut times, Ord::cmp);
    let median = times.get(times.len() / 2).copied().unwrap_or_default().as_secs_f64();
    let summary = format!(
        "{small} of {} failures have at most {FAULTS} faults and {OPERATIONS} operations; median {median:.1} CPU seconds",
        rows.len()
    );
    print(out, &format!("{table}\n\n{summary}"))?;
    Ok(if rows.iter().all(|row| row.seed.is_some()) { ExitStatus::Ok } else { ExitStatus::Violated })
}

impl Row {
    fn is_small(&self) -> bool {
        self.minimized.as_ref().is_some_and(|minimized| {
            minimized.change.after.faults <= FAULTS && minimized.change.after.operations <= OPERATIONS
        })
    }

    fn cells(&self) -> [String; 10] {
        let seed = self.seed.map_or("not found".to_owned(), |seed| seed.to_string());
        let cpu = format!("{:.1} s", self.cpu.as_secs_f64());
        let Some(Minimized { change, signature, runs, ended, kinds, .. }) = &self.minimized else {
            let reason = if self.seed.is_some() { "has no plan" } else { "" };
            return [&self.bug[..], &seed, reason, "", "", "", "", "", &cpu, ""].map(str::to_owned);
        };
        let both = |of: fn(&Size) -> usize| format!("{} → {}", of(&change.before), of(&change.after));
        let kinds: Vec<&str> = kinds.iter().map(|kind| kind.name()).collect();
        [
            self.bug.clone(),
            seed,
            signature.check.clone(),
            both(|size| size.faults),
            both(|size| size.operations),
            both(|size| size.nodes),
            format!("{} → {}", change.before.span.rough(), change.after.span.rough()),
            format!("{runs}{}", if *ended == EndReason::Minimal { "" } else { " +" }),
            cpu,
            kinds.join(" "),
        ]
    }
}

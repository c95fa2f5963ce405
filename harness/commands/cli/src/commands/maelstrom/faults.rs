//! The faults for `--nemesis`. Their times are fixed, their shapes take turns, and each seed draws their nodes.
//!
//! ```text
//! partition   ────████████────────████████────────
//! pause, kill ────────ppppkkkk────────ppppkkkk────
//! ```

use stormglass_core::time::Duration;

use super::options::{Nemesis, Options};
use crate::exit::UsageError;

/// Maelstrom's default for `--nemesis-interval`.
const INTERVAL: Duration = Duration::from_secs(10);
const PERIODS_MAX: usize = 1000;

/// The shapes of partitions, and the targets of other faults. Each has the number of nodes that it needs.
const SHAPES: [(u32, &str); 3] =
    [(5, "partition.side = \"minority\""), (2, "isolate.target = \"one\""), (4, "ring = {}")];
const TARGETS: [(u32, &str); 4] = [(1, "one"), (2, "all"), (5, "minority"), (3, "majority")];

/// A table `[[fault]]` for each fault.
pub(super) fn tables(options: &Options, warm_up: Duration) -> Result<Vec<String>, UsageError> {
    let (limit, interval) = (options.time_limit, options.nemesis_interval.unwrap_or(INTERVAL));
    let (mut first, mut tables) = (warm_up.max(interval.min(limit) / 2), Vec::new());
    if options.nemesis.contains(&Nemesis::Partition) {
        for ((at, lasts), shape) in
            periods(first, interval, limit)?.into_iter().zip(in_turn(&SHAPES, options))
        {
            tables.push(table(at, lasts, shape));
        }
        // The other faults then happen both during a partition and after it.
        first += interval.min(limit - first) / 2;
    }
    // A node that is down cannot be paused, so these two share each period.
    let mut kinds = vec![Nemesis::Pause, Nemesis::Kill];
    kinds.retain(|kind| options.nemesis.contains(kind));
    for (&kind, index) in kinds.iter().zip(0..) {
        for ((at, lasts), target) in
            periods(first, interval, limit)?.into_iter().zip(in_turn(&TARGETS, options))
        {
            let inject = match kind {
                // Only the process dies, so its files keep what was not synced.
                Nemesis::Kill => format!("crash = {{ target = \"{target}\", unsynced = \"nothing\" }}"),
                _ => format!("pause.target = \"{target}\""),
            };
            let lasts = lasts / kinds.len() as u64;
            tables.push(table(at + lasts * index, lasts, &inject));
        }
    }
    Ok(tables)
}

/// The beginning and the length of each period with faults. An equally long period without them follows it.
fn periods(
    first: Duration,
    interval: Duration,
    limit: Duration,
) -> Result<Vec<(Duration, Duration)>, UsageError> {
    let times = (0..).map(|index| first + interval * (2 * index)).take_while(|&at| at < limit);
    let periods: Vec<_> = times.take(PERIODS_MAX + 1).map(|at| (at, interval.min(limit - at))).collect();
    if periods.len() > PERIODS_MAX {
        return Err(UsageError::new(format!(
            "a run has at most {PERIODS_MAX} faults of each kind; raise `--nemesis-interval`"
        )));
    }
    Ok(periods)
}

/// Repeats the choices for which there are enough nodes.
fn in_turn(choices: &[(u32, &'static str)], options: &Options) -> impl Iterator<Item = &'static str> {
    choices.iter().filter(|&&(nodes, _)| nodes <= options.node_count()).map(|&(_, choice)| choice).cycle()
}

fn table(at: Duration, lasts: Duration, inject: &str) -> String {
    format!("[[fault]]\nat = \"{at}\"\nlasts = \"{lasts}\"\ninject.{inject}")
}

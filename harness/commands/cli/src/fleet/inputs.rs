//! The programs and files that a sweep of real programs reads. A seed means the same only while they stay the same.
//!
//! They are those that the scenario names, and those that its first seed opens. Each task runs that seed again, and compares them.

use std::collections::BTreeMap;

use stormglass_core::random::Seed;
use stormglass_explore::Case;
use stormglass_files::programs::inputs::files_of;

use crate::fleet::FleetError;
use crate::fleet::manifest::SweepRequest;

/// An error names at most this many files.
const NAMED: usize = 5;

/// The size and checksum of each file, by its path on the nodes.
pub(crate) type Inputs = BTreeMap<String, String>;

/// Empty for a system that reads no real files.
pub(crate) fn of(case: &Case, request: &SweepRequest) -> Inputs {
    // A seed whose plan cannot be drawn is reported by the task that contains it.
    let plan = case.is_costly().then(|| case.file(Seed(request.seeds.start)).ok()).flatten();
    plan.as_deref().map(files_of).unwrap_or_default()
}

/// Returns an error if the inputs differ from those with which the sweep began.
pub(crate) fn check(began: &Inputs, case: &Case, request: &SweepRequest) -> Result<(), FleetError> {
    let now = if began.is_empty() { Inputs::new() } else { of(case, request) };
    let changed = began.iter().filter_map(|(path, then)| {
        let now = now.get(path).filter(|&now| now != then)?;
        Some(format!("{path} had {then}, and now has {now}"))
    });
    let gone =
        began.keys().filter(|&path| !now.contains_key(path)).map(|it| format!("{it} is no longer read"));
    let new = now.keys().filter(|&path| !began.contains_key(path)).map(|it| format!("{it} is new"));
    let mut differences: Vec<String> = changed.chain(gone).chain(new).collect();
    if differences.is_empty() {
        return Ok(());
    }
    if differences.len() > NAMED {
        let more = differences.split_off(NAMED).len();
        differences.push(format!("and {more} more"));
    }
    Err(FleetError::new(format!(
        "the sweep of {} began with other programs or files, so the same seeds would be other runs:\n  {}\nRestore them, or begin a new \
         sweep in another folder",
        request.scenario.name,
        differences.join("\n  ")
    )))
}

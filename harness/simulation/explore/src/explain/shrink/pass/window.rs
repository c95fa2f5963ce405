//! Keeps only the last moments before the violation.
//!
//! If every message of a system depends on all earlier ones, removing one early operation changes all later random
//! choices. It is more successful to remove all early operations at once, and to try several seeds.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::Plan;

use super::gaps::earlier;
use crate::explain::shrink::search::Search;

/// The length of the window before the violation, in milliseconds.
const WINDOWS: [u64; 6] = [250, 500, 1_000, 2_000, 4_000, 8_000];
/// How long the system runs before the window begins.
const LEADS: [Duration; 2] = [Duration::from_millis(400), Duration::from_secs(1)];

/// Keeps the smallest window before the violation that still fails.
pub(in crate::explain::shrink) fn window(search: &mut Search<'_>) {
    // The measured availability depends on the length of the run.
    if search.finding.signature.check == "availability" {
        return;
    }
    let best = search.best.clone();
    let at = search.finding.at.unwrap_or(best.timeline.end);
    let windows = WINDOWS.into_iter().map(Duration::from_millis);
    let worth = windows.flat_map(|window| LEADS.map(|lead| (window, lead)));
    // A window that contains nearly the whole run is not worth trying.
    let worth = worth.filter(|&(window, lead)| at.since(Time::ZERO) > (window + lead) * 3 / 2);
    search.first(worth.map(|(window, lead)| within(&best, Time::ZERO + lead, at, window)));
}

/// Removes everything planned before the window, and moves the window forward so that it begins at `lead`.
fn within(plan: &Plan, lead: Time, at: Time, window: Duration) -> Plan {
    let from = Time::ZERO + at.since(Time::ZERO).saturating_sub(window);
    let mut plan = plan.clone();
    plan.operations.retain(|operation| operation.at >= from);
    plan.faults.retain(|fault| fault.until >= from);
    earlier(&plan, lead, from.since(lead))
}

//! Warnings about names that are valid, but do not do what their author means.

use std::ops::Range;

use stormglass_core::random::Seed;
use stormglass_core::system::Role;
use stormglass_plan::fault::{Fault, Hold, Release};
use stormglass_plan::problem::nearest;
use stormglass_subject::CheckInfo;

use crate::case::Case;
use crate::minimized::PANIC;
use crate::panics::catch_panic;
use crate::sweep::{ABORT, HANG};

/// The names of verdicts that any run can have.
const RESERVED: [&str; 5] = [PANIC, ABORT, HANG, "limits", "determinism"];
/// How many seeds are searched for a point.
const SEEDS: usize = 5;

/// A warning for each check of a system whose violations cannot be told from those of the harness.
pub(crate) fn reserved_checks(checks: &[CheckInfo]) -> impl Iterator<Item = String> {
    checks.iter().filter(|check| RESERVED.contains(&check.name)).map(|CheckInfo { name, .. }| {
        format!("the system has a check `{name}`, and so has every run; rename it, and declare the former name in its `Migrations`")
    })
}

/// A warning if a fault holds messages until the next leader, and the system declares roles but no leader.
pub(crate) fn missing_leader<'f>(
    roles: &[Role],
    mut faults: impl Iterator<Item = &'f Fault>,
) -> Option<String> {
    let waits = faults.any(|fault| matches!(fault, Fault::Hold(Hold { until: Release::Leader, .. })));
    let warning = "`until = \"leader\"` has no effect, because the system has no leader";
    (waits && !roles.is_empty() && !roles.contains(&Role::LEADER)).then(|| warning.to_owned())
}

/// A warning for each of the `faults` that holds messages until a point that no host passes in the first few `seeds`. Systems do not
/// declare their points, so only a run can show them. Only runs on the kernel are searched.
#[must_use]
pub fn unreached_points<'f>(
    case: &dyn Case,
    faults: impl IntoIterator<Item = &'f Fault>,
    seeds: Range<u64>,
) -> Vec<String> {
    let awaited = faults.into_iter().filter_map(|fault| match fault {
        Fault::Hold(Hold { until: Release::Point(point), .. }) => Some(point.as_str()),
        _ => None,
    });
    let (mut awaited, mut passed, mut runs) = (Vec::from_iter(awaited), Vec::new(), 0);
    for seed in seeds.take(SEEDS) {
        if awaited.is_empty() {
            break;
        }
        // The run itself reports an error or a panic.
        let Ok(Some(points)) = catch_panic(|| points(case, Seed(seed))) else { return Vec::new() };
        passed.extend(points);
        awaited.retain(|point| !passed.contains(point));
        runs += 1;
    }
    passed.sort_unstable();
    passed.dedup();
    let warning = |point: &str| {
        let help = match nearest(point, &passed) {
            Some(other) => format!("did you mean `{other}`?"),
            None if passed.is_empty() => "hosts pass no point at all".to_owned(),
            None => format!("hosts pass `{}`", passed.join("`, `")),
        };
        let runs = if runs == 1 { "the first run".to_owned() } else { format!("the first {runs} runs") };
        format!(
            "no host passes the point `{point}` in {runs}, so only the end of the fault releases held messages; {help}"
        )
    };
    awaited.into_iter().map(warning).collect()
}

fn points(case: &dyn Case, seed: Seed) -> Option<Vec<&'static str>> {
    let (plan, mut simulation) = case.start(seed).ok()?;
    simulation.start_trace();
    while simulation.step(plan.timeline.end) {
        simulation.take_records();
    }
    Some(simulation.points().to_vec())
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::Ratio;
    use stormglass_plan::fault::Target;

    use super::*;

    #[test]
    fn a_check_with_the_name_of_a_general_verdict_gets_a_warning() {
        let checks = ["panic-mode", "panic"].map(|name| CheckInfo { name, about: "" });
        let warnings: Vec<String> = reserved_checks(&checks).collect();
        assert!(matches!(&warnings[..], [only] if only.contains("a check `panic`")), "{warnings:?}");
    }

    #[test]
    fn waiting_for_a_leader_needs_that_role() {
        let hold = [Fault::Hold(Hold {
            rate: Ratio::from_ppm(1),
            until: Release::Leader,
            from: Target::All,
            to: Target::All,
        })];
        let warns = |roles: &[Role]| missing_leader(roles, hold.iter()).is_some();
        assert_eq!([warns(&[Role::MEMBER]), warns(&[Role::LEADER]), warns(&[])], [true, false, false]);
    }
}

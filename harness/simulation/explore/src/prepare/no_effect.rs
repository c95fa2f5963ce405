//! Warnings about names that are valid, but do not do what their author means.

use stormglass_core::system::Role;
use stormglass_plan::fault::{Fault, Hold, Release};
use stormglass_subject::CheckInfo;

use crate::names::{ABORT, HANG, PANIC};

/// The names of verdicts that any run can have.
const RESERVED: [&str; 5] = [PANIC, ABORT, HANG, "limits", "determinism"];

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
    let waits =
        faults.any(|fault| matches!(fault.unlimited(), Fault::Hold(Hold { until: Release::Leader, .. })));
    let warning = "`until = \"leader\"` has no effect, because the system has no leader";
    (waits && !roles.is_empty() && !roles.contains(&Role::LEADER)).then(|| warning.to_owned())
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

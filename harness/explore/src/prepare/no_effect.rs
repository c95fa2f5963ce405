//! Warnings about names that are valid, but do not do what their author means.

use stormglass_core::facts::Facts;
use stormglass_core::system::Role;
use stormglass_core::time::Duration;
use stormglass_plan::fault::{Fault, Hold, OpenFault, Release};
use stormglass_plan::scenario::OpenScenario;
use stormglass_plan::workload::{Kv, Workload};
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
    let waits = faults.any(|fault| {
        matches!(fault.open().unlimited(), OpenFault::Hold(Hold { until: Release::Leader, .. }))
    });
    let warning = "`until = \"leader\"` has no effect, because the system has no leader";
    (waits && !roles.is_empty() && !roles.contains(&Role::LEADER)).then(|| warning.to_owned())
}

/// A warning for a scenario that must pass, and whose workload or outage is too weak to fail.
pub(crate) fn too_weak(scenario: &OpenScenario, facts: Facts) -> impl Iterator<Item = String> {
    [one_sided_mix(scenario, facts).or_else(|| few_keys(scenario, facts)), short_outage(scenario)]
        .into_iter()
        .flatten()
        .filter(|_| scenario.expect.is_ok())
}

/// Systems in Rust have monitors, which see lost writes without a read.
fn one_sided_mix(scenario: &OpenScenario, facts: Facts) -> Option<String> {
    let Some(Workload::Kv(Kv { mix, .. })) = &scenario.workload else { return None };
    let bounds_losses =
        scenario.availability.as_ref().is_some_and(|it| it.rpo.is_some() || it.lost_writes.is_some());
    let why = match (mix.read, mix.write, mix.cas) {
        (_, 0, 0) => "has no writes, so the faults can lose no data",
        (_, 0, _) => "has no writes, and a compare-and-swap creates no key, so the faults can lose no data",
        (0, _, 0) if facts.has_operating_system && !bounds_losses => {
            "has no reads, so a lost write goes unnoticed once its key is written again"
        }
        _ => return None,
    };
    Some(format!("`workload.kv.mix` {why}"))
}

/// If the first operation of each key after a loss is a write, no client sees the loss.
fn few_keys(scenario: &OpenScenario, facts: Facts) -> Option<String> {
    const TOLERATED_PERCENT: f64 = 5.0;
    let Some(Workload::Kv(Kv { mix, keys, .. })) = &scenario.workload else { return None };
    let [read, write, cas] = [mix.read, mix.write, mix.cas].map(f64::from);
    let chances = f64::from(keys.max) * scenario.seeds as f64;
    let percent = 100.0 * (write / (read + write + cas)).powf(chances);
    let is_drill = scenario.nemesis.is_none() && !scenario.faults.is_empty();
    (facts.has_operating_system && is_drill && read + cas > 0.0 && percent > TOLERATED_PERCENT).then(|| {
        format!(
            "new writes would hide even the loss of all data with a chance of {percent:.0}%; use more `workload.kv.keys` or more `seeds`"
        )
    })
}

/// A system that promises a recovery time calls that setting `rto`.
fn short_outage(scenario: &OpenScenario) -> Option<String> {
    let promised = || scenario.params.get("rto")?.as_str()?.parse::<Duration>().ok();
    let rto = scenario.availability.as_ref().and_then(|bounds| bounds.rto).or_else(promised)?;
    let [only] = &scenario.faults[..] else { return None };
    let is_alone = scenario.nemesis.is_none() && scenario.outages.is_none() && only.repeat.is_none();
    let lasts = only
        .lasts
        .filter(|&lasts| is_alone && lasts < rto && matches!(only.inject, OpenFault::RegionOutage(_)))?;
    Some(format!("the region returns after {lasts}, so the `rto` of {rto} can be kept without a failover"))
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

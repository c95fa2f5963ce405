//! What a scenario says about its runs that their plans do not.

use stormglass_core::facts::Facts;
use stormglass_core::finding::{Note, Sign};
use stormglass_core::time::Duration;
use stormglass_plan::fault::Fault;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::{Kv, Workload};

/// A saved plan has the default.
#[derive(Clone, Default)]
pub(crate) struct Written {
    /// The indexes of the written faults that have no `lasts`.
    pub(crate) endless_faults: Vec<u64>,
    /// Whether the workload is known to use all its kinds of operations until the end.
    pub(crate) has_steady_workload: bool,
    /// The settings that the scenario or one of its modes has.
    pub(crate) settings: Vec<String>,
    /// What no run can show, for example because the workload is too weak to fail.
    pub(crate) notes: Vec<Note>,
    /// Whether the user has written a Compose file.
    pub(crate) is_compose: bool,
}

impl Written {
    pub(crate) fn of(scenario: &Scenario, facts: Facts) -> Written {
        let endless = (0..).zip(&scenario.faults).filter(|(_, fault)| fault.lasts.is_none());
        let mix = one_sided_mix(scenario, facts).map(|text| Sign::WeakScenario.note("workload.kv.mix", text));
        let notes =
            mix.into_iter().chain(short_outage(scenario).map(|text| Sign::WeakFault.note("rto", text)));
        let modes = scenario.modes.values().flat_map(|modes| modes.values());
        Written {
            endless_faults: endless.map(|(index, _)| index).collect(),
            settings: scenario
                .params
                .keys()
                .chain(modes.flat_map(|mode| mode.params.keys()))
                .cloned()
                .collect(),
            has_steady_workload: facts.has_operating_system
                || !matches!(scenario.workload, Some(Workload::Custom(_) | Workload::Requests(_))),
            notes: notes.filter(|_| scenario.expect.is_ok()).collect(),
            is_compose: false,
        }
    }
}

/// Systems in Rust have monitors, which see lost writes without a read.
fn one_sided_mix(scenario: &Scenario, facts: Facts) -> Option<String> {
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

/// A system that promises a recovery time calls that setting `rto`.
fn short_outage(scenario: &Scenario) -> Option<String> {
    let promised = || scenario.params.get("rto")?.as_str()?.parse::<Duration>().ok();
    let rto = scenario.availability.as_ref().and_then(|bounds| bounds.rto).or_else(promised)?;
    let [only] = &scenario.faults[..] else { return None };
    let is_alone = scenario.nemesis.is_none() && scenario.outages.is_none() && only.repeat.is_none();
    let lasts = only
        .lasts
        .filter(|&lasts| is_alone && lasts < rto && matches!(only.inject, Fault::RegionOutage(_)))?;
    Some(format!("the region returns after {lasts}, so the `rto` of {rto} can be kept without a failover"))
}

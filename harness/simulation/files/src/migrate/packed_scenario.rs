//! Scenarios in the folders of fleets and hunts up to b1654621. They have some of their keys in the table `params.stormglass`.

use std::collections::BTreeMap;
use std::mem::take;

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;
use stormglass_plan::alerts::{ExpectedAlert, Resolution};
use stormglass_plan::change::Changes;
use stormglass_plan::configure::{settings, to_table};
use stormglass_plan::hazard::Hazard;
use stormglass_plan::kind::Kind;
use stormglass_plan::modes::Mode;
use stormglass_plan::nemesis::Shape;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{KnownFailure, Scenario};
use stormglass_plan::script::Script;
use stormglass_plan::trigger::Trigger;

const KEY: &str = "stormglass";
/// Lists of kinds have only the kinds up to this one in their usual place.
const LAST_LISTED: Kind = Kind::StaleClient;

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case", deny_unknown_fields)]
struct Packed {
    modes: BTreeMap<String, BTreeMap<String, Mode>>,
    /// By the indexes of their faults.
    triggers: BTreeMap<String, Trigger>,
    changes: Changes,
    script: Option<Script>,
    /// These two have one list each, under their own name.
    known: BTreeMap<String, Vec<KnownFailure>>,
    promises: BTreeMap<String, Vec<Hazard>>,
    nemesis: Storms,
    alerts: Exceptions,
    newer_kinds: NewerKinds,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case", deny_unknown_fields)]
struct Storms {
    shapes: Option<Vec<Shape>>,
    timers: Option<Vec<Duration>>,
    keep_rate: Option<bool>,
    shares_boots: Option<bool>,
    tries: Option<u16>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Exceptions {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    resolves: Vec<Resolution>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    quiet: Vec<String>,
}

/// The items of lists that name a kind after [`LAST_LISTED`], each with its index.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct NewerKinds {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    faults: Vec<(usize, Kind)>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    except: Vec<(usize, Kind)>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    fires: Vec<(usize, ExpectedAlert)>,
}

/// Moves the keys in `params.stormglass` to their fields.
pub(crate) fn unpack(scenario: &mut Scenario) -> Result<(), Problem> {
    let Some(table) = scenario.params.remove(KEY) else { return Ok(()) };
    let path = format!("params.{KEY}");
    let Some(table) = table.as_table() else {
        return Err(
            Problem::new(path, format!("the name `{KEY}` is reserved")).expected("a setting of the system")
        );
    };
    let Packed { modes, mut triggers, changes, script, known, promises, nemesis, alerts, newer_kinds } =
        settings(&path, table)?;
    scenario.modes.extend(modes);
    for (index, fault) in scenario.faults.iter_mut().enumerate() {
        fault.after = fault.after.take().or(triggers.remove(&index.to_string()));
    }
    scenario.changes.steps.extend(changes.steps);
    scenario.changes.versions.extend(changes.versions);
    scenario.script = scenario.script.take().or(script);
    scenario.known.extend(known.into_values().flatten());
    scenario.promises.extend(promises.into_values().flatten());
    if let Some(it) = &mut scenario.nemesis {
        if table.contains_key("nemesis") {
            Storms {
                shapes: it.shapes,
                timers: it.timers,
                keep_rate: it.keep_rate,
                shares_boots: it.shares_boots,
                tries: it.tries,
            } = nemesis;
        }
        insert(&mut it.except, newer_kinds.except);
        if let Some(faults) = &mut it.faults {
            insert(faults, newer_kinds.faults);
        }
    }
    if let Some(it) = &mut scenario.alerts {
        it.resolves.extend(alerts.resolves);
        it.quiet.extend(alerts.quiet);
        insert(&mut it.fires, newer_kinds.fires);
    }
    Ok(())
}

/// The scenario as those releases wrote it. Their hunts know their scenario by the checksum of that text.
#[must_use]
pub fn packed(mut scenario: Scenario) -> Scenario {
    let triggers = scenario
        .faults
        .iter_mut()
        .enumerate()
        .filter_map(|(index, it)| Some((index.to_string(), it.after.take()?)));
    let mut packed = Packed {
        modes: take(&mut scenario.modes),
        triggers: triggers.collect(),
        changes: take(&mut scenario.changes),
        script: scenario.script.take(),
        known: named("known", take(&mut scenario.known)),
        promises: named("promises", take(&mut scenario.promises)),
        ..Packed::default()
    };
    if let Some(it) = &mut scenario.nemesis {
        packed.nemesis = Storms {
            shapes: it.shapes.take(),
            timers: it.timers.take(),
            keep_rate: it.keep_rate.take(),
            shares_boots: it.shares_boots.take(),
            tries: it.tries.take(),
        };
        packed.newer_kinds.faults =
            it.faults.as_mut().map(|kinds| take_newer(kinds, |kind| *kind)).unwrap_or_default();
        packed.newer_kinds.except = take_newer(&mut it.except, |kind| *kind);
    }
    if let Some(it) = &mut scenario.alerts {
        packed.alerts = Exceptions { resolves: take(&mut it.resolves), quiet: take(&mut it.quiet) };
        packed.newer_kinds.fires = take_newer(&mut it.fires, |alert| alert.during);
    }
    let mut table = to_table(&packed);
    table.retain(|_, it| it.as_table().is_some_and(|it| !it.is_empty()));
    scenario.params.extend((!table.is_empty()).then(|| (KEY.to_owned(), table.into())));
    scenario
}

fn named<T>(name: &str, items: Vec<T>) -> BTreeMap<String, Vec<T>> {
    BTreeMap::from_iter((!items.is_empty()).then(|| (name.to_owned(), items)))
}

fn take_newer<T>(items: &mut Vec<T>, kind: fn(&T) -> Kind) -> Vec<(usize, T)> {
    let (newer, listed): (Vec<_>, _) =
        items.drain(..).enumerate().partition(|(_, item)| kind(item) > LAST_LISTED);
    items.extend(listed.into_iter().map(|(_, item)| item));
    newer
}

fn insert<T>(items: &mut Vec<T>, newer: Vec<(usize, T)>) {
    newer.into_iter().for_each(|(index, item)| items.insert(index.min(items.len()), item));
}

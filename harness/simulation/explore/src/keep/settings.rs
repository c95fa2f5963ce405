//! Lets a kept failure follow the settings of its scenario.
//!
//! The file has a checksum of each setting that the scenario had when the failure was kept. Only those that have changed since then replace the
//! values of the plan, so what its seed had drawn stays.

use std::collections::BTreeMap;

use stormglass_core::random::mix;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::secrets;
use toml::{Table, Value};

/// The written faults. They do not replace those of the plan.
pub(super) const FAULTS: &str = "fault";
/// These keys of real programs change no run: the list of secret variables, and the sentences of a rehearsal in an older file.
const NO_SETTINGS: [&str; 3] = ["variables.secrets", "set-up.stack.gaps", "set-up.stack.guesses"];

/// The checksums, in tables that are nested like the settings.
pub(super) fn checksums(scenario: &Scenario) -> Table {
    settings(scenario).iter().map(|(key, value)| (key.clone(), checksum(value))).collect()
}

/// Applies to the plan what has changed in the scenario since it had the checksums `then`. Returns the paths of these settings.
pub(super) fn follow(plan: &mut Plan, scenario: &Scenario, then: &Table) -> Vec<String> {
    let (now, mut paths) = (settings(scenario), Vec::new());
    let (modes_then, modes_now) = (table(then, "modes"), table(&now, "modes"));
    for mode in modes_then.keys().filter(|mode| modes_now.contains_key(*mode)) {
        let then = table(&modes_then, mode);
        if !then.is_empty() && has_all(&plan.params, &then) {
            merge(&mut plan.params, &then, &table(&modes_now, mode), "", &mut paths);
        }
    }
    let (params_then, mut params_now) = (table(then, "params"), table(&now, "params"));
    keep_requests(&plan.params, &params_then, &mut params_now);
    merge(&mut plan.params, &params_then, &params_now, "", &mut paths);
    paths.retain(|path| !NO_SETTINGS.contains(&&path[..]));
    let mut has_changed = |key: &str| {
        let has_changed = now.get(key).map(checksum).as_ref() != then.get(key);
        paths.extend(has_changed.then(|| key.to_owned()));
        has_changed
    };
    if has_changed("availability") {
        plan.availability.clone_from(&scenario.availability);
    }
    has_changed(FAULTS);
    if has_changed("budget") {
        plan.budget = scenario.budget;
    }
    if has_changed("versions") {
        plan.changes.versions.extend(scenario.changes.versions.clone());
    }
    if let Some(bytes) = scenario.disk.atomic_write.filter(|_| has_changed("atomic-write")) {
        plan.disk.atomic_write = bytes;
        plan.boot.iter_mut().for_each(|boot| boot.disk.atomic_write = bytes);
    }
    paths
}

/// A stack keeps the requests and the answers of its own rehearsal, unless other requests are written. A new rehearsal would take any refusal for the usual answer.
fn keep_requests(own: &Table, then: &Table, now: &mut Table) {
    let (written_then, written_now) = (table(then, "stack"), table(now, "stack"));
    let is_same = |key: &str| written_now.get(key).map(checksum).as_ref() == written_then.get(key);
    let requests = table(&table(own, "set-up"), "stack").remove("requests");
    let rehearsed = now.get_mut("set-up").and_then(|it| it.get_mut("stack")?.as_table_mut());
    if let Some((rehearsed, requests)) =
        rehearsed.zip(requests).filter(|_| is_same("requests") && is_same("entries"))
    {
        rehearsed.insert("requests".to_owned(), requests);
    }
}

fn settings(scenario: &Scenario) -> Table {
    let mut modes = BTreeMap::new();
    for (group, all) in &scenario.modes {
        let with_settings = all.iter().filter(|(_, mode)| !mode.params.is_empty());
        modes.extend(with_settings.map(|(name, mode)| (format!("{group}/{name}"), mode.params.clone())));
    }
    let all = [
        ("params", Some(scenario.params.clone().into())),
        ("modes", Some(modes.into())),
        ("availability", Value::try_from(&scenario.availability).ok()),
        ("budget", (!scenario.budget.is_declared()).then_some(true.into())),
        ("versions", Value::try_from(&scenario.changes.versions).ok()),
        (FAULTS, Value::try_from(&scenario.faults).ok().filter(|_| !scenario.faults.is_empty())),
        ("atomic-write", scenario.disk.atomic_write.map(Value::from)),
    ];
    let is_set = |value: &Value| !value.as_table().is_some_and(Table::is_empty);
    all.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value.filter(is_set)?))).collect()
}

fn checksum(value: &Value) -> Value {
    if let Value::Table(table) = value {
        return Value::Table(table.iter().map(|(key, value)| (key.clone(), checksum(value))).collect());
    }
    let text = match value {
        // A short secret could be guessed from its checksum.
        Value::String(text) => secrets::masked(text).replace("\r\n", "\n"),
        Value::Array(items) => items.iter().map(|item| checksum(item).to_string()).collect(),
        other => other.to_string(),
    };
    format!("{:08x}", text.bytes().fold(0, |sum, byte| mix(sum, byte.into())) >> 32).into()
}

fn table(outer: &Table, key: &str) -> Table {
    outer.get(key).and_then(Value::as_table).cloned().unwrap_or_default()
}

/// Whether the settings have all the values with these checksums.
fn has_all(settings: &Table, checksums: &Table) -> bool {
    checksums.iter().all(|(key, then)| match (settings.get(key), then) {
        (Some(Value::Table(inner)), Value::Table(then)) => has_all(inner, then),
        (value, _) => value.map(checksum).as_ref() == Some(then),
    })
}

fn merge(own: &mut Table, then: &Table, now: &Table, prefix: &str, paths: &mut Vec<String>) {
    for key in now.keys().chain(then.keys().filter(|key| !now.contains_key(*key))) {
        let (path, value) = (format!("{prefix}{key}"), now.get(key));
        match (own.get_mut(key), value) {
            (old, _) if value.map(checksum).as_ref() == then.get(key) || old.as_deref() == value => {}
            (Some(Value::Table(own)), Some(Value::Table(now))) => {
                merge(own, &table(then, key), now, &format!("{path}."), paths);
            }
            _ => {
                own.remove(key);
                own.extend(value.map(|value| (key.clone(), value.clone())));
                paths.push(path);
            }
        }
    }
}

//! The parts of a scenario that depend on the type of the system: `[params]`, `bug`, and the roles that faults target.

use std::collections::BTreeMap;

#[cfg(feature = "schema")]
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::de::DeserializeOwned;
use stormglass_core::bug::Bug;
use stormglass_core::system::{Role, System};

use crate::change::Version;
use crate::fault::{Fault, Target};
use crate::plan::Plan;
use crate::problem::Problem;
use crate::scenario::Scenario;
use crate::value_reader::read_value;

/// What a system is created from. A scenario and a plan both have it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Configuration<'c> {
    /// The settings of the system.
    pub params: &'c toml::Table,
    /// The planted bug.
    pub bug: Option<&'c str>,
    /// The other versions in which nodes can restart, by name.
    pub versions: &'c BTreeMap<String, Version>,
}

impl Scenario {
    /// What its system is created from.
    #[must_use]
    pub fn configuration(&self) -> Configuration<'_> {
        Configuration { params: &self.params, bug: self.bug.as_deref(), versions: &self.changes.versions }
    }
}

impl Plan {
    /// What its system is created from.
    #[must_use]
    pub fn configuration(&self) -> Configuration<'_> {
        Configuration { params: &self.params, bug: self.bug.as_deref(), versions: &self.changes.versions }
    }
}

/// The types and doc comments of the settings of a system.
#[derive(Clone, Copy, Debug)]
pub struct SettingsSchema(#[cfg(feature = "schema")] fn(&mut SchemaGenerator) -> Schema);

#[cfg(feature = "schema")]
impl SettingsSchema {
    /// The schema of the type as which `[params]` is read.
    #[must_use]
    pub fn of<T: JsonSchema>() -> SettingsSchema {
        SettingsSchema(SchemaGenerator::subschema_for::<T>)
    }

    /// Generates the schema. It may refer to definitions, which are added to the generator.
    pub fn generate(self, generator: &mut SchemaGenerator) -> Schema {
        self.0(generator)
    }
}

/// Creates the system with the settings and the planted bug of a scenario or plan.
///
/// # Errors
/// If a setting is unknown or invalid, or the system does not have the bug. The problem has the place in the
/// scenario.
pub fn configure<S: System + DeserializeOwned>(
    params: &toml::Table,
    bug: Option<&str>,
) -> Result<S, Problem> {
    let mut system: S = settings("params", params)?;
    if let Some(bug) = bug
        && !system.plant(bug)
    {
        return Err(unknown_bug(S::NAME, bug, S::bugs()));
    }
    Ok(system)
}

fn unknown_bug(system: &str, bug: &str, known: &[Bug]) -> Problem {
    Problem::unknown("bug", &format!("{system} bug"), bug, &Vec::from_iter(known.iter().map(|bug| bug.name)))
}

/// Checks that the system has the roles that the faults target. `path` returns the path of a fault from its index.
///
/// # Errors
/// The first role that the system does not have.
pub fn known_roles<'f>(
    system: &str,
    roles: &[Role],
    faults: impl Iterator<Item = &'f Fault>,
    path: impl Fn(usize) -> String,
) -> Result<(), Problem> {
    let roles: Vec<&str> = roles.iter().map(|role| role.0).collect();
    for (index, fault) in faults.enumerate() {
        for (field, target) in fault.fields() {
            let path = || format!("{}.{}.{field}", path(index), fault.name());
            match &target {
                Target::Role(name) if roles.is_empty() => {
                    let what = format!("{system} declares no roles, so `{name}` matches no node");
                    let help = "a system declares its roles in `System::roles`";
                    return Err(Problem::new(format!("{}.role", path()), what).help(help));
                }
                Target::Role(name) if !roles.contains(&&name[..]) => {
                    let what = format!("{system} role");
                    return Err(Problem::unknown(format!("{}.role", path()), &what, name, &roles));
                }
                target if target.needs_leader() && !roles.is_empty() && !roles.contains(&Role::LEADER.0) => {
                    let what = format!("{system} has no leader, so `{target}` matches no node");
                    let has: Vec<String> =
                        roles.iter().map(|role| format!("{{ role = \"{role}\" }}")).collect();
                    let expected = format!("a target such as {}", has.join(" or "));
                    return Err(Problem::new(path(), what).expected(expected));
                }
                _ => {}
            }
        }
    }
    Ok(())
}

/// Reads settings from the table at `path` of a scenario.
///
/// # Errors
/// The first setting that is unknown or invalid.
pub fn settings<T: DeserializeOwned>(path: &str, table: &toml::Table) -> Result<T, Problem> {
    let mut settings = None;
    read_table(path, table, &mut |value| read_value(path, value).map(|read| settings = Some(read)))?;
    Ok(settings.expect("the table has been read"))
}

/// The part of [`settings`] that is compiled only once.
fn read_table(
    path: &str,
    table: &toml::Table,
    read: &mut dyn FnMut(&toml::Value) -> Result<(), Problem>,
) -> Result<(), Problem> {
    read(&toml::Value::Table(table.clone())).map_err(|problem| {
        // The scenario sets nothing, so the author of the system probably forgot the default.
        match table.is_empty() && problem.message.ends_with("is missing") {
            true => problem
                .help(format!("set it in [{path}], or give the setting a default with `#[serde(default)]`")),
            false => problem,
        }
    })
}

/// Settings as `[params]` contains them. Empty if they do not form a table: then `[params]` cannot set any.
#[must_use]
pub fn to_table(settings: &dyn erased_serde::Serialize) -> toml::Table {
    match to_value(settings) {
        Some(toml::Value::Table(table)) => table,
        _ => toml::Table::new(),
    }
}

/// Without types, so that each of them is compiled for one serializer only.
pub(crate) fn to_value(value: &dyn erased_serde::Serialize) -> Option<toml::Value> {
    toml::Value::try_from(value).ok()
}

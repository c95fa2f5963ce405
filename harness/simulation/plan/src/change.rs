//! What an operator does during a run of a system in Rust: the tables `[[change]]` and `[versions.NAME]`.
//!
//! The system `programs` has the same tables among its own settings.
//!
//! All turns of a change must begin by the end of the chaos phase. Nodes take their turns in the order of their numbers.
//!
//! `docs/reference/changes.md` has the rules.

mod check;
mod stages;

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Time};
use toml::Table;

use crate::modes::merge;
use crate::problem::Problem;
use crate::value_reader::read_value;

pub use stages::{Addressees, Nodes};

/// The version that has the settings of `[params]`.
pub const DEFAULT_VERSION: &str = "default";
/// The version whose settings a storm has drawn.
#[doc(hidden)]
pub const DRAWN_VERSION: &str = "drawn";
/// The check that all changes of a run have finished.
pub const CHECK: &str = "changes-finish";

/// The changes of a scenario or plan.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Changes {
    /// The steps of the operator.
    #[serde(rename = "change", skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<Change>,
    /// The versions in which nodes can restart, by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub versions: BTreeMap<String, Version>,
}

/// One step of an operator, with either `run` or `restart`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Change {
    /// The time of the run at which it begins.
    pub at: Time,
    /// A node such as `n2`, or a group. With `run`, also a role that nodes have at that time. For systems in Rust, also `all`, a region,
    /// or a zone such as `east/a`.
    pub on: String,
    /// The nodes take turns, with this time between them. Default: all begin together.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub every: Option<Duration>,
    /// A command with its arguments. A system in Rust defines its own. For `programs`, it runs beside the program of the node, and must
    /// exit with status 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run: Option<Vec<String>>,
    /// The nodes restart in this version: a name in `versions`, or `default` for their original settings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restart: Option<String>,
    /// For systems in Rust, with `every`: how many nodes each of the first turns has. The last turn has all others, so `[1]` is a
    /// canary. Default: one node in each turn.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stages: Option<Vec<u32>>,
    /// For systems in Rust, with `restart` and `every`: if a turn exceeds one of these limits, all nodes return to their previous version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rollback: Option<Rollback>,
}

/// Limits for one turn of a rollout, and for the requests that end during it. A turn without a successful request exceeds them too.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Rollback {
    /// The largest share of requests that may fail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub errors: Option<Ratio>,
    /// The longest time that 99 % of the requests may take from when they were sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub p99: Option<Duration>,
    /// The largest value that each of these series may have on a node that has the new version, by `name` or `name{label="value"}`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub metrics: BTreeMap<String, f64>,
}

/// Another version of a system in Rust. What it leaves out is as in the scenario.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Version {
    /// The settings that differ from `[params]`.
    #[serde(skip_serializing_if = "Table::is_empty")]
    #[cfg_attr(feature = "schema", schemars(with = "serde_json::Map<String, serde_json::Value>"))]
    pub params: Table,
    /// A planted bug that this version has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bug: Option<String>,
}

impl Changes {
    /// Reads the keys `change` and `versions` of a file.
    ///
    /// # Errors
    /// The first value that is invalid.
    pub fn read(table: &Table) -> Result<Changes, Problem> {
        let steps = table.get("change").map(|steps| read_value("change", steps)).transpose()?;
        let versions = table.get("versions").map(|versions| read_value("versions", versions)).transpose()?;
        Ok(Changes { steps: steps.unwrap_or_default(), versions: versions.unwrap_or_default() })
    }

    /// Removes the versions if no node restarts.
    #[doc(hidden)]
    pub fn drop_unused_versions(&mut self) {
        if self.steps.iter().all(|step| step.restart.is_none()) {
            self.versions.clear();
        }
    }
}

impl Change {
    /// A command for the nodes that `on` names.
    #[must_use]
    pub fn run(at: Duration, on: &str, command: &[&str]) -> Change {
        let run = Some(command.iter().map(ToString::to_string).collect());
        Change { at: Time::ZERO + at, on: on.to_owned(), run, ..Change::default() }
    }

    /// A restart of the nodes that `on` names in a version.
    #[must_use]
    pub fn restart(at: Duration, on: &str, version: &str) -> Change {
        Change {
            at: Time::ZERO + at,
            on: on.to_owned(),
            restart: Some(version.to_owned()),
            ..Change::default()
        }
    }

    /// The same, with nodes that take turns.
    #[must_use]
    pub fn every(self, every: Duration) -> Change {
        Change { every: Some(every), ..self }
    }

    /// The words of its command; empty for a restart.
    #[must_use]
    pub fn words(&self) -> Vec<&str> {
        self.run.iter().flatten().map(String::as_str).collect()
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.restart {
            Some(version) => write!(f, "restart {} in version {version}", self.on)?,
            None => write!(f, "run `{}` on {}", self.words().join(" "), self.on)?,
        }
        self.every.map_or(Ok(()), |every| write!(f, ", in turns of {every}"))
    }
}

impl Version {
    /// All its settings, in a scenario or plan with these `params`.
    #[must_use]
    pub fn settings(&self, params: &Table) -> Table {
        let mut settings = params.clone();
        merge(&mut settings, &self.params);
        settings
    }
}

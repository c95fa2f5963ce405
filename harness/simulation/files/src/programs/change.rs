//! The tables `[[change]]`: what an operator does during a run.

use std::collections::BTreeMap;

use serde::Deserialize;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::Plan;

use super::{File, SYSTEM, Settings, TextOr};

/// One step of an operator, with either `run` or `restart`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Change {
    /// The time of the run at which it begins.
    pub at: Duration,
    /// A node such as `n2`, or a group. With `run`, also a role that nodes have at that time.
    pub on: String,
    /// For a group: its nodes take turns, with this time between them. Default: all begin together.
    pub every: Option<Duration>,
    /// A command that runs beside the program of the node, with its packages, files and environment. It must exit with status 0.
    pub run: Option<Vec<String>>,
    /// The program gets its stop signal, and starts again in this version: a name in `versions`, or `default` for the group's own settings.
    pub restart: Option<String>,
}

/// Another version of the program of a group. What it leaves out is as in the group.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "scenarios", schemars(rename = "ProgramVersion"))]
#[non_exhaustive]
pub struct Version {
    /// The program and its arguments.
    pub command: Option<Vec<String>>,
    /// The packages, instead of those of the group.
    pub packages: Option<Vec<String>>,
    /// The image, instead of that of the group.
    pub image: Option<String>,
    /// Environment variables that are added or replaced.
    #[serde(default)]
    pub env: BTreeMap<String, String>,
    /// Files that are added or replaced. They cannot be in `/data` or `/var`, because the disk keeps its content.
    #[serde(default)]
    pub files: BTreeMap<String, TextOr<File>>,
}

/// When the last change of a plan begins at the latest. Changes have fixed times, so nothing before that can be moved.
#[must_use]
pub fn last_change(plan: &Plan) -> Option<Time> {
    let settings = (plan.system == SYSTEM).then(|| Settings::read(&plan.params).ok())??;
    let turns = plan.cluster.nodes().len().saturating_sub(1) as u64;
    let last = |change: &Change| Time::ZERO + change.at + change.every.unwrap_or_default() * turns;
    settings.change.iter().map(last).max()
}

//! The table `[script]`: a command that drives the faults of a run.

use std::collections::BTreeMap;

use serde::Deserialize;
use stormglass_core::time::Duration;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::script;

use super::{File, Limits, TextOr, cores};

/// A command that drives the faults with `stormglass-script`. It starts on a host of its own when all nodes are ready, and must exit with status 0.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Script {
    /// The program and its arguments. The plugin for pytest sets it.
    #[serde(default)]
    pub command: Vec<String>,
    /// How much virtual time it may take. Default: 2 minutes.
    pub time_limit: Option<Duration>,
    /// Which of its tests it runs. It gets this text as the variable `STORMGLASS_TEST`.
    pub test: Option<String>,
    /// Packages whose files it sees as if they were installed.
    #[serde(default)]
    pub packages: Vec<String>,
    /// The image in which it runs, instead. Its entry point is not used.
    pub image: Option<String>,
    /// Environment variables.
    #[serde(default)]
    pub env: BTreeMap<String, String>,
    /// Files by their paths. All its files are in memory.
    #[serde(default)]
    pub files: BTreeMap<String, TextOr<File>>,
    /// The number of processor cores that it sees.
    #[serde(default = "cores")]
    pub cores: u32,
    /// What it may use.
    #[serde(default)]
    pub limits: Limits,
}

impl Script {
    /// Moves the keys that belong to plans out of the settings, so that runs which differ only in them can share their boot. Storms need a nemesis.
    pub(super) fn add_to(&self, scenario: &mut Scenario) {
        let planned = scenario.script.get_or_insert_with(script::Script::default);
        planned.limit = self.time_limit.unwrap_or(planned.limit);
        planned.test = self.test.clone().or(planned.test.take());
        if let Some(toml::Value::Table(written)) = scenario.params.get_mut("script") {
            written.retain(|key, _| !["time-limit", "test"].contains(&key));
        }
        scenario.nemesis.get_or_insert_default();
    }
}

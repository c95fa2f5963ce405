//! The settings of `[nemesis]` that [`Nemesis`](super::Nemesis) has no fields for. A scenario keeps them in the reserved entry of `params`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;
use toml::{Table, Value};

use super::Shape;
use crate::modes::merge;
use crate::reserved;
use crate::scenario::Scenario;
use crate::trigger::without_reserved;

/// The table in the reserved entry that has these settings.
pub(crate) const NEMESIS: &str = "nemesis";

/// How the storms of seeds differ from each other.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Variety {
    /// The shapes of which each seed draws one. Default: all, but no `dense` if the intensity is light, and only `spread` for programs and
    /// for scenarios with `[availability]` or `[alerts]`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shapes: Option<Vec<Shape>>,
    /// The timeouts and periods of the system, which the durations of faults follow in dense and long storms. Default: all durations among
    /// its settings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timers: Option<Vec<Duration>>,
    /// Whether the workload keeps its rate and its mix in all shapes. Default: only if a check measures how long clients wait, because
    /// clients notice the end of an outage only by their requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_rate: Option<bool>,
}

impl Scenario {
    /// The shapes of storms of which each seed draws one.
    #[must_use]
    pub fn shapes(self, shapes: impl IntoIterator<Item = Shape>) -> Scenario {
        self.with_variety(&Variety { shapes: Some(Vec::from_iter(shapes)), ..Variety::default() })
    }

    /// The timeouts and periods of the system, which the durations of faults follow.
    #[must_use]
    pub fn timers(self, timers: impl IntoIterator<Item = Duration>) -> Scenario {
        self.with_variety(&Variety { timers: Some(Vec::from_iter(timers)), ..Variety::default() })
    }

    /// Keeps the rate of the workload in all shapes of storms, unless the scenario says otherwise.
    #[must_use]
    pub fn keeping_rate(self) -> Scenario {
        match self.nemesis.is_some() && self.variety().keep_rate.is_none() {
            true => self.with_variety(&Variety { keep_rate: Some(true), ..Variety::default() }),
            false => self,
        }
    }

    /// If the nemesis has no timers, gives it all durations among the settings of the scenario and its modes, and among these defaults
    /// of the other settings. `is_unused` gets the path of each setting, such as `raft.client-deadline`.
    #[must_use]
    pub fn with_timers_of(self, defaults: &Table, is_unused: &dyn Fn(&str) -> bool) -> Scenario {
        if self.nemesis.is_none() || self.variety().timers.is_some() {
            return self;
        }
        let mut settings = defaults.clone();
        merge(&mut settings, &without_reserved(&self.params));
        let mut timers = Vec::new();
        add_durations("", &settings, is_unused, &mut timers);
        for mode in self.modes().values().flat_map(|group| group.values()) {
            add_durations("", &mode.params, is_unused, &mut timers);
        }
        timers.sort_unstable();
        timers.dedup();
        self.timers(timers)
    }

    pub(crate) fn variety(&self) -> Variety {
        let variety = reserved::table(&self.params, NEMESIS).and_then(|table| table.clone().try_into().ok());
        variety.unwrap_or_default()
    }

    fn with_variety(mut self, variety: &Variety) -> Scenario {
        let added = Table::try_from(variety).expect("it contains no numbers");
        reserved::change(&mut self.params, NEMESIS, |table| table.extend(added));
        self
    }
}

fn add_durations(
    prefix: &str,
    settings: &Table,
    is_unused: &dyn Fn(&str) -> bool,
    found: &mut Vec<Duration>,
) {
    for (name, value) in settings {
        match value {
            Value::String(text) if !is_unused(&format!("{prefix}{name}")) => {
                found.extend(text.parse::<Duration>().ok().filter(|timer| !timer.is_zero()));
            }
            Value::Table(inner) => add_durations(&format!("{prefix}{name}."), inner, is_unused, found),
            _ => {}
        }
    }
}

//! The timers of a system, which the durations of faults follow.

use stormglass_core::numbered::sort_by;
use stormglass_core::time::Duration;
use toml::{Table, Value};

use super::shape::can_follow;
use crate::modes::merge;
use crate::scenario::Scenario;

impl Scenario {
    /// If the nemesis has no timers, gives it all durations among the settings of the scenario and its modes, and among these defaults
    /// of the other settings. `is_unused` gets the path of each setting, such as `raft.client-deadline`.
    pub fn follow_timers_of(&mut self, defaults: &Table, is_unused: &dyn Fn(&str) -> bool) {
        let Some(nemesis) = self.nemesis.as_mut().filter(|nemesis| nemesis.timers.is_none()) else { return };
        let mut settings = defaults.clone();
        merge(&mut settings, &self.params);
        let mut timers = Vec::new();
        add_durations("", &settings, is_unused, &mut timers);
        for mode in self.modes.values().flat_map(|group| group.values()) {
            add_durations("", &mode.params, is_unused, &mut timers);
        }
        sort_by(&mut timers, Ord::cmp);
        timers.dedup();
        nemesis.timers = Some(timers);
    }

    /// The timers of the nemesis that are too short or too long for the chaos phase, so that no storm follows them.
    #[must_use]
    pub fn unfollowed_timers(&self) -> Vec<Duration> {
        let timers = self.nemesis.iter().flat_map(|nemesis| nemesis.timers.iter().flatten().copied());
        timers.filter(|&timer| !can_follow(self.phases.chaos, timer)).collect()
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

//! Settings for measuring availability.

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;

/// The durations that a measurement uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MeasurementSettings {
    /// The length of the windows in which the share of successful operations is counted.
    pub window: Duration,
    /// The minimum length of an outage. Shorter gaps count as latency. In a run, the default adapts to the system: a gap is an outage if a
    /// request failed in it, or if it is far longer than the usual response time.
    pub shortest: Duration,
    /// The maximum pause between requests. Longer pauses count neither as uptime nor as downtime. In a run, it is at least 25 usual
    /// intervals.
    pub quiet: Duration,
}

impl Default for MeasurementSettings {
    fn default() -> MeasurementSettings {
        MeasurementSettings {
            window: Duration::from_secs(1),
            shortest: Duration::from_millis(500),
            quiet: Duration::from_secs(1),
        }
    }
}

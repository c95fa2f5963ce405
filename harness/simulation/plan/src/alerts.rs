//! What a scenario asserts about alerting rules.

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;

use crate::kind::Kind;

/// What alerting rules must do with the metrics of a run. No alert may fire without a fault. `promtool` checks this.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Alerts {
    /// The file with the rules, relative to the file of the scenario.
    pub rules: String,
    /// How often nodes are scraped, and groups of rules without their own interval are evaluated. Default: every second.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interval: Option<Duration>,
    /// How long after the end of a fault alerts may still fire.
    pub resolve_within: Duration,
    /// The alerts that must fire; in files `[[alerts.fires]]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fires: Vec<ExpectedAlert>,
    /// The alerts that have their own time to resolve, instead of `resolve-within`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub resolves: Vec<Resolution>,
    /// The alerts that must not fire even during a fault, each with optional labels: `BudgetBurn{severity="page"}`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub quiet: Vec<String>,
}

/// An alert that a kind of fault must cause.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct ExpectedAlert {
    /// The name of the alert, and optionally labels that it must have: `RegionDown{region="$region"}`.
    /// `$region`, `$zone` and `$instance` stand for each one that the fault hits.
    pub alert: String,
    /// The kind of fault: `region-outage`.
    pub during: Kind,
    /// How soon after the fault begins the alert must fire.
    pub within: Duration,
}

impl ExpectedAlert {
    /// An alert that must fire `within` this time after a fault of this kind begins.
    #[must_use]
    pub fn new(alert: impl Into<String>, during: Kind, within: Duration) -> ExpectedAlert {
        ExpectedAlert { alert: alert.into(), during, within }
    }
}

/// The time in which one alert must resolve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Resolution {
    /// The name of the alert, and optionally labels: `BudgetBurn{severity="ticket"}`.
    pub alert: String,
    /// How long after the end of a fault it may still fire.
    pub within: Duration,
}

impl Resolution {
    /// An alert that may fire for this long after the end of a fault.
    #[must_use]
    pub fn new(alert: impl Into<String>, within: Duration) -> Resolution {
        Resolution { alert: alert.into(), within }
    }
}

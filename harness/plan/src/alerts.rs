//! What a scenario asserts about alerting rules.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;

use crate::kind::Kind;

/// What alerting rules must do with the metrics of a run. No alert may fire without a fault. `promtool` checks this.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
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
}

/// An alert that a kind of fault must cause.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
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

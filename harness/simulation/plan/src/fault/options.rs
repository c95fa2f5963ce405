//! Parameters that are a choice: the direction of a cut, the affected clock, the event that releases messages.

use serde::{Deserialize, Serialize};

/// The direction that is cut, as seen from the targets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Direction {
    /// Both directions.
    #[default]
    Both,
    /// Only messages from the targets. They still receive messages.
    Out,
    /// Only messages to the targets. They can still send messages.
    In,
}

/// Whether a cut affects clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Clients {
    /// Clients reach both sides.
    #[default]
    Reach,
    /// Clients do not reach the targets.
    Cut,
}

/// The affected clocks of a machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Clock {
    /// The wall clock and the monotonic clock.
    #[default]
    Both,
    /// Only the wall clock.
    Wall,
    /// Only the monotonic clock, and so all timers.
    Monotonic,
}

/// The event that releases held messages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(extend("examples" = ["lifted", "leader", { "point": "elected" }])))]
#[serde(rename_all = "kebab-case")]
pub enum Release {
    /// The end of the fault.
    #[default]
    Lifted,
    /// The next node that becomes leader.
    Leader,
    /// The next node whose code calls `point("…")` with this label.
    Point(String),
}

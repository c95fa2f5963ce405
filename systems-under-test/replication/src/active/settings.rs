//! The settings of active replication, as in the `[params]` table of a scenario.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::retry::Backoff;
use stormglass_core::settings::{
    DrawnSetting, SettingsError, all_of, nonzero_counts, nonzero_spans, possible_retry,
};
use stormglass_core::time::Duration;
use stormglass_kit::{ClientTimeouts, ProtocolSettings};

/// The settings. The defaults are for a network within one data center.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// How often a node repeats its unanswered messages, and checks its timeouts.
    pub heartbeat_interval: Duration,
    /// How long a replica waits for its sequencer before it suspects it.
    pub view_timeout: Duration,
    /// The maximum number of entries that are sent before an acknowledgement.
    pub max_entries_per_message: u32,
    /// How many committed entries a replica collects before it replaces them by a snapshot.
    pub snapshot_after: u32,
    /// How long a client waits for one node before it tries another.
    pub client_attempt_timeout: Duration,
    /// How long a client waits in total before it gives up.
    pub client_deadline: Duration,
    /// How long a client backs off after a timeout before it tries another node.
    pub retry: Backoff,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            heartbeat_interval: Duration::from_millis(80),
            view_timeout: Duration::from_millis(300),
            max_entries_per_message: 32,
            snapshot_after: 200,
            client_attempt_timeout: Duration::from_millis(300),
            client_deadline: Duration::from_secs(2),
            retry: Backoff::None,
        }
    }
}

impl ProtocolSettings for Settings {
    fn check(&self) -> Result<(), SettingsError> {
        all_of(&[
            nonzero_spans(&[
                ("heartbeat-interval", self.heartbeat_interval),
                ("view-timeout", self.view_timeout),
                ("client-attempt-timeout", self.client_attempt_timeout),
                ("client-deadline", self.client_deadline),
            ]),
            nonzero_counts(&[
                ("max-entries-per-message", self.max_entries_per_message),
                ("snapshot-after", self.snapshot_after),
            ]),
            possible_retry(self.retry),
        ])
    }

    /// Safety depends on no timeout.
    fn mixed(&self) -> Vec<DrawnSetting> {
        self.drawn()
    }

    fn drawn(&self) -> Vec<DrawnSetting> {
        let shorter = |span: Duration| span * 3 / 5..=span;
        vec![
            DrawnSetting::span("heartbeat-interval", shorter(self.heartbeat_interval)),
            DrawnSetting::span("view-timeout", shorter(self.view_timeout)),
            DrawnSetting::count("max-entries-per-message", 4..=64),
            DrawnSetting::count("snapshot-after", 20..=400),
            DrawnSetting::span("client-attempt-timeout", shorter(self.client_attempt_timeout)),
        ]
    }

    fn client_timeouts(&self) -> ClientTimeouts {
        ClientTimeouts {
            attempt: self.client_attempt_timeout,
            deadline: self.client_deadline,
            retry: self.retry,
        }
    }
}

//! The settings of a Multi-Paxos cluster, as in the `[params]` table of a scenario.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::retry::Backoff;
use stormglass_core::settings::{
    DrawnSetting, SettingsError, all_of, nonzero_counts, nonzero_spans, possible_retry, require,
};
use stormglass_core::time::Duration;
use stormglass_kit::{ClientTimeouts, ProtocolSettings};

/// The settings. The defaults are for a network within one data center.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// The minimum time without a leader after which a server tries to lead.
    pub election_timeout_min: Duration,
    /// The longest time without a leader after which a server tries to lead. Each timeout is random, from `election-timeout-min` to this.
    pub election_timeout_max: Duration,
    /// How often the leader sends heartbeats.
    pub heartbeat_interval: Duration,
    /// The maximum number of commands in one message. A server that lags behind receives one such message with each heartbeat.
    pub max_commands_per_message: u32,
    /// How many instances a leader may get ahead of the commands that it has executed: α in §3. A change of the acceptors takes effect
    /// so many instances later.
    pub window: u32,
    /// How many commands a server executes before a snapshot replaces them; 0 for never.
    pub snapshot_after: u32,
    /// How many servers, those with the highest ids, are no acceptors at first. An administrator can add them.
    pub spares: u32,
    /// How long a client waits for one server before it tries another.
    pub client_attempt_timeout: Duration,
    /// How long a client waits in total before it gives up.
    pub client_deadline: Duration,
    /// How long a client backs off after a timeout before it tries another server.
    pub retry: Backoff,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            election_timeout_min: Duration::from_millis(150),
            election_timeout_max: Duration::from_millis(300),
            heartbeat_interval: Duration::from_millis(50),
            max_commands_per_message: 64,
            window: 32,
            snapshot_after: 1000,
            spares: 0,
            client_attempt_timeout: Duration::from_millis(200),
            client_deadline: Duration::from_secs(2),
            retry: Backoff::None,
        }
    }
}

impl ProtocolSettings for Settings {
    /// The timeouts of clients.
    fn client_timeouts(&self) -> ClientTimeouts {
        ClientTimeouts {
            attempt: self.client_attempt_timeout,
            deadline: self.client_deadline,
            retry: self.retry,
        }
    }

    /// The settings that a storm draws at random for each seed. The system is correct with every combination.
    /// The window decides from which instance on a new set of acceptors counts.
    fn mixed(&self) -> Vec<DrawnSetting> {
        self.drawn().into_iter().filter(|it| it.name != "window").collect()
    }

    fn drawn(&self) -> Vec<DrawnSetting> {
        let (min, max) = (self.election_timeout_min, self.election_timeout_max);
        vec![
            DrawnSetting::span("election-timeout-min", min * 2 / 3..=min),
            DrawnSetting::span("election-timeout-max", (min + max) / 2..=max),
            DrawnSetting::span("heartbeat-interval", self.heartbeat_interval / 2..=self.heartbeat_interval),
            DrawnSetting::count("max-commands-per-message", 8..=128),
            DrawnSetting::count("window", 2..=16),
            DrawnSetting::count("snapshot-after", 4..=200),
            DrawnSetting::span(
                "client-attempt-timeout",
                self.client_attempt_timeout / 2..=self.client_attempt_timeout,
            ),
        ]
    }

    /// Returns an error if a cluster cannot run with these settings.
    fn check(&self) -> Result<(), SettingsError> {
        let Settings { election_timeout_min: min, election_timeout_max: max, .. } = *self;
        all_of(&[
            nonzero_spans(&[
                ("election-timeout-min", self.election_timeout_min),
                ("heartbeat-interval", self.heartbeat_interval),
                ("client-attempt-timeout", self.client_attempt_timeout),
                ("client-deadline", self.client_deadline),
            ]),
            nonzero_counts(&[
                ("max-commands-per-message", self.max_commands_per_message),
                ("window", self.window),
            ]),
            require(
                max >= min,
                format_args!("`election-timeout-max` is {max}, less than `election-timeout-min` of {min}"),
            ),
            possible_retry(self.retry),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_for_an_impossible_setting_names_the_setting() {
        assert_eq!(Settings::default().check(), Ok(()));
        let wrong = [
            Settings { heartbeat_interval: Duration::ZERO, ..Settings::default() },
            Settings { max_commands_per_message: 0, ..Settings::default() },
            Settings { election_timeout_max: Duration::from_millis(100), ..Settings::default() },
            Settings { retry: Backoff::Fixed(Duration::ZERO), ..Settings::default() },
        ];
        let names = ["heartbeat-interval", "max-commands-per-message", "election-timeout-max", "retry"];
        for (settings, name) in wrong.into_iter().zip(names) {
            let error = settings.check().unwrap_err().to_string();
            assert!(error.contains(name), "{error}");
        }
    }
}

//! The settings of passive replication, as in the `[params]` table of a scenario.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::retry::Backoff;
use stormglass_core::settings::{
    DrawnSetting, SettingsError, all_of, nonzero_counts, nonzero_spans, possible_retry,
};
use stormglass_core::time::Duration;
use stormglass_kit::{ClientTimeouts, ProtocolSettings};

/// When the primary acknowledges an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case", deny_unknown_fields)]
pub enum Mode {
    /// When the operation is on the primary's disk.
    Asynchronous,
    /// When the operation is on the disks of the primary and some backups.
    SemiSynchronous {
        /// The number of backups.
        backups: u8,
        /// After this time without enough backups, the primary acknowledges the operation with the lower level. Never, if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        degrade_after: Option<Duration>,
    },
    /// When the operation is on the disks of all replicas in the in-sync set.
    Synchronous {
        /// The minimum size of the in-sync set, including the primary. With fewer replicas, the primary acknowledges nothing.
        min_in_sync: u8,
    },
}

/// The settings. The defaults are for a network within one data center.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// How often replicas report to the arbiter, and the primary sends heartbeats.
    pub heartbeat_interval: Duration,
    /// How long the arbiter waits for a report of the primary before it starts a failover.
    pub failover_after: Duration,
    /// How long the arbiter waits for the answers of the replicas during a failover.
    pub promotion_patience: Duration,
    /// How long a backup may delay a client before the primary removes it from the in-sync set.
    pub in_sync_patience: Duration,
    /// The maximum number of entries in one message.
    pub max_entries_per_append: u32,
    /// How long a client waits for one node before it tries another.
    pub client_attempt_timeout: Duration,
    /// How long a client waits in total before it gives up.
    pub client_deadline: Duration,
    /// How long a client backs off after a timeout before it tries another node.
    pub retry: Backoff,
    /// When the primary acknowledges an operation.
    pub mode: Mode,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            heartbeat_interval: Duration::from_millis(50),
            failover_after: Duration::from_millis(400),
            promotion_patience: Duration::from_millis(100),
            in_sync_patience: Duration::from_millis(250),
            max_entries_per_append: 32,
            client_attempt_timeout: Duration::from_millis(300),
            client_deadline: Duration::from_secs(2),
            retry: Backoff::None,
            mode: Mode::Synchronous { min_in_sync: 2 },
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
    /// All nodes must agree on when a primary is replaced.
    fn mixed(&self) -> Vec<DrawnSetting> {
        self.drawn().into_iter().filter(|it| it.name != "failover-after").collect()
    }

    fn drawn(&self) -> Vec<DrawnSetting> {
        let shorter = |span: Duration| span * 3 / 5..=span;
        vec![
            DrawnSetting::span("heartbeat-interval", self.heartbeat_interval / 2..=self.heartbeat_interval),
            DrawnSetting::span("failover-after", shorter(self.failover_after)),
            DrawnSetting::span("promotion-patience", shorter(self.promotion_patience)),
            DrawnSetting::span("in-sync-patience", shorter(self.in_sync_patience)),
            // With fewer than 8, the backups of an asynchronous primary would fall behind.
            DrawnSetting::count("max-entries-per-append", 8..=64),
            DrawnSetting::span("client-attempt-timeout", shorter(self.client_attempt_timeout)),
        ]
    }

    /// Returns an error if a cluster cannot run with these settings. Settings that are only unwise are allowed, such as a failover time
    /// below the heartbeat interval.
    fn check(&self) -> Result<(), SettingsError> {
        let mode = match self.mode {
            Mode::Asynchronous => Ok(()),
            Mode::SemiSynchronous { backups, degrade_after } => all_of(&[
                nonzero_counts(&[("mode.semi-synchronous.backups", backups.into())]),
                nonzero_spans(
                    degrade_after.map(|span| ("mode.semi-synchronous.degrade-after", span)).as_slice(),
                ),
            ]),
            Mode::Synchronous { min_in_sync } => {
                nonzero_counts(&[("mode.synchronous.min-in-sync", min_in_sync.into())])
            }
        };
        all_of(&[
            nonzero_spans(&[
                ("heartbeat-interval", self.heartbeat_interval),
                ("failover-after", self.failover_after),
                ("promotion-patience", self.promotion_patience),
                ("client-attempt-timeout", self.client_attempt_timeout),
                ("client-deadline", self.client_deadline),
            ]),
            nonzero_counts(&[("max-entries-per-append", self.max_entries_per_append)]),
            mode,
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
        let degrade_after = Some(Duration::ZERO);
        let of = |mode| Settings { mode, ..Settings::default() };
        let wrong = [
            Settings { failover_after: Duration::ZERO, ..Settings::default() },
            Settings { max_entries_per_append: 0, ..Settings::default() },
            Settings { retry: Backoff::Fixed(Duration::ZERO), ..Settings::default() },
            of(Mode::Synchronous { min_in_sync: 0 }),
            of(Mode::SemiSynchronous { backups: 0, degrade_after: None }),
            of(Mode::SemiSynchronous { backups: 1, degrade_after }),
        ];
        let names = ["failover-after", "max-entries", "retry", "min-in-sync", "backups", "degrade-after"];
        for (settings, name) in wrong.into_iter().zip(names) {
            let error = settings.check().unwrap_err().to_string();
            assert!(error.contains(name), "{error}");
        }
    }
}

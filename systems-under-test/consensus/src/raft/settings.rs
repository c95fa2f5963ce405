//! The settings of a Raft cluster, as in the `[params]` table of a scenario.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::retry::Backoff;
use stormglass_core::settings::{
    DrawnSetting, SettingsError, all_of, nonzero_counts, nonzero_spans, possible_retry, require,
};
use stormglass_core::time::Duration;
use stormglass_kit::{ClientTimeouts, ProtocolSettings};

/// The settings. The defaults follow the paper's evaluation (§9.3), for a network within one data center.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// The shortest time without a leader after which a server starts an election (§5.2).
    pub election_timeout_min: Duration,
    /// The longest time without a leader after which a server starts an election. Each timeout is random, from `election-timeout-min` to this.
    pub election_timeout_max: Duration,
    /// How often the leader sends heartbeats.
    pub heartbeat_interval: Duration,
    /// The maximum number of entries in one message.
    pub max_entries_per_append: u32,
    /// The maximum number of unacknowledged entries per follower.
    pub max_entries_in_flight: u32,
    /// How many entries a server applies before it takes the next snapshot, which replaces older entries; 0 for never (§7).
    pub snapshot_after: u32,
    /// The size of the messages in which a leader sends a snapshot, in bytes.
    pub snapshot_chunk: u32,
    /// Whether a server asks for pre-votes before it starts an election (dissertation §9.6).
    pub pre_vote: bool,
    /// Whether a leader without a quorum steps down (dissertation §6.2), and followers with a live leader ignore candidates
    /// (dissertation §4.2.3).
    pub check_quorum: bool,
    /// Whether a leader serves reads alone while it has a lease (dissertation §6.4.1). Followers with a live leader then ignore candidates.
    pub lease_reads: bool,
    /// How much faster or slower than true time any clock may run, in parts per million. With more drift, lease reads can be stale.
    pub max_drift_ppm: u32,
    /// Whether encoded messages have a checksum. Records on disk always have one.
    pub checksums: bool,
    /// How many servers are not members at first, if the system has administrative operations. At least one server is a voter.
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
            max_entries_per_append: 16,
            max_entries_in_flight: 64,
            snapshot_after: 0,
            snapshot_chunk: 4096,
            pre_vote: true,
            check_quorum: true,
            lease_reads: false,
            max_drift_ppm: 200,
            checksums: false,
            spares: 0,
            client_attempt_timeout: Duration::from_millis(200),
            client_deadline: Duration::from_secs(2),
            retry: Backoff::None,
        }
    }
}

const MILLION: u32 = 1_000_000;

impl Settings {
    /// The length of a lease. On the slowest clock it ends no later than the minimum election timeout on the fastest.
    pub(super) fn lease_span(&self) -> Duration {
        let (slow, fast) = (MILLION - self.max_drift_ppm, MILLION + self.max_drift_ppm);
        let nanos = u128::from(self.election_timeout_min.as_nanos()) * u128::from(slow) / u128::from(fast);
        Duration::from_nanos(nanos as u64)
    }
}

impl ProtocolSettings for Settings {
    fn client_timeouts(&self) -> ClientTimeouts {
        ClientTimeouts {
            attempt: self.client_attempt_timeout,
            deadline: self.client_deadline,
            retry: self.retry,
        }
    }

    /// A lease is safe only if no follower has a shorter election timeout than its leader.
    fn mixed(&self) -> Vec<DrawnSetting> {
        self.drawn().into_iter().filter(|it| !self.lease_reads || it.name != "election-timeout-min").collect()
    }

    fn drawn(&self) -> Vec<DrawnSetting> {
        let (min, max) = (self.election_timeout_min, self.election_timeout_max);
        let mut drawn = vec![
            DrawnSetting::span("election-timeout-min", min * 2 / 3..=min),
            DrawnSetting::span("election-timeout-max", (min + max) / 2..=max),
            DrawnSetting::span("heartbeat-interval", self.heartbeat_interval / 2..=self.heartbeat_interval),
            DrawnSetting::count("max-entries-per-append", 1..=32),
            DrawnSetting::count("max-entries-in-flight", 1..=128),
            DrawnSetting::switch("pre-vote"),
            DrawnSetting::switch("check-quorum"),
            DrawnSetting::span(
                "client-attempt-timeout",
                self.client_attempt_timeout / 2..=self.client_attempt_timeout,
            ),
        ];
        if self.snapshot_after > 0 {
            drawn.push(DrawnSetting::count("snapshot-chunk", 16..=512));
        }
        drawn
    }

    /// Settings that are only unwise are allowed, such as a heartbeat interval above the election timeout.
    fn check(&self) -> Result<(), SettingsError> {
        let Settings { election_timeout_min: min, election_timeout_max: max, max_drift_ppm, .. } = *self;
        all_of(&[
            nonzero_spans(&[
                ("election-timeout-min", self.election_timeout_min),
                ("heartbeat-interval", self.heartbeat_interval),
                ("client-attempt-timeout", self.client_attempt_timeout),
                ("client-deadline", self.client_deadline),
            ]),
            nonzero_counts(&[
                ("max-entries-per-append", self.max_entries_per_append),
                ("max-entries-in-flight", self.max_entries_in_flight),
                ("snapshot-chunk", self.snapshot_chunk),
            ]),
            require(
                max >= min,
                format_args!("`election-timeout-max` is {max}, less than `election-timeout-min` of {min}"),
            ),
            require(
                max_drift_ppm < MILLION,
                format_args!("`max-drift-ppm` is {max_drift_ppm}, and must be less than {MILLION}"),
            ),
            possible_retry(self.retry),
        ])
    }
}

/// The settings that a storm draws for the Raft of a system, which has them in this table: `drawn_in!("store.raft")`. They are its limits on
/// sizes. The system's promises about time depend on the other settings.
#[macro_export]
macro_rules! drawn_in {
    ($table:literal) => {
        vec![
            $crate::DrawnSetting::count(concat!($table, ".max-entries-per-append"), 4..=32),
            $crate::DrawnSetting::count(concat!($table, ".max-entries-in-flight"), 16..=128),
        ]
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_for_an_impossible_setting_names_the_setting() {
        assert_eq!(Settings::default().check(), Ok(()));
        let wrong = [
            Settings { heartbeat_interval: Duration::ZERO, ..Settings::default() },
            Settings { max_entries_per_append: 0, ..Settings::default() },
            Settings { election_timeout_max: Duration::from_millis(100), ..Settings::default() },
            Settings { retry: Backoff::Fixed(Duration::ZERO), ..Settings::default() },
        ];
        let names = ["heartbeat-interval", "max-entries-per-append", "election-timeout-max", "retry"];
        for (settings, name) in wrong.into_iter().zip(names) {
            let error = settings.check().unwrap_err().to_string();
            assert!(error.contains(name), "{error}");
        }
    }
}

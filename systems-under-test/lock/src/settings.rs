//! The settings of a lock service, which scenarios can change in `[params]`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_consensus::raft;
use stormglass_core::settings::{
    DrawnSetting, SettingsError, all_of, in_table, nonzero_counts, nonzero_spans, require,
};
use stormglass_core::time::Duration;
use stormglass_kit::Protocol;
use stormglass_state_machines::LockTable;

/// The settings of a lock service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// How many nodes replicate the lock table. All other nodes are resources.
    pub servers: u32,
    /// How long a session lives after the last message of its client.
    pub session_ttl: Duration,
    /// How often a client renews its session.
    pub keep_alive: Duration,
    /// How much sooner than the servers a client considers its session expired. This covers clocks that run at different rates.
    pub margin: Duration,
    /// How long a client waits for a reply before it sends its request again.
    pub attempt_timeout: Duration,
    /// How long a client waits for a lock before it withdraws its request.
    pub acquire_deadline: Duration,
    /// How long a client waits for the result of a release. It waits a third of this time for a resource.
    pub deadline: Duration,
    /// The settings of the protocol that replicates the lock table.
    pub raft: raft::Settings,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            servers: 3,
            session_ttl: Duration::from_millis(1_000),
            keep_alive: Duration::from_millis(250),
            margin: Duration::from_millis(100),
            attempt_timeout: Duration::from_millis(200),
            acquire_deadline: Duration::from_secs(3),
            deadline: Duration::from_millis(1_500),
            raft: raft::Settings::default(),
        }
    }
}

impl Settings {
    /// The settings that each seed of a storm may draw. The system keeps its promises with every combination.
    pub(crate) fn drawn(&self) -> Vec<DrawnSetting> {
        // A client must send at least one keep-alive within the time to live.
        let shortest =
            (self.keep_alive + self.margin + Duration::from_millis(1)).max(self.session_ttl * 3 / 5);
        vec![
            DrawnSetting::span("session-ttl", shortest..=self.session_ttl),
            DrawnSetting::span("keep-alive", self.keep_alive / 2..=self.keep_alive),
            DrawnSetting::span("attempt-timeout", self.attempt_timeout / 2..=self.attempt_timeout),
        ]
    }

    /// Rejects settings with which the service cannot run.
    pub(crate) fn check(&self) -> Result<(), SettingsError> {
        let Settings { keep_alive, margin, session_ttl, .. } = *self;
        all_of(&[
            nonzero_counts(&[("servers", self.servers)]),
            nonzero_spans(&[
                ("session-ttl", self.session_ttl),
                ("keep-alive", self.keep_alive),
                ("attempt-timeout", self.attempt_timeout),
                ("acquire-deadline", self.acquire_deadline),
                ("deadline", self.deadline),
            ]),
            require(
                keep_alive + margin < session_ttl,
                format_args!(
                    "`keep-alive` ({keep_alive}) and `margin` ({margin}) together must be less than `session-ttl` ({session_ttl})"
                ),
            ),
            in_table("raft", raft::Raft::<LockTable>::check(&self.raft)),
        ])
    }
}

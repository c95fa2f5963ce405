// From docs/reference/settings.md.

#[test]
fn example() {
    use serde::{Deserialize, Serialize};
    use stormglass_core::settings::{SettingsError, all_of, nonzero_counts, require};
    use stormglass_core::time::Duration;

    #[derive(Serialize, Deserialize)]
    #[serde(deny_unknown_fields, rename_all = "kebab-case")]
    struct Settings {
        /// How many nodes store each order.
        copies: u32,
        /// How often the primary renews its lease.
        heartbeat: Duration,
        /// How long the primary serves without a renewal.
        lease: Duration,
    }

    impl Settings {
        fn check(&self) -> Result<(), SettingsError> {
            all_of(&[
                nonzero_counts(&[("copies", self.copies)]),
                require(self.lease > self.heartbeat, "`lease` must be longer than `heartbeat`"),
            ])
        }
    }

    let wrong = Settings { copies: 0, heartbeat: Duration::from_secs(2), lease: Duration::from_secs(1) };
    assert_eq!(wrong.check().unwrap_err().to_string().lines().count(), 2);
}

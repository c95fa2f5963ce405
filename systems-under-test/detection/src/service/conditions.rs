//! The rare situations that storms should reach with each method of detection.

use super::settings::Method;

pub(crate) const BOOT_RETRIED: &str = "a member fails to write the number of its boot";

pub(crate) const SUSPICION_REFUTED: &str = "a member refutes a suspicion";
pub(crate) const DEATH_REFUTED: &str = "a member refutes its own death";
pub(crate) const REFUTED_IN_LAST_ROUND: &str = "a refutation arrives in the last round of a suspicion";
pub(crate) const FAILED_PROBE_OUTDATED: &str = "a probe fails but its target has a newer incarnation";
pub(crate) const WRONG_ACK: &str = "an ack of an earlier probe arrives while another probe is open";
pub(crate) const NO_RELAY: &str = "a member finds no live relay for its probe";

pub(crate) const TRUSTED_AGAIN: &str = "a peer that was declared failed is trusted again";
pub(crate) const NEVER_HEARD: &str = "a peer is declared failed before its first heartbeat";
pub(crate) const OWN_PAUSE: &str = "an observer trusts a peer only because it discounts its own pause";
pub(crate) const OVERTAKEN_HEARTBEAT: &str = "an overtaken heartbeat is ignored";
pub(crate) const EARLIER_BOOT: &str = "a heartbeat with the stamp of an earlier boot is ignored";
pub(crate) const UNNOTICED_RESTART: &str = "a heartbeat shows that a trusted peer has restarted";

pub(crate) fn of(method: Method) -> Vec<&'static str> {
    let direct = [BOOT_RETRIED, TRUSTED_AGAIN, NEVER_HEARD, OWN_PAUSE, OVERTAKEN_HEARTBEAT, EARLIER_BOOT];
    match method {
        Method::Gossip => vec![
            BOOT_RETRIED,
            SUSPICION_REFUTED,
            DEATH_REFUTED,
            REFUTED_IN_LAST_ROUND,
            FAILED_PROBE_OUTDATED,
            WRONG_ACK,
            NO_RELAY,
        ],
        // The reply to a probe has the stamp of the observer, so it shows no restart of the peer.
        Method::Probes => direct.to_vec(),
        Method::Heartbeats | Method::PhiAccrual => direct.into_iter().chain([UNNOTICED_RESTART]).collect(),
    }
}

//! The rare situations that storms should reach in the deployment's own code.

use stormglass_cross_region::Mode;

use crate::settings::{Settings, Standby};

pub(crate) const ANSWER_WITHOUT_LEADER: &str = "a name server answers with records while it knows no leader";
pub(crate) const SHARED_REPLY: &str = "several workers of a server wait for the same reply";

pub(crate) const TAKEOVER_RESUMED: &str =
    "a controller continues a takeover that it does not remember proposing";
pub(crate) const UNVERIFIED_REPLACED: &str = "a controller gives up a primary that has not been verified";
pub(crate) const FAILOVER_WHILE_FLAPPING: &str = "a controller fails over although the flap limit is reached";
pub(crate) const NO_SUCCESSOR: &str = "a controller can appoint no successor for a failed primary";
pub(crate) const FAILBACK_DAMPED: &str = "the flap limit delays a failback to a stable region";
pub(crate) const QUORUM_REGAINED: &str = "a controller returns a forced primary to a quorum of regions";

pub(crate) const SECOND_DRAIN: &str = "a controller drains a region while another one is drained";
pub(crate) const DRAIN_WITHHELD: &str = "a failed region is not drained because no other active one answers";
pub(crate) const REGION_RESTORED: &str = "a controller restores a drained region";

pub(crate) const RESTORE_FINISHED: &str = "an operator returns keys to the values of a backup";
pub(crate) const STANDBY_SEEDED: &str = "a standby region loads its first data from a backup";

pub(crate) fn of(&Settings { replication: mode, standby, .. }: &Settings) -> Vec<&'static str> {
    let mut names = vec![ANSWER_WITHOUT_LEADER, SHARED_REPLY, RESTORE_FINISHED];
    names.extend((standby == Standby::Backup).then_some(STANDBY_SEEDED));
    if mode == Mode::ActiveActive {
        names.extend([SECOND_DRAIN, DRAIN_WITHHELD, REGION_RESTORED]);
    } else {
        names.extend([
            TAKEOVER_RESUMED,
            UNVERIFIED_REPLACED,
            FAILOVER_WHILE_FLAPPING,
            NO_SUCCESSOR,
            FAILBACK_DAMPED,
        ]);
    }
    if mode == Mode::Asynchronous {
        names.push(QUORUM_REGAINED);
    }
    names
}

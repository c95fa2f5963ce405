//! The rare situations that storms should reach in each mode of the store.

use crate::{Mode, StoreSettings};

pub(crate) const BEYOND_ONE_BATCH: &str = "a region lacks more records than one shipment holds";
pub(crate) const OLD_CURSOR: &str = "a region reports a cursor below the one it has confirmed";
pub(crate) const OLD_SHIPMENT: &str = "a shipment of an old epoch is refused";
pub(crate) const FETCHES: &str = "a new primary fetches records from another region";
pub(crate) const TAKEOVER_OVERTAKEN: &str = "a region learns of a later epoch during its takeover";
pub(crate) const REWINDS: &str = "a region rewinds its stream";
pub(crate) const TOO_FAR_AHEAD: &str =
    "a serving primary has more unconfirmed records than a failover may lose";
pub(crate) const PROMOTED_WITHOUT_QUORUM: &str = "a region is promoted without fencing a quorum";
pub(crate) const PRIMARY_RESIGNS: &str = "the leader of an appointed region resigns for lack of contact";
pub(crate) const TRIMS: &str = "a region trims its stream";
pub(crate) const TRANSFERS: &str = "a region loads the state of another one";

/// The conditions of the store and of its Raft, for a system that embeds it.
#[must_use]
pub fn conditions(settings: &StoreSettings) -> Vec<&'static str> {
    let (mode, mut names) =
        (settings.mode, stormglass_consensus::raft::conditions_without_clients(&settings.raft));
    names.extend([BEYOND_ONE_BATCH, OLD_CURSOR, TRANSFERS]);
    names.extend((settings.raft.snapshot_after > 0).then_some(TRIMS));
    if mode != Mode::ActiveActive {
        names.extend([OLD_SHIPMENT, FETCHES, TAKEOVER_OVERTAKEN, REWINDS]);
        names.extend((!settings.force_failover).then_some(PRIMARY_RESIGNS));
    }
    if mode == Mode::Asynchronous {
        names.push(TOO_FAR_AHEAD);
        names.extend(settings.force_failover.then_some(PROMOTED_WITHOUT_QUORUM));
    }
    names
}

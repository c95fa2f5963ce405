//! Disaster recovery: machines that are off until a failover, and the two ways in which a backup returns to the store.
//!
//! | | `seed` | `edit` |
//! |---|---|---|
//! | after | the loss of a region | a bad delete |
//! | begins | when a replica of a standby first starts | when an operator says so |
//! | restores | the latest backup of the primary, with its stream | the values at a point in time |
//!
//! **Promises.** No key is served while its data is being loaded. Classes of data return in the order of their priorities.
//!
//! Source: *Disaster Recovery of Workloads on AWS*, for the four strategies.
//!
//! # Limits
//!
//! - A restore of some keys takes the time of their whole classes. It begins again if its node crashes or stops leading.
//! - A leader keeps the changes since its last backup in memory, up to 100,000 of them. If it has been replaced, a restore to such a time reaches only its last backup.
//! - A restore does without the backups in an object store that is silent for `detection`, if another one has a backup. They may have been closer to its target.
//! - A restore begins only when its leader has served all keys for twice `attempt-timeout`, so that clients that have waited for a failover are served in between.
//! - `backups-kept` limits how far back a restore can go. Every change of the leader uses one of them.
//! - `standby = "backup"` needs exactly two regions that serve clients, and `serve-alone`. When the old primary returns, it discards the writes that the backup lacked,
//!   also those that it acknowledged behind a `wan-cut`.

mod power;
mod seed;
mod search;
mod edit;

use stormglass_cross_region::{Epoch, Store};

pub(crate) use edit::{Edit, EditKind, Tenure};
pub(crate) use power::Power;
pub(crate) use seed::Seed;

/// The term in which a node leads its region, and the epoch. What it has proposed can be lost only if one of them changes.
type Leadership = (u64, Epoch);

fn leadership(store: &Store) -> Option<Leadership> {
    Some((store.raft().leads()?.0, store.status()?.appointment.epoch))
}

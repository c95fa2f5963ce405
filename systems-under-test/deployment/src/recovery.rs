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
//! `docs/reference/systems/deployment.md` has the rules.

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

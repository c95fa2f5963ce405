//! Adapts the targets of drawn faults to the system and its regions.
//!
//! The kinds of faults often target the leader. Without this step, a system without leaders would have few faults. In a system with several
//! regions, faults also target the region of the leader, or a node outside it.

use stormglass_core::random::Draws;

use super::Participants;
use crate::fault::{Fault, Target};

/// Replaces targets that the system does not have, and sometimes targets regions.
pub(super) fn adapt_targets(fault: &mut Fault, participants: Participants, draws: &mut Draws) {
    // Faults that destroy data affect one copy at a time.
    let regional = participants.features.regions && participants.leaders && !fault.kind().destroys();
    for target in fault.targets_mut() {
        let replace = draws.below(4) == 0;
        *target = match target {
            Target::Leader if !participants.leaders => Target::One,
            Target::Leader if regional && replace => Target::LeaderRegion,
            Target::One if regional && replace => Target::OutsideLeaderRegion,
            _ => continue,
        };
    }
}

//! Completes the facts of an exit or a forbidden line with what only a monitor knows: the faults of the disk.

use std::collections::BTreeMap;

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::end_of_reaction;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::View;
use stormglass_core::time::{Duration, Time};

use super::system::CheckedSystem;
use crate::system::host::event::Event;
use crate::system::host::exits::{ExitFacts, LastDiskError, Meaning};

/// A program may react to an error of its disk for this long.
const REACTION: Duration = Duration::from_secs(5);

/// The errors of disks so far, and the events that one check has judged and excused.
#[derive(Clone)]
pub(crate) struct Excuses {
    last_errors: BTreeMap<NodeId, Time>,
    pub(crate) coverage: Coverage,
}

impl Excuses {
    pub(crate) const fn new() -> Excuses {
        Excuses { last_errors: BTreeMap::new(), coverage: Coverage::new(Coverage::EVENTS, 0, 0) }
    }

    /// Takes each event of a node. `offence` has its facts, if the check forbids it. Returns whether it is a violation.
    pub(crate) fn judge(
        &mut self,
        (at, node, event): (Time, NodeId, &Event),
        offence: Option<ExitFacts>,
        world: &dyn View<impl CheckedSystem>,
    ) -> bool {
        if matches!(event, Event::DiskFailed) {
            self.last_errors.insert(node, at);
        }
        let is_excused = offence.is_some_and(|facts| {
            let age = |_| {
                if at <= self.end_of_reaction(node, world) {
                    LastDiskError::Recent
                } else {
                    LastDiskError::Old
                }
            };
            let facts = ExitFacts {
                is_disk_damaged: world.is_damaged(node),
                disk_error: facts.disk_error.map(age),
                ..facts
            };
            matches!(facts.meaning(), Meaning::Excused(_))
        });
        self.coverage.count(!is_excused) && offence.is_some()
    }

    fn end_of_reaction(&self, node: NodeId, world: &dyn View<impl CheckedSystem>) -> Time {
        let end = |&error| end_of_reaction(&world.disturbances(), node, error, REACTION);
        self.last_errors.get(&node).map_or(Time::ZERO, end)
    }
}
